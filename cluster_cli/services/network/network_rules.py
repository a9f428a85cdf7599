"""Validate the separate networks under `networks`: their subnets, and which nodes have addresses in them."""

from collections.abc import Iterator
from ipaddress import IPv4Network
from typing import get_args

from cluster_cli.services.network.address_rules import address_range_hint, subnet_problems
from cluster_cli.topology.addresses import cluster_subnet, is_usable, separate_addresses, separate_network
from cluster_cli.topology.model import Topology
from cluster_cli.topology.networks import SeparateNetworkName
from cluster_cli.topology.problems import Problem
from cluster_cli.topology.walks import networks


def networks_do_not_overlap(topology: Topology) -> Iterator[Problem]:
    """Report networks that overlap."""
    cluster = cluster_subnet(topology)
    seen: list[tuple[str, IPv4Network]] = [("cluster", cluster)] if cluster else []
    for name, network in networks(topology):
        for other, subnet in seen:
            if network.subnet.overlaps(subnet):
                message = f"{network.subnet} overlaps with {subnet}, the {other} network"
                yield Problem(("networks", name, "subnet"), message, "use a separate range for each network")
        seen.append((name, network.subnet))


def subnets_are_valid(topology: Topology) -> Iterator[Problem]:
    """Report subnets that cannot be used for hosts or have the wrong size."""
    for name, network in networks(topology):
        node_count = len(set(network.nodes or topology.nodes) & set(topology.nodes))
        assigned_count = len(separate_addresses(topology, name))
        yield from subnet_problems(
            topology, ("networks", name, "subnet"), network.subnet, node_count, assigned_count
        )


def networks_have_nodes(topology: Topology) -> Iterator[Problem]:
    """Report networks without nodes."""
    for name, _ in networks(topology):
        if not topology.traits.assigns_addresses and not separate_addresses(topology, name):
            hint = f"add `addresses: {{{name}: ...}}` to the nodes that use it"
            yield Problem(("networks", name), "no node has an address in this network", hint)


def addresses_have_a_network(topology: Topology) -> Iterator[Problem]:
    """Report addresses on networks that do not exist."""
    for name, node in topology.nodes.items():
        for network in get_args(SeparateNetworkName):
            if getattr(node.addresses, network) and separate_network(topology, network) is None:
                message = f"there is no {network} network"
                hint = f"add `networks: {{{network}: {{subnet: ...}}}}`"
                yield Problem(("nodes", name, "addresses", network), message, hint)


def addresses_are_inside_their_network(topology: Topology) -> Iterator[Problem]:
    """Report addresses that are not valid in their network."""
    for network, section in networks(topology):
        for name, node in topology.nodes.items():
            address = getattr(node.addresses, network)
            if address is None:
                continue
            path = ("nodes", name, "addresses", network)
            if not is_usable(address, section.subnet):
                message = f"{address} is not a usable address of {section.subnet}, the {network} network"
                yield Problem(path, message, address_range_hint(topology, section.subnet))
            elif topology.traits.creates_networks and address == section.subnet[1]:
                yield Problem(
                    path, f"{address} is the lab's gateway", address_range_hint(topology, section.subnet)
                )


def listed_nodes_are_on_the_network(topology: Topology) -> Iterator[Problem]:
    """Report nodes that are in a network's `nodes` but have no address in that network, and vice versa."""
    for network, section in networks(topology):
        for i, name in enumerate(section.nodes):
            if (
                name in topology.nodes
                and name not in separate_addresses(topology, network)
                and not topology.traits.assigns_addresses
            ):
                hint = f"add `addresses: {{{network}: ...}}` to {name}"
                yield Problem(
                    ("networks", network, "nodes", i), f"node {name} has no address in this network", hint
                )
        listed = set(section.nodes or topology.nodes)
        for name, node in topology.nodes.items():
            if name not in listed and getattr(node.addresses, network):
                message = f"node {name} is not listed in the {network} network"
                hint = f"add the node to `networks.{network}.nodes`, or remove the address"
                yield Problem(("nodes", name, "addresses", network), message, hint)


def balancers_are_on_the_service_network(topology: Topology) -> Iterator[Problem]:
    """Report load balancers without an address on the service network."""
    if topology.networks.service is None:
        return
    on_network = separate_addresses(topology, "service")
    for lb_name, balancer in topology.load_balancers.items():
        for i, name in enumerate(balancer.nodes):
            if name in topology.nodes and name not in on_network:
                message = f"{name} is not on the service network, so it cannot serve clients of `{lb_name}`"
                hint = f"add `addresses: {{service: ...}}` to {name}"
                if topology.traits.assigns_addresses:
                    hint = f"add {name} to `networks.service.nodes`"
                yield Problem(("load_balancers", lb_name, "nodes", i), message, hint)


RULES = (
    networks_do_not_overlap,
    subnets_are_valid,
    networks_have_nodes,
    addresses_have_a_network,
    addresses_are_inside_their_network,
    listed_nodes_are_on_the_network,
    balancers_are_on_the_service_network,
)
