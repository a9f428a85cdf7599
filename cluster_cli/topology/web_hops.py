"""Find the connections from load balancers to web servers that are encrypted, because the clients' are."""

from collections.abc import Mapping

from cluster_cli.topology.backends import Backend
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import domain
from cluster_cli.topology.walks import backends

NodePort = tuple[str, int]


def certificate_name(topology: Topology) -> str:
    """Return the name that the certificates of all web servers have. nginx expects one name for a backend."""
    return f"web-servers.{domain(topology)}"


@cached_per_topology
def tls_ports(topology: Topology) -> Mapping[NodePort, int]:
    """Map the node and port of each web server to its port for TLS."""
    return {(node, web.port): web.encrypted_port for web in topology.web.values() for node in web.nodes}


def is_encrypted(topology: Topology, balancer: LoadBalancer, name: str, backend: Backend) -> bool:
    """Return whether a frontend with TLS leads to a backend that consists of the cluster's web servers."""
    is_behind_tls = any(
        frontend.tls and name in (frontend.backend, *(route.backend for route in frontend.routes))
        for frontend in balancer.frontends.values()
    )
    if not is_behind_tls or backend.tls or balancer.engine == "lvs":
        return False
    servers = backend.all_servers.values()
    return all((server.node, server.port or backend.port) in tls_ports(topology) for server in servers)


@cached_per_topology
def encrypting_balancers(topology: Topology) -> Mapping[NodePort, tuple[str, ...]]:
    """Map the node and plain port of each web server to the nodes that connect to it with TLS, if any do."""
    users: dict[NodePort, tuple[str, ...]] = {}
    for path, balancer, backend in backends(topology):
        for server in backend.node_ports if is_encrypted(topology, balancer, str(path[-1]), backend) else ():
            users[server] = (*users.get(server, ()), *balancer.nodes)
    return users
