"""Variables of role network: the interfaces of a node, in the order of their creation."""

from ipaddress import IPv4Network
from typing import Any

from cluster_cli.topology.addresses import interface_addresses
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Node, Topology
from cluster_cli.topology.networks import NodeInterface, Route

ROLLBACKS = 2  # multiplies the firewall's rollback time, because bonds and DHCP take longer to come up
ORDER = ("physical", "bond", "vlan")


def network_vars(topology: Topology, name: str) -> dict[str, Any]:
    """Return the interfaces of a node; empty if the topology has none."""
    node = topology.nodes[name]
    if not node.interfaces:
        return {}
    members = {member: bond for bond, interface in node.interfaces.items() for member in interface.bond}
    wanted = {member: NodeInterface() for member in members if member not in node.interfaces} | node.interfaces
    rows = [interface_vars(topology, name, key, interface, members) for key, interface in wanted.items()]
    return {
        "network_interfaces": sorted(rows, key=lambda row: (ORDER.index(row["kind"]), row["name"])),
        "network_take_over": node.take_over,
        "network_rollback": ROLLBACKS * -(-topology.firewall.rollback // SECOND),
    }


def interface_vars(
    topology: Topology, node_name: str, name: str, interface: NodeInterface, members: dict[str, str]
) -> dict[str, Any]:
    """Return an interface for the role. `members` maps each physical interface to its bond."""
    node = topology.nodes[node_name]
    return {
        "name": name,
        "kind": "bond" if interface.bond else "vlan" if interface.vlan else "physical",
        "members": list(interface.bond),
        "mode": (interface.mode or "active-backup") if interface.bond else "",
        "id": interface.vlan or 0,
        "link": interface.link or "",
        "bond": members.get(name, ""),
        "vlans": [other for other, other_interface in node.interfaces.items() if other_interface.link == name],
        "addresses": [str(address) for address in interface_addresses(topology, node_name, interface)],
        "dhcp": interface.dhcp,
        "mtu": interface.mtu or 0,
        "routes": [
            {"to": str(route.to), "via": str(route.via)}
            for route in node.routes
            if name == route_interface(topology, node_name, node, route)
        ],
    }


def route_interface(topology: Topology, node_name: str, node: Node, route: Route) -> str:
    """Return the interface of a route: the one in the router's network, or else the first one with DHCP."""
    networks: list[tuple[str, IPv4Network]] = [
        (name, address.network)
        for name, interface in node.interfaces.items()
        for address in interface_addresses(topology, node_name, interface)
    ]
    matching = (name for name, network in networks if route.via in network)
    leased = (name for name, interface in node.interfaces.items() if interface.dhcp)
    return next(matching, next(leased, ""))
