"""Backends of applications, which users install and the cluster does not manage."""

from cluster_cli.render.cluster import cluster_of
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.model import Topology
from cluster_cli.topology.sources import host_and_port, names_of
from cluster_cli.topology.walks import backends


def application_backends(topology: Topology) -> frozenset[str]:
    """Return the names of the backends whose health check is answered by an application."""
    managed = {
        (each.node, each.port) for each in cluster_of(topology).managed_listeners() if each.protocol == "tcp"
    }
    return frozenset(
        str(path[-1])
        for path, _, backend in backends(topology)
        if not managed.issuperset(backend.node_ports)
        or any(not each.node for each in backend.servers.values())
        or checks_upstream(topology, backend)
    )


def is_managed(topology: Topology, url: str) -> bool:
    """Return whether a service of the cluster answers at the URL of an `upstream`."""
    host, port = host_and_port(url)
    return any(
        each.port == port and host in names_of(topology, each.node)
        for each in cluster_of(topology).managed_listeners()
    )


def checks_upstream(topology: Topology, backend: Backend) -> bool:
    """Return whether the health check requests a page that a web server gets from its upstream."""
    return any(
        web.upstream and backend.check.path not in (None, web.health_path)
        for web in topology.web.values()
        if {(node, web.port) for node in web.nodes} & set(backend.node_ports)
    )
