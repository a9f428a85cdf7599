"""A rule that keeps services on separate nodes, because they would use the same ports and directories."""

from collections.abc import Container, Iterator

from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem
from cluster_cli.topology.references import node_references


def shared_nodes(
    topology: Topology, section: str, fields: Container[str], services: Container[str], what: str
) -> Iterator[Problem]:
    """Report each node that is in two services of a section.

    Args:
        topology: The topology to check.
        section: The section of the services, for example "caches".
        fields: The fields of a service that list the nodes that run it.
        services: The names of the services to compare.
        what: The word for one such service in the message, for example "cache".
    """
    owner: dict[str, str] = {}
    for path, node in node_references(topology):
        if path[0] == section and path[1] in services and path[2] in fields:
            name = str(path[1])
            if owner.setdefault(node, name) != name:
                yield Problem(path, f"{node} is already a node of {what} {owner[node]}", "use another node")
