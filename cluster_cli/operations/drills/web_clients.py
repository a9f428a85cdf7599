"""Define the test clients that a drill runs against frontends, and against web servers without a load balancer."""

from collections.abc import Iterator
from urllib.parse import urlsplit

from cluster_cli.operations.drills.clients import ClientSettings
from cluster_cli.render.picture import Endpoint, endpoints
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.certificates.cluster_certificates import tls_authority_of
from cluster_cli.services.load_balancer.frontend_variables import rate_limit
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.frontends import Frontend
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology
from cluster_node.drill.web import REQUEST_INTERVAL

DEFAULT_PORTS = {"http": 80, "https": 443}
RATE_LIMIT_SHARE = 0.8  # the fraction of a frontend's rate limit that its test clients may use
MAX_INTERVAL = 0.25  # longer pauses between requests would look like outages


def root_certificate(workspace: Workspace) -> str:
    """Return the root certificate of the cluster's CA, or "" if no node has certificates."""
    if workspace.inventory.group("certificates"):
        return tls_authority_of(workspace).root_certificate()
    return ""


def web_clients(workspace: Workspace) -> Iterator[ClientSettings]:
    """Yield a test client for each frontend, and for each web server that has no load balancer.

    Database and cache frontends are skipped. They have their own test clients, which log in. A web client would
    even do harm there: it connects without logging in, and after such connections a database server blocks the
    load balancer's address.
    """
    root_ca = root_certificate(workspace)
    for endpoint in endpoints(workspace.topology, workspace.inventory):
        if endpoint.tls_only:  # the endpoint is a database or a cache
            continue
        url = urlsplit(endpoint.url)
        pair = frontend_of(workspace.topology, endpoint)
        yield {
            "name": f"{endpoint.name} at {url.netloc}",
            "scheme": url.scheme,
            "address": url.hostname,
            "port": url.port or DEFAULT_PORTS[url.scheme],
            "host": requested_host(workspace.topology, endpoint),
            "root_certificate": root_ca,
            "every": (pair and allowed_interval(*pair)) or REQUEST_INTERVAL,
        }


def frontend_of(topology: Topology, endpoint: Endpoint) -> tuple[LoadBalancer, Frontend] | None:
    """Return the load balancer and the frontend of an endpoint, or None if the endpoint is a web server."""
    name, _, key = endpoint.name.partition("/")
    balancer = topology.load_balancers.get(name)
    return (balancer, balancer.frontends[key]) if balancer and key in balancer.frontends else None


def requested_host(topology: Topology, endpoint: Endpoint) -> str:
    """Return the host name that clients request: the first name in the frontend's certificate, or its address."""
    pair = frontend_of(topology, endpoint)
    tls = pair[1].tls if pair else None
    names = [name for name in (tls.names if tls else ()) if "*" not in name]
    return names[0] if names else str(urlsplit(endpoint.url).hostname)


def allowed_interval(balancer: LoadBalancer, frontend: Frontend) -> float | None:
    """Return how many seconds a client waits between requests, to stay below the frontend's rate limit.

    Return None if the rate limit allows too few requests to measure outages. In that case, the test client ignores
    the limit, and the load balancer rejects most of the client's requests before they reach a backend server.
    """
    if not (rate := rate_limit(frontend)):
        return REQUEST_INTERVAL
    clients = max(1, len(balancer.virtual_ips))  # each virtual IP has one client, and all share the limit
    interval = clients * rate["period_ms"] / SECOND / (rate["requests"] * RATE_LIMIT_SHARE)
    return max(REQUEST_INTERVAL, interval) if interval <= MAX_INTERVAL else None
