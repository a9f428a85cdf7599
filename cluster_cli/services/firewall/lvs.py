"""Find what the firewalls of LVS directors and real servers accept. Packets keep the client's address."""

from collections.abc import Iterator
from typing import Any

from cluster_cli.contract.declarations import Listener
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.fields import IPAddress
from cluster_cli.topology.lvs import VirtualService, real_servers, services_of_director
from cluster_cli.topology.model import Topology
from cluster_cli.topology.sources import client_sources, collapse_sources, node_sources, probe_sources


def lvs_openings(topology: Topology, node: str) -> Iterator[Listener]:
    """Yield the addresses and ports at which clients' packets arrive on a node. No program listens on them."""

    def opening(service: VirtualService, address: IPAddress, port: int) -> Listener:
        directors = (node_sources(topology, service.balancer.nodes, name) for name in ("cluster", "service"))
        sources = sum(directors, client_sources(topology) + probe_sources(topology))
        description = f"frontend {service.path[3]} of {service.path[1]}"
        return Listener(service.path, node, port, description, "", sources, address, service.backend.transport)

    for service in services_of_director(topology, node):
        yield opening(service, service.vip.address, service.frontend.bind)
    for service, port in real_servers(topology).get(node, ()):
        is_translated = service.backend.forwarding == "nat"
        yield opening(service, cluster_addresses(topology)[node] if is_translated else service.vip.address, port)


def tunnel_rules(topology: Topology, node: str) -> list[dict[str, Any]]:
    """Return the rule for IP-in-IP packets from the directors, if the node is the end of a tunnel."""
    services = [service for service, _ in real_servers(topology).get(node, ())]
    directors = [name for item in services if item.backend.forwarding == "tunnel" for name in item.balancer.nodes]
    if not directors:
        return []
    rule = {"name": "ipip", "who": "the tunnel of LVS", "protocol": "ipip", "port": 0, "limited": False}
    sources = collapse_sources(topology, node_sources(topology, tuple(directors)))
    return [{**rule, "addresses": [str(cluster_addresses(topology)[node])], "sources": sources}]


def untracked(topology: Topology, node: str) -> list[dict[str, Any]]:
    """Return the virtual services of a director, whose packets bypass connection tracking."""
    return [
        {"protocol": service.backend.transport, "address": str(service.vip.address), "port": service.frontend.bind}
        for service in services_of_director(topology, node)
    ]
