"""Compute who may connect to the ports of data: those of databases, caches, S3 and the APIs."""

from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.site_pairs import first_site
from cluster_cli.topology.sources import Sources, ipv6_sources, node_sources, operator_sources

DATA_FIELD = "firewall.data"


def using_nodes(topology: Topology, path: FieldPath) -> tuple[str, ...] | None:
    """Return the nodes that use the database or cache that `path` begins with; None if no application names it."""
    section, name = path[0], str(path[1])
    if section not in ("databases", "caches"):
        return None
    names = {name, first_site(topology, name)} if section == "databases" else {name}
    users = [row for row in topology.applications.values() if names & getattr(row, section).keys()]
    return tuple(node for row in users for node in row.nodes) if users else None


def own_users(topology: Topology, path: FieldPath) -> tuple[str, ...]:
    """Return the nodes of the cluster's own services that use the database that `path` begins with."""
    nodes: tuple[str, ...] = ()
    if topology.slurm and path[:2] == ("databases", topology.slurm.accounting.database):
        nodes += topology.slurm.controllers
    if topology.zabbix and topology.zabbix.server and path[:2] == ("databases", topology.zabbix.server.database):
        nodes += topology.zabbix.server.nodes
    return nodes


def named_clients(topology: Topology) -> Sources:
    """Return the networks in `firewall.clients`. A site for everybody does not open the data to everybody."""
    return tuple(network for network in topology.firewall.clients if network.prefixlen)


def data_sources(topology: Topology, path: FieldPath, nodes: tuple[str, ...] = ()) -> Sources:
    """Return who may reach the service at `path`: its users, these nodes, the operators, and the named networks.

    If no application names the service, and `firewall.clients` names no network, any node may be one of its users.
    """
    if (users := using_nodes(topology, path)) is None:
        users = () if named_clients(topology) else tuple(topology.nodes)
    names = (*users, *own_users(topology, path), *nodes)
    own = (
        *node_sources(topology, names),
        *node_sources(topology, names, "service"),
        *ipv6_sources(topology, names),
    )
    return tuple(
        dict.fromkeys((*(topology.firewall.data or named_clients(topology)), *operator_sources(topology), *own))
    )


def cache_sources(topology: Topology, name: str) -> Sources:
    """Return the nodes that may reach the servers of a cache. If no application names it, these are all nodes."""
    cache, users = topology.caches[name], using_nodes(topology, ("caches", name))
    balancers = (topology.load_balancers.get(balancer) for balancer in cache.balancers)
    proxies = (node for balancer in balancers if balancer for node in balancer.nodes)
    return node_sources(topology, (*(topology.nodes if users is None else users), *cache.members, *proxies))
