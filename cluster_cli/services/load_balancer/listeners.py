"""Declare the ports on which load balancers listen."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import Listener
from cluster_cli.contract.frontends import ServiceFrontend, port_field
from cluster_cli.services.load_balancer.lvs import director
from cluster_cli.topology.addresses import LOOPBACK, cluster_addresses, frontend_addresses, traffic_addresses
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.site_pairs import linked_balancers
from cluster_cli.topology.sources import (
    application_sources,
    balancers_using,
    client_sources,
    node_sources,
    probe_sources,
    statistics_readers,
)

# The haproxy nodes exchange their stick tables on this port, so that all nodes choose the same backend server.
SHARED_TABLES_PORT = 10025
PEERS_PORT = 10024  # on a reload, the old haproxy process sends its stick tables to the new process on this port


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports of all load balancers."""
    for name, balancer in topology.load_balancers.items():
        of_engine = director.listeners if balancer.engine == "lvs" else balancer_listeners
        for node in balancer.nodes:
            yield from of_engine(topology, name, balancer, node)


def balancer_listeners(topology: Topology, name: str, balancer: LoadBalancer, node: str) -> Iterator[Listener]:
    """Yield a load balancer's ports on one node: for its statistics, its frontends and its stick tables."""
    path: FieldPath = ("load_balancers", name)
    management_address = traffic_addresses(topology, "management").get(node)
    # If the load balancer has virtual IPs, its nodes get access to each other's statistics port, even if
    # `stats.allow` does not list them. They query that port to learn which nodes can reach a healthy server.
    peers = node_sources(topology, balancer.nodes, "management") if balancer.virtual_ips else ()
    readers = tuple(dict.fromkeys((*statistics_readers(topology, balancer), *peers)))
    for address, sources in ((management_address, readers), (LOOPBACK, ())):
        field_path, description = (*path, "stats", "port"), f"the stats page of {name}"
        yield Listener(field_path, node, balancer.stats.port, description, balancer.engine, sources, address)
    for frontend_name, frontend in balancer.frontends.items():
        field_path, description = port_field(name, frontend_name, frontend), f"frontend {frontend_name} of {name}"
        peers = node_sources(topology, balancers_using(topology, node, frontend.bind))
        sources = client_sources(topology) + peers + probe_sources(topology)
        if isinstance(frontend, ServiceFrontend):
            sources += application_sources(topology, frontend.through)
            sources += node_sources(topology, frontend.clients) + node_sources(
                topology, frontend.clients, "service"
            )
        for bind_address in frontend_addresses(topology, balancer, node, frontend) or (None,):
            yield Listener(field_path, node, frontend.bind, description, balancer.engine, sources, bind_address)
    if balancer.engine == "haproxy" and any(backend.sticky == "source" for backend in balancer.backends.values()):
        yield Listener(path, node, PEERS_PORT, f"the stick tables of {name}", "haproxy", (), LOOPBACK)
    if any(backend.one_at_a_time for backend in balancer.backends.values()):
        table_peers, cluster_address = (
            node_sources(topology, peer_nodes(topology, name)),
            cluster_addresses(topology).get(node),
        )
        yield Listener(
            path, node, SHARED_TABLES_PORT, f"the balancers of {name}", "haproxy", table_peers, cluster_address
        )


def peer_nodes(topology: Topology, name: str) -> tuple[str, ...]:
    """Return the nodes that share the stick tables of a load balancer, including those at another site."""
    return tuple(
        node for linked in linked_balancers(topology, name) for node in topology.load_balancers[linked].nodes
    )
