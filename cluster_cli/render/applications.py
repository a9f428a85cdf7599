"""Find the backends that depend on an application.

An application is software that the user installs and that `cluster` does not manage.
"""

from cluster_cli.render.cluster import cluster_of
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.model import Topology
from cluster_cli.topology.sources import host_and_port, names_of
from cluster_cli.topology.walks import backends


def application_backends(topology: Topology) -> frozenset[str]:
    """Return the names of the backends whose health check is answered by an application."""
    managed = {
        (item.node, item.port) for item in cluster_of(topology).managed_listeners() if item.protocol == "tcp"
    }
    return frozenset(
        str(path[-1])
        for path, _, backend in backends(topology)
        if not managed.issuperset(backend.node_ports)
        or any(not item.node for item in backend.servers.values())
        or checks_upstream(topology, backend)
    )


def is_managed(topology: Topology, url: str) -> bool:
    """Return whether the URL of an `upstream` points to a service that `cluster` manages."""
    host, port = host_and_port(url)
    return any(
        listener.port == port and host in names_of(topology, listener.node)
        for listener in cluster_of(topology).managed_listeners()
    )


def checks_upstream(topology: Topology, backend: Backend) -> bool:
    """Return whether the health check requests a page that a web server gets from the user's application."""
    return any(
        (web.upstream or web.root or web.php) and backend.check.path not in (None, web.health_path)
        for web in topology.web.values()
        if {(node, web.port) for node in web.nodes} & set(backend.node_ports)
    )
