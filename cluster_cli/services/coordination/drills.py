"""The coordination services as targets of `cluster drill`."""

from collections.abc import Iterator

from cluster_cli.contract.drills import DrillTarget, too_few
from cluster_cli.services.coordination.engines import ENGINES
from cluster_cli.services.coordination.members import members
from cluster_cli.topology.model import Topology


def drills(topology: Topology) -> Iterator[DrillTarget]:
    """Yield each service. It survives a failure while a majority of its nodes is left."""
    for group in members(topology):
        engine, few = ENGINES[topology.coordination[group.name].engine], too_few(group.nodes, "nodes")
        yield DrillTarget(f"coordination/{group.name}", (group,), engine.unit, engine.client_port, needs_force=few)
