"""The redundant nodes of each group of web servers."""

from collections.abc import Iterator

from cluster_cli.contract.members import Members
from cluster_cli.topology.model import Topology
from cluster_cli.topology.sources import balancers_using
from cluster_cli.topology.web import Web


def members(topology: Topology) -> Iterator[Members]:
    """Yield the nodes of each group.

    `needed`, the number of nodes that must be healthy, is 0 here. The backends of the load balancers already
    declare that number for the same nodes.
    """
    for name, web in topology.web.items():
        message = f"web server {name} on {{}} is interrupted: no load balancer is in front of it"
        client_impact = {node: message.format(node) for node in nodes_without_balancer(topology, web)}
        yield Members("web server", name, web.nodes, needed=0, one_at_a_time=False, impact=client_impact)


def nodes_without_balancer(topology: Topology, web: Web) -> list[str]:
    """Return the nodes that no load balancer uses."""
    return [node for node in web.nodes if not balancers_using(topology, node, web.port)]
