"""Declare the ports on which load balancers listen."""

from collections.abc import Iterator
from functools import partial

from cluster_cli.contract.declarations import Listener
from cluster_cli.contract.frontends import ServiceFrontend, port_field
from cluster_cli.services.load_balancer.lvs import director
from cluster_cli.topology.addresses import LOOPBACK, cluster_addresses, frontend_addresses, traffic_addresses
from cluster_cli.topology.data_sources import DATA_FIELD, data_sources
from cluster_cli.topology.frontends import Frontend
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.site_pairs import linked_balancers
from cluster_cli.topology.sources import (
    Sources,
    balancers_using,
    client_sources,
    node_sources,
    operator_sources,
    probe_sources,
    statistics_readers,
)

# The haproxy nodes exchange their stick tables over TLS, so that all nodes choose the same backend server.
# Each node passes those connections on to its plain port, which also serves its own reloads.
SHARED_TABLES_PORT, SHARED_TABLES_TLS_PORT = 10025, 10026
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
    page = partial(Listener, node=node, process=balancer.engine)
    for field, what, address, sources in (
        ("port", "the health pages", management_address, readers),
        ("port", "the health pages", LOOPBACK, ()),
        ("tls_port", "the stats page", management_address, statistics_readers(topology, balancer)),
    ):
        port, field_path = getattr(balancer.stats, field), (*path, "stats", field)
        yield page(field_path, port=port, description=f"{what} of {name}", sources=sources, address=address)
    for key, frontend in balancer.frontends.items():
        sources, widened_by = clients_of(topology, balancer, frontend)
        sources += node_sources(topology, balancers_using(topology, node, frontend.bind)) + probe_sources(topology)
        for bind_address in frontend_addresses(topology, balancer, node, frontend) or (None,):
            yield page(
                port_field(name, key, frontend),
                port=frontend.bind,
                description=f"frontend {key} of {name}",
                sources=sources,
                address=bind_address,
                widened_by=widened_by,
            )
    if balancer.engine == "haproxy":
        yield from table_listeners(topology, name, balancer, node)


def clients_of(topology: Topology, balancer: LoadBalancer, frontend: Frontend) -> tuple[Sources, str]:
    """Return the networks that may use a frontend, and the field that adds more."""
    if not isinstance(frontend, ServiceFrontend):
        return client_sources(topology), "firewall.clients"
    nodes = (*frontend.clients, *balancer.nodes, *(node for node, _ in frontend.servers.node_ports))
    own = node_sources(topology, nodes) + node_sources(topology, nodes, "service")
    if frontend.is_public:
        return client_sources(topology) + own, "firewall.clients"
    if frontend.networks:
        return frontend.networks + operator_sources(topology) + own, ""
    return data_sources(topology, frontend.through, nodes), DATA_FIELD


def table_listeners(topology: Topology, name: str, balancer: LoadBalancer, node: str) -> Iterator[Listener]:
    """Yield the ports over which haproxy passes on its stick tables. Only the one for other nodes has TLS."""
    path, address = ("load_balancers", name), cluster_addresses(topology).get(node)
    local = partial(Listener, path, node, process="haproxy", sources=(), accounts=("haproxy",))
    if any(backend.sticky == "source" for backend in balancer.backends.values()):
        yield local(PEERS_PORT, f"the stick tables of {name}", address=LOOPBACK)
    if any(backend.one_at_a_time for backend in balancer.backends.values()):
        yield local(SHARED_TABLES_PORT, f"the shared stick tables of {name}", address=address)
        peers = node_sources(topology, peer_nodes(topology, name))
        yield Listener(path, node, SHARED_TABLES_TLS_PORT, f"the balancers of {name}", "haproxy", peers, address)


def peer_nodes(topology: Topology, name: str) -> tuple[str, ...]:
    """Return the nodes that share the stick tables of a load balancer, including those at another site."""
    return tuple(
        node for linked in linked_balancers(topology, name) for node in topology.load_balancers[linked].nodes
    )
