"""The default path of health checks."""

from cluster_cli.topology.backends import Backend
from cluster_cli.topology.model import Topology

DEFAULT_HEALTH_PATH = "/healthz"


def health_path(topology: Topology, backend: Backend) -> str:
    """Return the health page of a backend's web service; /healthz if the cluster does not manage the service."""
    return managed_health_path(topology, backend) or DEFAULT_HEALTH_PATH


def managed_health_path(topology: Topology, backend: Backend) -> str | None:
    """Return the health page of a backend's web service; None if the cluster does not manage the service."""
    pages = (
        web.health_path
        for web in topology.web.values()
        if {(node, web.port) for node in web.nodes} & set(backend.node_ports)
    )
    return next(pages, None)
