"""List the addresses at each site of a lab. Labs have only IPv4, so IPv6 node addresses are left out."""

from collections.abc import Iterator

from cluster_cli.topology.addresses import cluster_addresses, separate_addresses
from cluster_cli.topology.model import Topology
from cluster_cli.topology.walks import networks, virtual_ips


def site_names(topology: Topology) -> list[str]:
    """Return the sites of the nodes, sorted."""
    return sorted({node.site for node in topology.nodes.values() if node.site})


def addresses_at(topology: Topology, site: str) -> list[str]:
    """Return all addresses of a site's nodes, and the virtual IPs that never leave this site."""
    by_network = [
        cluster_addresses(topology),
        *(separate_addresses(topology, name) for name, _ in networks(topology)),
    ]
    nodes = [name for name, node in topology.nodes.items() if node.site == site]
    node_addresses = [str(by_node[name]) for name in nodes for by_node in by_network if name in by_node]
    return node_addresses + [address for address, sites in virtual_ip_sites(topology) if sites == {site}]


def moving_virtual_ips(topology: Topology, site: str) -> list[str]:
    """Return the virtual IPs that can move between this site's nodes and nodes outside this site."""
    return [address for address, sites in virtual_ip_sites(topology) if sites > {site}]


def virtual_ip_sites(topology: Topology) -> Iterator[tuple[str, set[str | None]]]:
    """Yield each virtual IP with the sites of its load balancer's nodes. None stands for nodes without a site."""
    for _, balancer, vip in virtual_ips(topology):
        yield str(vip.address), {topology.nodes[name].site for name in topology.load_balancers[balancer].nodes}
