"""The nodes of web servers."""

from collections.abc import Iterator

from cluster_cli.contract.members import Members
from cluster_cli.topology.model import Topology
from cluster_cli.topology.sources import balancers_using
from cluster_cli.topology.web import Web


def members(topology: Topology) -> Iterator[Members]:
    """Yield the nodes of each group. The number of nodes that must work is declared by the backends."""
    for name, web in topology.web.items():
        what = f"web server {name} on {{}} is interrupted: no load balancer is in front of it"
        noticed = {node: what.format(node) for node in unbalanced(topology, web)}
        yield Members("web server", name, web.nodes, needed=0, one_at_a_time=False, noticed=noticed)


def unbalanced(topology: Topology, web: Web) -> list[str]:
    """Return the nodes that no load balancer uses."""
    return [node for node in web.nodes if not balancers_using(topology, node, web.port)]
