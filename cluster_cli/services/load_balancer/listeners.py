"""Ports of load balancers."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import Listener
from cluster_cli.contract.frontends import port_field
from cluster_cli.topology.addresses import LOOPBACK, cluster_addresses, frontend_addresses, traffic_addresses
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.site_pairs import linked_balancers
from cluster_cli.topology.sources import balancers_using, clients, nodes, probe_sources, statistics_readers

AGREE_PORT = 10025  # for the stick tables with which haproxy nodes agree on the server of a backend
PEERS_PORT = 10024  # for the stick tables that a haproxy process hands to the new process at a reload


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports of all load balancers."""
    for name, balancer in topology.load_balancers.items():
        for node in balancer.nodes:
            yield from balancer_listeners(topology, name, balancer, node)


def balancer_listeners(topology: Topology, name: str, balancer: LoadBalancer, node: str) -> Iterator[Listener]:
    """Yield the ports of a load balancer's frontends, for clients, and of its statistics, for operators."""
    path: FieldPath = ("load_balancers", name)
    here = traffic_addresses(topology, "management").get(node)
    # Nodes with virtual IPs ask each other on the statistics port whether they have a working server. So they need
    # access even if `stats.allow` does not list them.
    asking = nodes(topology, balancer.nodes, "management") if balancer.virtual_ips else ()
    readers = tuple(dict.fromkeys((*statistics_readers(topology, balancer), *asking)))
    for address, sources in ((here, readers), (LOOPBACK, ())):
        at, who = (*path, "stats", "port"), f"the stats page of {name}"
        yield Listener(at, node, balancer.stats.port, who, balancer.engine, sources, address)
    for front_name, front in balancer.frontends.items():
        at, who = port_field(name, front_name, front), f"frontend {front_name} of {name}"
        asking = nodes(topology, balancers_using(topology, node, front.bind))
        sources = clients(topology) + asking + probe_sources(topology)
        for place in frontend_addresses(topology, balancer, node, front) or (None,):
            yield Listener(at, node, front.bind, who, balancer.engine, sources, place)
    if balancer.engine == "haproxy" and any(each.sticky == "source" for each in balancer.backends.values()):
        yield Listener(path, node, PEERS_PORT, f"the stick tables of {name}", "haproxy", (), LOOPBACK)
    if any(each.one_at_a_time for each in balancer.backends.values()):
        others, at_home = nodes(topology, agreeing_nodes(topology, name)), cluster_addresses(topology).get(node)
        yield Listener(path, node, AGREE_PORT, f"the balancers of {name}", "haproxy", others, at_home)


def agreeing_nodes(topology: Topology, name: str) -> tuple[str, ...]:
    """Return the nodes that share the stick tables of a load balancer, including those at another site."""
    return tuple(node for each in linked_balancers(topology, name) for node in topology.load_balancers[each].nodes)
