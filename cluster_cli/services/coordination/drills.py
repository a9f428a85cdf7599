"""Declare the coordination services as targets of `cluster drill`, which injects faults to test failover."""

from collections.abc import Iterator
from functools import partial

from cluster_cli.contract.document import Document
from cluster_cli.contract.drills import DrillClient, DrillTarget, too_few_voters
from cluster_cli.services.coordination.engines import ENGINES, engine_of
from cluster_cli.services.coordination.members import members
from cluster_cli.services.coordination.status import STATUS
from cluster_cli.topology.model import Topology

PREFIX = "/cluster-drill"  # the test client writes only below this key


def drills(topology: Topology) -> Iterator[DrillTarget]:
    """Yield a drill target for each service. A service survives failures as long as a majority of nodes is up."""
    for group in members(topology):
        engine, nodes = topology.coordination[group.name].engine, group.nodes
        client = DrillClient(
            f"coordination {group.name}",
            f"{engine}.drill",
            {"prefix": PREFIX},
            nodes=nodes,  # only members have the password of root
            writes=True,
            copies=nodes,
            lasting=True,
        )
        yield DrillTarget(
            f"coordination/{group.name}",
            (group,),
            ENGINES[engine].unit,
            engine_of(topology.coordination[group.name]).client_port,
            clients=(client,),
            leader=partial(leader, group.name),
            needs_force=too_few_voters(nodes, "nodes"),
        )


def leader(name: str, document: Document) -> str | None:
    """Return the leader of a service. Its failure forces an election."""
    return STATUS.of(document)[name]["leader"]
