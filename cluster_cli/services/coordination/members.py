"""The nodes of coordination services."""

from collections.abc import Iterator
from functools import partial

from cluster_cli.contract.members import Document, Members, fixed_number, majority
from cluster_cli.services.coordination.status import VOTING
from cluster_cli.topology.model import Topology


def members(topology: Topology) -> Iterator[Members]:
    """Yield the nodes of each service. A majority of them must work, and each node has all data."""
    for name, service in topology.coordination.items():
        yield Members(
            "coordination service",
            name,
            service.nodes,
            needed=majority(service.nodes),
            works=partial(votes, name),
            copies=True,
            instead=fixed_number(f"coordination.{name}.nodes"),
        )


def votes(name: str, document: Document, node: str) -> bool:
    """Return whether a node takes part in decisions."""
    return document["coordination"][name]["nodes"][node]["state"] in VOTING
