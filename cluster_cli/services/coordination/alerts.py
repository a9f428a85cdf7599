"""Alerts about coordination services."""

from collections.abc import Iterator

from cluster_cli.contract.alerts import NOT_URGENT, Alert, urgent_seconds
from cluster_cli.services.coordination.engines import ENGINES
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring

FULL_PERCENT = 80


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about lost majorities, and about data that nears its limit."""
    engines = [ENGINES[name] for name in sorted({each.engine for each in topology.coordination.values()})]
    if not engines:
        return
    now = urgent_seconds(monitoring)
    yield Alert(
        "CoordinationNoLeader",
        " or ".join(engine.leaderless for engine in engines),
        "critical",
        "the coordination service on <instance> cannot reach a majority of its nodes, so it accepts no writes",
        now,
    )
    yield Alert(
        "CoordinationFilling",
        " or ".join(f"{engine.used_percent} > {FULL_PERCENT}" for engine in engines),
        "warning",
        "the data of the coordination service on <instance> uses <value> % of its limit: writes fail at 100 %",
        NOT_URGENT * now,
    )
