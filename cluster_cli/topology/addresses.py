"""The nodes' addresses on each network.

The addresses come from the topology. In a lab (a cluster of containers), missing addresses are assigned
automatically. A "separate network" is one of the additional networks in the topology's section `networks`.
"""

import zlib
from collections.abc import Iterable, Mapping
from ipaddress import IPv4Address, IPv4Interface, IPv4Network, IPv6Address
from typing import Literal

from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.fields import IPAddress, IPNetwork
from cluster_cli.topology.frontends import Frontend
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology
from cluster_cli.topology.networks import NodeInterface, SeparateNetwork, SeparateNetworkName

NetworkName = Literal["cluster", SeparateNetworkName]
Addresses = Mapping[str, IPv4Address]  # the key is the name of a node

LOOPBACK = IPv4Address("127.0.0.1")
# The offset of the first assigned address in a subnet. Lower addresses are for the gateway and for manual use.
FIRST_OFFSET = 11


def cluster_subnet(topology: Topology) -> IPv4Network | None:
    """Return the cluster's subnet. In a lab, the default is a /24 in 10.89.0.0/16, derived from the lab's name."""
    if topology.network.subnet or not topology.traits.creates_networks:
        return topology.network.subnet
    return lab_subnet(topology.name)


def gateway_address(topology: Topology) -> IPv4Address | None:
    """Return the default router of the virtual machines that the provider creates."""
    subnet = topology.network.subnet
    return topology.network.gateway or (subnet[1] if subnet and subnet.num_addresses > 1 else None)


def lab_subnet(name: str) -> IPv4Network:
    """Return the default subnet of a lab. It depends only on the lab's name, so two labs rarely collide."""
    third_octet = 40 + zlib.crc32(name.encode()) % 200
    return IPv4Network(f"10.89.{third_octet}.0/24")


def is_usable(address: IPAddress, subnet: IPNetwork) -> bool:
    """Return whether a host of the subnet can have this address."""
    reserved = {subnet.network_address, subnet.broadcast_address} if subnet.prefixlen < 31 else set()
    return address in subnet and address not in reserved


def separate_network(topology: Topology, network: SeparateNetworkName) -> SeparateNetwork | None:
    """Return a network from the section `networks`; None if the topology does not define that network."""
    section: SeparateNetwork | None = getattr(topology.networks, network)
    return section


def traffic_subnet(topology: Topology, network: NetworkName) -> IPv4Network | None:
    """Return the subnet of a separate network, or the cluster's subnet if the topology lacks that network."""
    separate = separate_network(topology, network) if network != "cluster" else None
    return separate.subnet if separate else cluster_subnet(topology)


@cached_per_topology
def cluster_addresses(topology: Topology) -> Addresses:
    """Return the address of every node on the cluster's network.

    In a lab, free addresses are assigned in the order in which the topology lists the nodes. Inserting a node can
    therefore change the addresses of later nodes. To avoid that, add a new node at the end, or set its address. A
    node is missing from the result if the subnet has no free address for it.
    """
    fixed = {name: node.address for name, node in topology.nodes.items() if node.address}
    subnet = cluster_subnet(topology)
    if subnet is None or not topology.traits.assigns_addresses:
        return fixed
    return assign_addresses(topology, topology.nodes, fixed, subnet)


@cached_per_topology
def separate_addresses(topology: Topology, network: SeparateNetworkName) -> Addresses:
    """Return the addresses of the nodes on a separate network. In a lab, they are assigned automatically."""
    separate = separate_network(topology, network)
    if separate is None:
        return {}
    configured = {name: getattr(node.addresses, network) for name, node in topology.nodes.items()}
    fixed = {name: address for name, address in configured.items() if address}
    if not topology.traits.assigns_addresses:
        return fixed
    return assign_addresses(topology, separate.nodes or tuple(topology.nodes), fixed, separate.subnet)


@cached_per_topology
def traffic_addresses(topology: Topology, network: NetworkName) -> Addresses:
    """Return the address that each node uses for the traffic of a network.

    This is the node's address on the separate network. If the topology or the node does not have that network,
    the node's address on the cluster's network is used instead.
    """
    return {
        **cluster_addresses(topology),
        **(separate_addresses(topology, network) if network != "cluster" else {}),
    }


@cached_per_topology
def address_texts(topology: Topology, network: NetworkName) -> Mapping[str, str]:
    """Return the result of `traffic_addresses`, with each address as a string."""
    return {name: str(address) for name, address in traffic_addresses(topology, network).items()}


def ipv6_addresses(topology: Topology) -> Mapping[str, IPv6Address]:
    """Return the IPv6 address of each node that has one."""
    return {name: node.ipv6_address for name, node in topology.nodes.items() if node.ipv6_address}


def address_on_network(topology: Topology, node: str, network: NetworkName) -> IPv4Interface | None:
    """Return a node's address on a network, with the prefix length; None if it has no address in the subnet."""
    address_of = cluster_addresses(topology) if network == "cluster" else separate_addresses(topology, network)
    address, subnet = address_of.get(node), traffic_subnet(topology, network)
    return IPv4Interface(f"{address}/{subnet.prefixlen}") if address and subnet and address in subnet else None


def interface_addresses(topology: Topology, node: str, interface: NodeInterface) -> list[IPv4Interface]:
    """Return an interface's addresses. The node's address on the interface's network comes first."""
    primary = address_on_network(topology, node, interface.network) if interface.network else None
    return [*([primary] if primary else []), *interface.addresses]


def frontend_addresses(
    topology: Topology, balancer: LoadBalancer, node: str, frontend: Frontend
) -> tuple[IPAddress, ...]:
    """Return the node's addresses on which a frontend listens. An empty result means all addresses.

    If the node is on a service network, the frontend listens on the node's address in that network, on its IPv6
    address, and on the virtual IPs.
    """
    if frontend.address:
        return (frontend.address,)
    service_address = separate_addresses(topology, "service").get(node)
    ipv6 = ipv6_addresses(topology).get(node)
    return (
        (service_address, *([ipv6] if ipv6 else []), *(vip.address for vip in balancer.virtual_ips))
        if service_address
        else ()
    )


def assign_addresses(
    topology: Topology, names: Iterable[str], fixed: Mapping[str, IPv4Address], subnet: IPv4Network
) -> dict[str, IPv4Address]:
    """Return the `fixed` addresses, plus a free address for each other node in `names`, in topology order."""
    virtual = {address for balancer in topology.load_balancers.values() for address in balancer.moving_addresses}
    virtual.update(topology.pacemaker.addresses.values() if topology.pacemaker else ())
    taken = {*virtual, *fixed.values(), topology.network.gateway, *topology.network.nameservers}
    offset = FIRST_OFFSET if subnet.num_addresses > 64 else 2  # 1 is the gateway
    free = (subnet[i] for i in range(offset, subnet.num_addresses - 1) if subnet[i] not in taken)
    requested = set(names)
    allocated = {name: next(free, None) for name in topology.nodes if name in requested and name not in fixed}
    by_node = {**fixed, **{name: address for name, address in allocated.items() if address}}
    return {name: by_node[name] for name in topology.nodes if name in by_node}
