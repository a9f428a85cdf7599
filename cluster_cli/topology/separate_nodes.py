"""Check that no node runs two services of the same kind, because their ports and directories would clash."""

from collections.abc import Container, Iterator

from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem
from cluster_cli.topology.references import node_references


def shared_node_problems(
    topology: Topology, section: str, fields: Container[str], services: Container[str], noun: str
) -> Iterator[Problem]:
    """Report each node that belongs to two services in the same section.

    Args:
        topology: The topology to check.
        section: The topology section that defines the services, for example "caches".
        fields: The names of the fields that list a service's nodes.
        services: The names of the services to compare.
        noun: The word for one such service in the message, for example "cache".
    """
    owner: dict[str, str] = {}
    for path, node in node_references(topology):
        if path[0] == section and path[1] in services and path[2] in fields:
            name = str(path[1])
            if owner.setdefault(node, name) != name:
                yield Problem(path, f'{node} is already a node of {noun} "{owner[node]}"', "use another node")
