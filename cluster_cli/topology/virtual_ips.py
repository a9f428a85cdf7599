"""Find the network in which VRRP advertises a virtual IP, and the virtual IP's prefix length and router ID."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from ipaddress import IPv4Network, IPv6Address, IPv6Network
from typing import Literal

from cluster_cli.topology.addresses import (
    NetworkName,
    cluster_addresses,
    cluster_subnet,
    ipv6_addresses,
    is_usable,
    separate_addresses,
    separate_network,
)
from cluster_cli.topology.fields import IPAddress
from cluster_cli.topology.load_balancers import VirtualIp
from cluster_cli.topology.model import Topology

# If a virtual IP is outside all networks, it is advertised in the first of these networks that the topology has.
# The service network comes first, because clients use it.
NETWORK_NAMES: tuple[NetworkName, ...] = ("service", "cluster", "storage", "compute", "management")


@dataclass(frozen=True)
class NodeNetwork:
    """A network of the topology, with the address of each node in it."""

    name: NetworkName | Literal["ipv6"]
    addresses: Mapping[str, IPAddress]
    subnet: IPv4Network | IPv6Network


def node_networks(topology: Topology) -> Iterator[NodeNetwork]:
    """Yield the IPv4 networks of the topology, starting with the network that clients use."""
    for network in NETWORK_NAMES:
        if network == "cluster":
            node_addresses, subnet = cluster_addresses(topology), cluster_subnet(topology)
        else:
            separate = separate_network(topology, network)
            node_addresses, subnet = separate_addresses(topology, network), separate.subnet if separate else None
        if subnet:
            yield NodeNetwork(network, node_addresses, subnet)


def network_containing(topology: Topology, address: IPAddress) -> NodeNetwork | None:
    """Return the topology's network that contains an address, or None if no network contains it."""
    if isinstance(address, IPv6Address):
        subnet = topology.network.ipv6_subnet
        return NodeNetwork("ipv6", ipv6_addresses(topology), subnet) if subnet and address in subnet else None
    return next((network for network in node_networks(topology) if is_usable(address, network.subnet)), None)


def vrrp_network(topology: Topology, vip: VirtualIp) -> NodeNetwork | None:
    """Return the network in which VRRP advertises a virtual IP.

    For IPv4, this is the network that contains the address. If no network contains it, the result is the network
    that clients use.
    """
    if isinstance(vip.address, IPv6Address):  # nodes use their link-local addresses, so the subnet has no effect
        return NodeNetwork("ipv6", ipv6_addresses(topology), IPv6Network(vip.address))
    return network_containing(topology, vip.address) or next(node_networks(topology), None)


def prefix_length(topology: Topology, vip: VirtualIp) -> int:
    """Return the prefix length of a virtual IP. The default is the prefix length of its network."""
    network = network_containing(topology, vip.address)
    return vip.prefix or (network.subnet.prefixlen if network else vip.address.max_prefixlen)


def virtual_router_id(vip: VirtualIp) -> int:
    """Return the virtual router ID (VRID) in VRRP. For IPv4, the default is the last octet of the address.

    If that octet is 0, the default is 0, which is not a valid ID. The validation rule `router_ids_are_unique`
    reports such an ID.
    """
    number = int(vip.address)
    return vip.router_id or (number % 256 if vip.address.version == 4 else number % 255 + 1)
