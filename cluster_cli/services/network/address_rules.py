"""Validate that addresses are unique and inside their networks, and that virtual router IDs are unique."""

from collections.abc import Iterator
from ipaddress import IPv4Address, IPv4Network, IPv6Address

from cluster_cli.topology.addresses import (
    cluster_addresses,
    cluster_subnet,
    ipv6_addresses,
    is_usable,
    traffic_subnet,
)
from cluster_cli.topology.fields import IPAddress, IPNetwork
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem
from cluster_cli.topology.virtual_ips import network_containing, virtual_router_id, vrrp_network
from cluster_cli.topology.walks import networks, virtual_ips

SUBNET_PATH: FieldPath = ("network", "subnet")


def subnet_is_valid(topology: Topology) -> Iterator[Problem]:
    """Report a cluster subnet that cannot be used for hosts or has the wrong size."""
    if subnet := cluster_subnet(topology):
        yield from subnet_problems(
            topology, SUBNET_PATH, subnet, len(topology.nodes), len(cluster_addresses(topology))
        )


def subnet_problems(
    topology: Topology, path: FieldPath, subnet: IPv4Network, node_count: int, assigned_count: int
) -> Iterator[Problem]:
    """Report a subnet that cannot be used for hosts, has the wrong size, or has no room for all nodes of a lab.

    Args:
        topology: The topology to check.
        path: The path of the subnet in the topology.
        subnet: The subnet.
        node_count: The number of nodes that need an address in the subnet.
        assigned_count: The number of nodes that were assigned an address in the subnet.
    """
    min_prefix, max_prefix = (16, 27) if topology.traits.creates_networks else (8, 30)
    if not min_prefix <= subnet.prefixlen <= max_prefix:
        message = f"{subnet} has the wrong size for a {topology.traits.noun}"
        yield Problem(path, message, f"use a prefix from /{min_prefix} to /{max_prefix}, such as /24")
    elif is_unusable(subnet.network_address):
        yield Problem(path, f"{subnet} cannot be used for hosts", "use a network such as 10.0.0.0/24")
    elif topology.traits.assigns_addresses and assigned_count < node_count:
        yield Problem(path, f"{subnet} has no room for {node_count} nodes", "use a larger subnet")


def is_unusable(address: IPv4Address) -> bool:
    """Return whether this address is invalid for a host, such as a multicast or loopback address."""
    return (
        address.is_multicast or address.is_loopback or address.is_reserved or address in IPv4Network("0.0.0.0/8")
    )


def address_range_hint(topology: Topology, subnet: IPNetwork) -> str:
    """Return a hint with the valid addresses of a subnet."""
    if subnet.prefixlen > 29:
        return f"choose another address in {subnet}"
    return f"choose an address between {subnet[2 if topology.traits.creates_networks else 1]} and {subnet[-2]}"


def addresses_are_in_subnet(topology: Topology) -> Iterator[Problem]:
    """Report lab node addresses that are outside the subnet, and invalid addresses of real machines."""
    subnet = cluster_subnet(topology)
    for name, node in topology.nodes.items():
        path = ("nodes", name, "address")
        if node.address is None or subnet is None:
            continue
        if topology.traits.creates_networks and not is_usable(node.address, subnet):
            message = f"{node.address} is not a usable address of {subnet}"
            yield Problem(path, message, address_range_hint(topology, subnet))
        elif topology.traits.creates_networks and node.address == subnet[1]:
            yield Problem(path, f"{node.address} is the lab's gateway", address_range_hint(topology, subnet))
        elif is_unusable(node.address) or (node.address in subnet and not is_usable(node.address, subnet)):
            yield Problem(path, f"{node.address} is not a valid host address", "use the address of the machine")


def virtual_ips_are_in_subnet(topology: Topology) -> Iterator[Problem]:
    """Report virtual IPs that are a lab's gateway, or that are outside all networks.

    On existing machines, a virtual IP can be outside all networks if it sets `interface`. In a lab, this rule
    allows that only for IPv6 addresses.
    """
    subnet = traffic_subnet(topology, "service")
    for path, _, vip in virtual_ips(topology):
        field_path, network = (*path, "address"), network_containing(topology, vip.address)
        if network is None and isinstance(vip.address, IPv6Address) and not vip.interface:
            message = f"{vip.address} is not in an IPv6 subnet of the cluster"
            yield Problem(field_path, message, "set `network.ipv6_subnet`, or set `interface` for this virtual IP")
        elif network is None and subnet and (topology.traits.creates_networks or not vip.interface):
            message = f"the virtual IP {vip.address} is not a usable address of {subnet}"
            yield Problem(field_path, message, address_range_hint(topology, subnet))
        elif network and topology.traits.creates_networks and vip.address == network.subnet[1]:
            yield Problem(
                field_path, f"{vip.address} is the lab's gateway", address_range_hint(topology, network.subnet)
            )


def virtual_ips_have_a_network(topology: Topology) -> Iterator[Problem]:
    """Report nodes that cannot hold a virtual IP, because they have no address in its network."""
    for path, lb_name, vip in virtual_ips(topology):
        network = vrrp_network(topology, vip) if vip.interface else network_containing(topology, vip.address)
        for name in topology.load_balancers[lb_name].nodes if network else ():
            if network and name in topology.nodes and name not in network.addresses and network.name != "service":
                kind = "IPv6" if network.name == "ipv6" else network.name
                message = f"{name} has no {kind} address, which it needs to hold {vip.address}"
                field = "ipv6_address: ..." if network.name == "ipv6" else f"addresses: {{{network.name}: ...}}"
                yield Problem((*path, "address"), message, f"add `{field}` to {name}")


def ipv6_addresses_are_valid(topology: Topology) -> Iterator[Problem]:
    """Report IPv6 in labs, addresses outside the IPv6 subnet, and interfaces that would lose an IPv6 address.

    An interface loses its IPv6 address if `cluster` configures it, because `cluster` configures only IPv4.
    """
    subnet = topology.network.ipv6_subnet
    if topology.traits.creates_networks and subnet:
        yield Problem(("network", "ipv6_subnet"), "labs support only IPv4", "remove it, or use your own machines")
    for name, address in ipv6_addresses(topology).items():
        path = ("nodes", name, "ipv6_address")
        if subnet is None:
            yield Problem(path, "the cluster has no IPv6 subnet", "add `network: {ipv6_subnet: 2001:db8::/64}`")
        elif not is_usable(address, subnet):
            yield Problem(path, f"{address} is not a usable address of {subnet}", "use the address of the machine")
        client_network = "service" if topology.networks.service else "cluster"
        for key, interface in topology.nodes[name].interfaces.items():
            if interface.network == client_network:
                message = "this interface would lose its IPv6 address, because `cluster` configures only IPv4"
                hint = "configure the interface yourself, and remove it from `interfaces`"
                yield Problem(("nodes", name, "interfaces", key), message, hint)


def addresses_are_unique(topology: Topology) -> Iterator[Problem]:
    """Report addresses that are used twice."""
    owner: dict[IPAddress, str] = {}
    main = [
        (("nodes", name, "address"), node.address, f"the address of node {name}")
        for name, node in topology.nodes.items()
        if node.address
    ]
    per_network = [
        (("nodes", name, "addresses", network), address, f"the {network} address of node {name}")
        for network, _ in networks(topology)
        for name, node in topology.nodes.items()
        if (address := getattr(node.addresses, network))
    ]
    ipv6 = [
        (("nodes", name, "ipv6_address"), address, f"the IPv6 address of node {name}")
        for name, address in ipv6_addresses(topology).items()
    ]
    virtual = [
        ((*path, "address"), vip.address, f"a virtual IP of {name}") for path, name, vip in virtual_ips(topology)
    ]
    virtual += [
        ((*path, "gateway"), vip.gateway, f"a gateway of {name}")
        for path, name, vip in virtual_ips(topology)
        if vip.gateway
    ]
    moving = topology.pacemaker.addresses if topology.pacemaker else {}
    virtual += [(path, address, f"the address of {path[2]} in Pacemaker") for path, address in moving.items()]
    for path, address, description in [*main, *per_network, *ipv6, *virtual]:
        if address in owner:
            yield Problem(path, f"{address} is already {owner[address]}", "use another address")
        owner.setdefault(address, description)


def router_ids_are_unique(topology: Topology) -> Iterator[Problem]:
    """Report virtual router IDs (VRIDs) that are used twice in a network."""
    owner: dict[tuple[str, int], str] = {}
    for path, lb_name, vip in virtual_ips(topology):
        router_id = virtual_router_id(vip)
        field_path = (*path, "router_id") if vip.router_id else path
        network = vrrp_network(topology, vip)
        key = network.name if network else "", router_id
        if router_id and key in owner:
            message = f"virtual router ID {router_id} is already used by {owner[key]}"
            yield Problem(
                field_path, message, "set `router_id` to a number (1 to 255) that is unique in the network"
            )
        elif router_id == 0:
            message = "a virtual router ID cannot be derived from an address that ends in .0"
            yield Problem(field_path, message, "set `router_id` (1 to 255)")
        owner.setdefault(key, f"{vip.address} ({lb_name})")


RULES = (
    subnet_is_valid,
    addresses_are_in_subnet,
    virtual_ips_are_in_subnet,
    virtual_ips_have_a_network,
    ipv6_addresses_are_valid,
    addresses_are_unique,
    router_ids_are_unique,
)
