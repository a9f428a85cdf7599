"""Declare the coordination services as targets of `cluster drill`, which injects faults to test failover."""

from collections.abc import Iterator

from cluster_cli.contract.drills import DrillTarget, too_few_voters
from cluster_cli.services.coordination.engines import ENGINES
from cluster_cli.services.coordination.members import members
from cluster_cli.topology.model import Topology


def drills(topology: Topology) -> Iterator[DrillTarget]:
    """Yield a drill target for each service. A service survives failures as long as a majority of nodes is up."""
    for group in members(topology):
        engine, force_reason = (
            ENGINES[topology.coordination[group.name].engine],
            too_few_voters(group.nodes, "nodes"),
        )
        yield DrillTarget(
            f"coordination/{group.name}", (group,), engine.unit, engine.client_port, needs_force=force_reason
        )
