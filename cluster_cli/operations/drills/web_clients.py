"""The test clients that a drill runs against frontends, and against web servers that have no load balancer."""

from collections.abc import Iterator
from urllib.parse import urlsplit

from cluster_cli.operations.drills.clients import ClientSettings
from cluster_cli.render.picture import Endpoint, endpoints
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.certificates.cluster_certificates import tls_authority_of
from cluster_cli.topology.model import Topology

PORTS = {"http": 80, "https": 443}


def root_certificate(workspace: Workspace) -> str:
    """Return the root certificate of the cluster's authority; empty if no node has certificates."""
    if workspace.inventory.group("certificates"):
        return tls_authority_of(workspace).root_certificate()
    return ""


def web_clients(workspace: Workspace) -> Iterator[ClientSettings]:
    """Yield a test client for each frontend, and for each web server that has no load balancer.

    Frontends of databases and caches are skipped: they have their own test clients, which log in. A web client
    would connect without logging in, and the database server would then block the load balancer's address.
    """
    trusted = root_certificate(workspace)
    for endpoint in endpoints(workspace.topology, workspace.inventory):
        if endpoint.tls_only:  # it is a database or a cache
            continue
        url = urlsplit(endpoint.url)
        yield {
            "name": f"{endpoint.name} at {url.netloc}",
            "scheme": url.scheme,
            "address": url.hostname,
            "port": url.port or PORTS[url.scheme],
            "host": requested_host(workspace.topology, endpoint),
            "root_certificate": trusted,
        }


def requested_host(topology: Topology, endpoint: Endpoint) -> str:
    """Return the host that clients of a frontend ask for: the first name in its certificate, or its address."""
    balancer, _, key = endpoint.name.partition("/")
    load_balancer = topology.load_balancers.get(balancer)
    frontend = load_balancer.frontends.get(key) if load_balancer else None
    tls = frontend.tls if frontend else None
    names = [name for name in (tls.names if tls else ()) if "*" not in name]
    return names[0] if names else str(urlsplit(endpoint.url).hostname)
