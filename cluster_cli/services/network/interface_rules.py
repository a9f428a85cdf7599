"""Rules on the interfaces of existing machines: bonds, VLANs, addresses and routes."""

from collections.abc import Iterator
from ipaddress import IPv4Interface

from cluster_cli.topology.addresses import interface_addresses, own_address
from cluster_cli.topology.model import Node, Topology
from cluster_cli.topology.networks import NodeInterface
from cluster_cli.topology.problems import FieldPath, Problem, did_you_mean

Interfaces = Iterator[tuple[FieldPath, str, str, Node, NodeInterface]]


def every_interface(topology: Topology) -> Interfaces:
    """Yield every interface as (path, node's name, interface's name, node, interface)."""
    for node_name, node in topology.nodes.items():
        for name, interface in node.interfaces.items():
            yield ("nodes", node_name, "interfaces", name), node_name, name, node, interface


def lab_nodes_have_no_interfaces(topology: Topology) -> Iterator[Problem]:
    """Report interface settings on lab nodes. In a lab, the container engine creates the interfaces."""
    for name, node in topology.nodes.items() if topology.is_lab else ():
        for field in ("interfaces", "routes", "take_over"):
            if getattr(node, field):
                what = "the lab creates the interfaces of its nodes"
                yield Problem(("nodes", name, field), what, "remove it; networks are set under `networks`")


def interfaces_are_of_one_kind(topology: Topology) -> Iterator[Problem]:
    """Report interfaces that mix settings of physical interfaces, bonds and VLANs."""
    for path, _, _, _, interface in every_interface(topology):
        if interface.bond and interface.vlan:
            yield Problem(
                path, "is a bond and a VLAN at once", "define the VLAN as a separate interface over the bond"
            )
        elif interface.vlan and not interface.link:
            yield Problem(path, "a VLAN needs the interface it runs over", "add `link: bond0`")
        elif interface.link and not interface.vlan:
            what = "only a VLAN runs over another interface"
            yield Problem(path, what, f"add `vlan: 20`, or remove `link: {interface.link}`")
        elif interface.mode and not interface.bond:
            yield Problem(
                path, "only a bond has a mode", f"add `bond: [eno1, eno2]`, or remove `mode: {interface.mode}`"
            )


def vlans_have_their_link(topology: Topology) -> Iterator[Problem]:
    """Report VLANs without a valid parent interface, or with an ID that is used twice."""
    seen: dict[tuple[str, str, int], str] = {}
    for path, node_name, name, node, interface in every_interface(topology):
        if not interface.vlan or not interface.link:
            continue
        link = node.interfaces.get(interface.link)
        if link is None:
            hint = did_you_mean(interface.link, [other for other in node.interfaces if other != name])
            what = f"{interface.link} is not among the interfaces of {node_name}"
            yield Problem((*path, "link"), what, hint or f"add `{interface.link}: {{}}` beside it")
        elif link.vlan:
            yield Problem((*path, "link"), f"{interface.link} is a VLAN itself", "use the interface below it")
        owner = seen.setdefault((node_name, interface.link, interface.vlan), name)
        if owner != name:
            yield Problem(
                (*path, "vlan"),
                f"VLAN {interface.vlan} of {interface.link} is already {owner}",
                "remove one of them",
            )


def bonds_have_their_own_members(topology: Topology) -> Iterator[Problem]:
    """Report members of a bond that are not physical, or are used elsewhere."""
    owner: dict[tuple[str, str], str] = {}
    for path, node_name, name, node, interface in every_interface(topology):
        for i, member in enumerate(interface.bond):
            at = (*path, "bond", i)
            member_interface = node.interfaces.get(member)
            if owner.setdefault((node_name, member), name) != name:
                yield Problem(at, f"{member} is already in {owner[node_name, member]}", "put it into one bond")
            elif interface.bond.count(member) > 1:
                yield Problem(at, f"{member} is listed twice", "remove one of them")
            elif member_interface and (member_interface.bond or member_interface.vlan):
                yield Problem(
                    at, f"{member} is not a physical interface", "use physical interfaces of the machine"
                )
            elif member_interface and (
                member_interface.network or member_interface.addresses or member_interface.dhcp
            ):
                what = f"{member} is in a bond, so it has no address of its own"
                yield Problem(at, what, f"give the address to {name}")


def interfaces_have_their_network(topology: Topology) -> Iterator[Problem]:
    """Report interfaces on a network in which the node has no address, and networks on two interfaces."""
    seen: dict[tuple[str, str], str] = {}
    for path, node_name, name, _, interface in every_interface(topology):
        if interface.network is None:
            continue
        owner = seen.setdefault((node_name, interface.network), name)
        if owner != name:
            what = f"the {interface.network} network is already on {owner}"
            yield Problem((*path, "network"), what, "remove one of them, or join both in a bond")
        elif own_address(topology, node_name, interface.network) is None:
            what = f"{node_name} has no address in the {interface.network} network"
            hint = "give the node an address in that network, or write `addresses: [192.0.2.5/24]` here"
            yield Problem((*path, "network"), what, hint)


def further_addresses_are_free(topology: Topology) -> Iterator[Problem]:
    """Report additional addresses that are already used."""
    owner = {
        address: f"the address of node {name}"
        for name, address in ((name, node.address) for name, node in topology.nodes.items())
    }
    for path, node_name, name, _, interface in every_interface(topology):
        for i, written in enumerate(interface.addresses):
            if written.ip in owner:
                hint = "use another address, or `network` for the node's own address"
                yield Problem((*path, "addresses", i), f"{written.ip} is already {owner[written.ip]}", hint)
            owner.setdefault(written.ip, f"that of {name} on {node_name}")


def routes_lead_over_an_interface(topology: Topology) -> Iterator[Problem]:
    """Report duplicate routes and, on nodes without DHCP, routes whose router is outside the node's networks."""
    for name, node in topology.nodes.items() if not topology.is_lab else ():
        reachable = dict.fromkeys(address.network for address in configured_addresses(topology, name))
        uses_dhcp = any(interface.dhcp for interface in node.interfaces.values())
        for i, route in enumerate(node.routes):
            path: FieldPath = ("nodes", name, "routes", i)
            if not uses_dhcp and not any(route.via in network for network in reachable):
                what = f"{route.via} is in no network of the interfaces of {name}"
                networks = ", ".join(map(str, reachable))
                yield Problem(
                    (*path, "via"), what, f"name a router in {networks}" if networks else "add `interfaces`"
                )
            if any(other.to == route.to for other in node.routes[:i]):
                yield Problem((*path, "to"), f"there is already a route to {route.to}", "remove one of them")


def take_over_has_interfaces(topology: Topology) -> Iterator[Problem]:
    """Report `take_over` without interfaces."""
    for name, node in topology.nodes.items():
        if node.take_over and not node.interfaces and not topology.is_lab:
            yield Problem(("nodes", name, "take_over"), "there is nothing to take over", "add `interfaces`")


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
    vlans_have_their_link,
    bonds_have_their_own_members,
    interfaces_have_their_network,
    further_addresses_are_free,
    routes_lead_over_an_interface,
    take_over_has_interfaces,
)
