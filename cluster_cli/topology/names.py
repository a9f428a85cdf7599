"""Derive names from a topology: the cluster's domain, host names, and the names of replication groups."""

import zlib
from collections import Counter
from collections.abc import Mapping
from typing import Any

from cluster_cli.topology.addresses import address_texts, cluster_addresses, ipv6_addresses, separate_addresses
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology
from cluster_cli.topology.site_pairs import first_site
from cluster_cli.topology.walks import networks


def domain(topology: Topology) -> str:
    """Return the cluster's domain. Its suffix is reserved for private use (ICANN resolution 2024.07.29.06)."""
    return f"{topology.name}.internal"


@cached_per_topology
def short_names(topology: Topology) -> Mapping[str, str]:
    """Map each fully qualified node name to its first label, unless another node has the same first label."""
    label_counts = Counter(node.partition(".")[0] for node in topology.nodes)
    first_labels = {node: node.partition(".")[0] for node in topology.nodes if "." in node}
    return {node: label for node, label in first_labels.items() if label_counts[label] == 1}


def host_names(topology: Topology, node: str) -> tuple[str, ...]:
    """Return the names of a node: its name in the topology, and the short or fully qualified form of that name."""
    if "." not in node:
        return (node, f"{node}.{domain(topology)}")
    return (node, short_names(topology)[node]) if node in short_names(topology) else (node,)


def names_on_network(topology: Topology, node: str, network: str) -> list[str]:
    """Return the names of a node's address on a separate network, such as lb1-management."""
    label, _, suffix = node.partition(".")
    qualified = f"{label}-{network}.{suffix or domain(topology)}"
    return [qualified, f"{label}-{network}"] if not suffix or node in short_names(topology) else [qualified]


@cached_per_topology
def host_entries(topology: Topology) -> list[dict[str, Any]]:
    """Return every node address and virtual IP, each with its host names.

    A node's name resolves to its address on the cluster's network. Names such as lb1-management, lb1-service and
    lb1-storage resolve to the node's addresses on the separate networks.
    """
    suffix = domain(topology)
    nodes = [
        {"address": str(address), "names": sorted(host_names(topology, name), key=len, reverse=True)}
        for name, address in cluster_addresses(topology).items()
    ]
    separate = [
        {"address": str(address), "names": names_on_network(topology, name, network)}
        for network, _ in networks(topology)
        for name, address in separate_addresses(topology, network).items()
    ]
    ipv6 = [
        {"address": str(address), "names": names_on_network(topology, name, "ipv6")}
        for name, address in ipv6_addresses(topology).items()
    ]
    virtual = [
        {"address": str(vip.address), "names": [f"{name}-vip{number}.{suffix}", f"{name}-vip{number}"]}
        for name, balancer in topology.load_balancers.items()
        for number, vip in enumerate(balancer.virtual_ips, 1)
    ]
    return nodes + separate + ipv6 + virtual


@cached_per_topology
def names_by_address(topology: Topology) -> Mapping[str, list[str]]:
    """Map each address to its host names."""
    by_address: dict[str, list[str]] = {}
    for row in host_entries(topology):
        by_address.setdefault(row["address"], []).extend(row["names"])
    return by_address


def virtual_names(topology: Topology, balancer: LoadBalancer) -> tuple[list[str], list[str]]:
    """Return the names and the addresses of a load balancer's virtual IPs."""
    vips = [str(vip.address) for vip in balancer.virtual_ips]
    return [name for vip in vips for name in names_by_address(topology)[vip]], vips


def client_names(topology: Topology, balancer: LoadBalancer) -> tuple[list[str], list[str]]:
    """Return the names and the addresses at which clients reach a load balancer.

    These are its virtual IPs. Without virtual IPs, they are the addresses of its nodes, and there are no names.
    """
    if balancer.virtual_ips:
        return virtual_names(topology, balancer)
    address_of = address_texts(topology, "service")
    return [], [address_of[node] for node in balancer.nodes if node in address_of]


def group_name(topology: Topology, database: str) -> str:
    """Return the name of a database's replication group. The cluster's name is included to make it unique."""
    return f"{topology.name}-{database}"


def domain_id(topology: Topology, database: str) -> int:
    """Return the GTID domain of a database's replicated writes. It is the same on all nodes at both sites."""
    return zlib.crc32(group_name(topology, first_site(topology, database)).encode())
