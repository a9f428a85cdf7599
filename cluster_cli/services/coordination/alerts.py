"""Define the alerts about coordination services."""

from collections.abc import Iterator

from cluster_cli.contract.alerts import NON_URGENT_FACTOR, Alert, urgent_seconds
from cluster_cli.services.coordination.engines import ENGINES
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring

FULL_PERCENT = 80


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about services that have lost their quorum, or that are close to their data limit."""
    engines = [ENGINES[name] for name in sorted({service.engine for service in topology.coordination.values()})]
    if not engines:
        return
    for_seconds = urgent_seconds(monitoring)
    yield Alert(
        "CoordinationNoLeader",
        " or ".join(f"{engine.majority_metric} == 0" for engine in engines),
        "critical",
        "the coordination service on <instance> cannot reach a majority of its nodes, so it accepts no writes",
        for_seconds,
    )
    yield Alert(
        "CoordinationFilling",
        " or ".join(f"{engine.used_percent_expr} > {FULL_PERCENT}" for engine in engines),
        "warning",
        "the coordination service on <instance> uses <value> % of its data limit, and writes will fail at 100 %",
        NON_URGENT_FACTOR * for_seconds,
    )
