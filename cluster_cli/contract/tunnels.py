"""Connections that have no encryption of their own. The service `ipsec` protects them."""

from collections.abc import Iterable
from dataclasses import dataclass

from cluster_cli.topology.addresses import NetworkName, traffic_addresses
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import domain

CERTIFICATE = "ipsec"
PORTS = (500, 4500)  # IKE, and ESP in UDP (RFC 3948), which passes any firewall that can open a port


@dataclass(frozen=True)
class Tunnel:
    """The TCP connections from the node `client` to a port of the node `server`."""

    server: str
    port: int
    client: str
    network: NetworkName = "cluster"


def identity(topology: Topology, node: str) -> str:
    """Return the name by which a node proves itself. Its other certificates lack that name."""
    return f"ipsec.{node}.{domain(topology)}"


def is_trusted(topology: Topology, network: NetworkName) -> bool:
    """Return whether the user trusts the network that carries a kind of traffic."""
    return bool((getattr(topology.networks, network, None) or topology.network).trusted)


def needed_by_node(topology: Topology, declared: Iterable[Tunnel]) -> dict[str, list[Tunnel]]:
    """Return the tunnels in networks that are not trusted, for the nodes at both ends."""
    by_node: dict[str, list[Tunnel]] = {}
    for tunnel in dict.fromkeys(declared):
        ends = {tunnel.server, tunnel.client} & traffic_addresses(topology, tunnel.network).keys()
        for node in ends if len(ends) == 2 and not is_trusted(topology, tunnel.network) else ():
            by_node.setdefault(node, []).append(tunnel)
    return by_node
