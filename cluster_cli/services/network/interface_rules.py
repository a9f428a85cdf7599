"""Validate the network interfaces of existing machines: their bonds, VLANs, addresses and routes."""

from collections.abc import Iterator
from ipaddress import IPv4Interface

from cluster_cli.topology.addresses import address_on_network, interface_addresses
from cluster_cli.topology.model import Node, Topology
from cluster_cli.topology.networks import NodeInterface
from cluster_cli.topology.problems import FieldPath, Problem, did_you_mean

Interfaces = Iterator[tuple[FieldPath, str, str, Node, NodeInterface]]


def all_interfaces(topology: Topology) -> Interfaces:
    """Yield every interface as (path, node's name, interface's name, node, interface)."""
    for node_name, node in topology.nodes.items():
        for name, interface in node.interfaces.items():
            yield ("nodes", node_name, "interfaces", name), node_name, name, node, interface


def lab_nodes_have_no_interfaces(topology: Topology) -> Iterator[Problem]:
    """Report interface settings on lab nodes. In a lab, the container engine creates the interfaces."""
    for name, node in topology.nodes.items() if topology.traits.creates_networks else ():
        for field in ("interfaces", "routes", "take_over"):
            if getattr(node, field):
                message = "the lab creates the interfaces of its nodes"
                yield Problem(
                    ("nodes", name, field), message, "remove this field; define networks under `networks`"
                )


def interfaces_are_of_one_kind(topology: Topology) -> Iterator[Problem]:
    """Report interfaces that mix settings of physical interfaces, bonds and VLANs."""
    for path, _, _, _, interface in all_interfaces(topology):
        if interface.bond and interface.vlan:
            yield Problem(
                path, "is both a bond and a VLAN", "define the VLAN as a separate interface on top of the bond"
            )
        elif interface.vlan and not interface.link:
            yield Problem(path, "a VLAN needs a parent interface", "add `link: bond0`")
        elif interface.link and not interface.vlan:
            message = "only a VLAN has a parent interface"
            yield Problem(path, message, f"add `vlan: 20`, or remove `link: {interface.link}`")
        elif interface.mode and not interface.bond:
            yield Problem(
                path, "only a bond has a mode", f"add `bond: [eno1, eno2]`, or remove `mode: {interface.mode}`"
            )


def vlans_have_a_parent(topology: Topology) -> Iterator[Problem]:
    """Report VLANs without a valid parent interface, or with an ID that is used twice."""
    seen: dict[tuple[str, str, int], str] = {}
    for path, node_name, name, node, interface in all_interfaces(topology):
        if not interface.vlan or not interface.link:
            continue
        link = node.interfaces.get(interface.link)
        if link is None:
            hint = did_you_mean(interface.link, [other for other in node.interfaces if other != name])
            message = f"node {node_name} has no interface {interface.link}"
            yield Problem((*path, "link"), message, hint or f"add `{interface.link}: {{}}` to `interfaces`")
        elif link.vlan:
            yield Problem((*path, "link"), f"{interface.link} is a VLAN itself", "use its parent interface")
        owner = seen.setdefault((node_name, interface.link, interface.vlan), name)
        if owner != name:
            yield Problem(
                (*path, "vlan"),
                f"VLAN {interface.vlan} on {interface.link} is already used by {owner}",
                "remove one of them",
            )


def bond_members_are_valid(topology: Topology) -> Iterator[Problem]:
    """Report bond members that are not physical interfaces, are listed more than once, or have an address."""
    owner: dict[tuple[str, str], str] = {}
    for path, node_name, name, node, interface in all_interfaces(topology):
        for i, member in enumerate(interface.bond):
            field_path = (*path, "bond", i)
            member_interface = node.interfaces.get(member)
            if owner.setdefault((node_name, member), name) != name:
                yield Problem(
                    field_path, f"{member} is already in {owner[node_name, member]}", "list it in only one bond"
                )
            elif interface.bond.count(member) > 1:
                yield Problem(field_path, f"{member} is listed twice", "remove one of them")
            elif member_interface and (member_interface.bond or member_interface.vlan):
                yield Problem(
                    field_path, f"{member} is not a physical interface", "use physical interfaces of the machine"
                )
            elif member_interface and (
                member_interface.network or member_interface.addresses or member_interface.dhcp
            ):
                message = f"{member} is in a bond, so it cannot have an address of its own"
                yield Problem(field_path, message, f"give the address to {name}")


def interface_networks_are_valid(topology: Topology) -> Iterator[Problem]:
    """Report interfaces with an invalid `network`.

    The node must have an address in that network, and no other interface of the node may name the same network.
    """
    seen: dict[tuple[str, str], str] = {}
    for path, node_name, name, _, interface in all_interfaces(topology):
        if interface.network is None:
            continue
        owner = seen.setdefault((node_name, interface.network), name)
        if owner != name:
            message = f"the {interface.network} network is already on {owner}"
            yield Problem((*path, "network"), message, "remove one interface, or combine both in a bond")
        elif address_on_network(topology, node_name, interface.network) is None:
            message = f"node {node_name} has no address in the {interface.network} network"
            hint = "give the node an address in that network, or write `addresses: [192.0.2.5/24]` here"
            yield Problem((*path, "network"), message, hint)


def additional_addresses_are_free(topology: Topology) -> Iterator[Problem]:
    """Report additional addresses that are already used."""
    owner = {
        address: f"the address of node {name}"
        for name, address in ((name, node.address) for name, node in topology.nodes.items())
    }
    for path, node_name, name, _, interface in all_interfaces(topology):
        for i, additional in enumerate(interface.addresses):
            if additional.ip in owner:
                hint = "use another address, or set `network` to use the node's own address"
                yield Problem((*path, "addresses", i), f"{additional.ip} is already {owner[additional.ip]}", hint)
            owner.setdefault(additional.ip, f"an address of {name} on {node_name}")


def routes_are_valid(topology: Topology) -> Iterator[Problem]:
    """Report duplicate routes. On nodes without DHCP, also report routers outside the node's networks."""
    for name, node in topology.nodes.items() if not topology.traits.creates_networks else ():
        reachable = dict.fromkeys(address.network for address in configured_addresses(topology, name))
        uses_dhcp = any(interface.dhcp for interface in node.interfaces.values())
        for i, route in enumerate(node.routes):
            path: FieldPath = ("nodes", name, "routes", i)
            if not uses_dhcp and not any(route.via in network for network in reachable):
                message = f"{route.via} is not in the network of any interface of node {name}"
                networks = ", ".join(map(str, reachable))
                yield Problem(
                    (*path, "via"), message, f"use a router in {networks}" if networks else "add `interfaces`"
                )
            if any(other.to == route.to for other in node.routes[:i]):
                yield Problem((*path, "to"), f"there is already a route to {route.to}", "remove one of them")


def take_over_has_interfaces(topology: Topology) -> Iterator[Problem]:
    """Report nodes that set `take_over` but have no `interfaces`."""
    for name, node in topology.nodes.items():
        if node.take_over and not node.interfaces and not topology.traits.creates_networks:
            yield Problem(("nodes", name, "take_over"), "there are no interfaces to take over", "add `interfaces`")


def configured_addresses(topology: Topology, name: str) -> list[IPv4Interface]:
    """Return the configured addresses of a node's interfaces, with their networks."""
    return [
        address
        for interface in topology.nodes[name].interfaces.values()
        for address in interface_addresses(topology, name, interface)
    ]


RULES = (
    lab_nodes_have_no_interfaces,
    interfaces_are_of_one_kind,
    vlans_have_a_parent,
    bond_members_are_valid,
    interface_networks_are_valid,
    additional_addresses_are_free,
    routes_are_valid,
    take_over_has_interfaces,
)
