"""Build the variables of the role `network`. Interfaces are listed in the order in which they must be created."""

from ipaddress import IPv4Network
from typing import Any

from cluster_cli.topology.addresses import interface_addresses
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Node, Topology
from cluster_cli.topology.networks import NodeInterface, Route

# A network change that is not confirmed in time is rolled back. The time limit is `firewall.rollback` multiplied
# by this factor, because bonds and DHCP need more time to take effect than firewall rules do.
ROLLBACK_FACTOR = 2
CREATION_ORDER = ("physical", "bond", "vlan")


def network_vars(topology: Topology, name: str) -> dict[str, Any]:
    """Return the role variables for a node, or {} if the topology lists no interfaces for the node."""
    node = topology.nodes[name]
    if not node.interfaces:
        return {}
    bond_of = {member: bond for bond, interface in node.interfaces.items() for member in interface.bond}
    interfaces = {member: NodeInterface() for member in bond_of if member not in node.interfaces} | node.interfaces
    rows = [interface_vars(topology, name, key, interface, bond_of) for key, interface in interfaces.items()]
    return {
        "network_interfaces": sorted(rows, key=lambda row: (CREATION_ORDER.index(row["kind"]), row["name"])),
        "network_take_over": node.take_over,
        "network_rollback": ROLLBACK_FACTOR * -(-topology.firewall.rollback // SECOND),
    }


def interface_vars(
    topology: Topology, node_name: str, name: str, interface: NodeInterface, bond_of: dict[str, str]
) -> dict[str, Any]:
    """Return an interface in the form that the role expects. `bond_of` maps each bond member to its bond."""
    node = topology.nodes[node_name]
    return {
        "name": name,
        "kind": "bond" if interface.bond else "vlan" if interface.vlan else "physical",
        "members": list(interface.bond),
        "mode": (interface.mode or "active-backup") if interface.bond else "",
        "id": interface.vlan or 0,
        "link": interface.link or "",
        "bond": bond_of.get(name, ""),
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
    """Return the name of the interface that a route uses.

    This is the interface that is in the same network as the route's router. If no interface is in that network,
    the first interface with DHCP is used.
    """
    networks: list[tuple[str, IPv4Network]] = [
        (name, address.network)
        for name, interface in node.interfaces.items()
        for address in interface_addresses(topology, node_name, interface)
    ]
    matching = (name for name, network in networks if route.via in network)
    with_dhcp = (name for name, interface in node.interfaces.items() if interface.dhcp)
    return next(matching, next(with_dhcp, ""))
