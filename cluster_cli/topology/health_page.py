"""Find the URL path that a backend's health checks request by default."""

from cluster_cli.topology.backends import Backend
from cluster_cli.topology.model import Topology

DEFAULT_HEALTH_PATH = "/healthz"


def health_path(topology: Topology, backend: Backend) -> str:
    """Return the `health_path` of a backend's web servers, or /healthz if they are not in the section `web`."""
    return managed_health_path(topology, backend) or DEFAULT_HEALTH_PATH


def managed_health_path(topology: Topology, backend: Backend) -> str | None:
    """Return the `health_path` of a backend's web servers, or None if they are not in the section `web`."""
    paths = (
        web.health_path
        for web in topology.web.values()
        if {(node, web.port) for node in web.nodes} & set(backend.node_ports)
    )
    return next(paths, None)
