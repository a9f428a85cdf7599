"""Compute a topology's Ansible hosts and all their variables."""

from dataclasses import replace

from cluster_cli.contract.connection import Access, connection_vars
from cluster_cli.contract.host import Host
from cluster_cli.contract.service import Cluster
from cluster_cli.contract.units import units
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.inventory import Inventory, Vars
from cluster_cli.render.stages import ROLES
from cluster_cli.topology.addresses import cluster_addresses, separate_addresses, traffic_addresses
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.model import Topology
from cluster_cli.topology.walks import networks


@cached_per_topology
def render(topology: Topology, access: Access) -> Inventory:
    """Return the inventory of a topology.

    An Ansible role must work even when it is applied to a single node. All values that depend on other nodes are
    therefore computed here, such as peers, VRRP priorities and backends.
    """
    address_of, cluster = traffic_addresses(topology, "management"), cluster_of(topology, access)
    inventory = Inventory(
        topology.name, tuple(build_host(cluster, name, str(address_of[name])) for name in address_of)
    )
    return with_status_pages(topology, inventory) if topology.monitoring else inventory


def with_status_pages(topology: Topology, inventory: Inventory) -> Inventory:
    """Return the inventory with the status page added to the variables of each monitoring node."""
    from cluster_cli.render.page import render_pages  # slow to import, and needed only with monitoring

    assert topology.monitoring
    page_by_node = render_pages(topology, topology.monitoring, inventory)
    hosts = (
        replace(host, vars={**host.vars, "prometheus_page": page_by_node[host.name]})
        if host.name in page_by_node
        else host
        for host in inventory.hosts
    )
    return replace(inventory, hosts=tuple(hosts))


def build_host(cluster: Cluster, name: str, address: str) -> Host:
    """Return a node's Ansible host, with the variables of all its roles."""
    roles = [role for service in cluster.services for role in service.on_node(cluster, name)]
    for service in reversed(cluster.services):
        roles += service.on_node_last(cluster, name, tuple(roles))
    names = {role.name for role in roles}
    merged: Vars = connection_vars(cluster.topology, cluster.access, name, address)
    for role in roles:
        merged |= role.variables
    return Host(
        name,
        address,
        groups=tuple(role for role in ROLES if role in names),
        vars=merged,
        addresses=addresses_of(cluster.topology, name),
        units=units(roles),
    )


def addresses_of(topology: Topology, name: str) -> dict[str, str]:
    """Return the addresses of a node by network, with the cluster's network first."""
    by_network = {"cluster": cluster_addresses(topology)}
    by_network |= {network: separate_addresses(topology, network) for network, _ in networks(topology)}
    ipv6 = {"ipv6": str(address)} if (address := topology.nodes[name].ipv6_address) else {}
    return {network: str(by_node[name]) for network, by_node in by_network.items() if name in by_node} | ipv6
