"""Declare the test clients that send requests to the frontends of a load balancer during drills."""

from collections.abc import Iterator
from dataclasses import replace

from cluster_cli.contract.drills import DrillClient, web_client
from cluster_cli.contract.frontends import is_tls_only, scheme
from cluster_cli.services.load_balancer.frontend_variables import rate_limit
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.frontends import Frontend
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.lvs import virtual_services
from cluster_cli.topology.model import Topology

INTERVAL, MAX_INTERVAL = 0.05, 0.25  # seconds between two requests; longer pauses would look like outages
RATE_LIMIT_SHARE = 0.8  # the fraction of a frontend's rate limit that its test clients may use


def clients(topology: Topology, name: str) -> Iterator[DrillClient]:
    """Yield a test client for each address of each frontend.

    Frontends that need a login are skipped, because their services have their own clients. A web client would
    even do harm there: it connects without logging in, and after such connections a database server blocks the
    load balancer's address. UDP frontends are skipped, because no request suits all their protocols.
    """
    balancer, address_of = topology.load_balancers[name], address_texts(topology, "service")
    addresses = [str(vip.address) for vip in balancer.virtual_ips] or [address_of[node] for node in balancer.nodes]
    for key, frontend in balancer.frontends.items():
        if is_tls_only(frontend) or frontend.mode == "udp":
            continue
        interval = allowed_interval(balancer, frontend)
        backend = balancer.backends.get(frontend.backend or "")  # the clients request only `/`
        servers = tuple(backend.node_ports) if backend and interval else ()
        for address in [str(frontend.address)] if frontend.address else addresses:
            settings = {"host": requested_host(frontend, address), "every": interval or INTERVAL}
            client = web_client(f"{name}/{key}", scheme(frontend), address, frontend.bind, **settings)
            yield replace(client, balancer=name, servers=servers, bypassed_on=real_servers(topology, address))


def real_servers(topology: Topology, address: str) -> tuple[str, ...]:
    """Return the nodes behind LVS that have a virtual IP on an interface of their own."""
    services = (it for it in virtual_services(topology) if str(it.vip.address) == address)
    return tuple(node for it in services if it.backend.forwarding != "nat" for node, _ in it.backend.node_ports)


def requested_host(frontend: Frontend, address: str) -> str:
    """Return the host name that clients request: the first name in the frontend's certificate, or its address."""
    return next((name for name in (frontend.tls.names if frontend.tls else ()) if "*" not in name), address)


def allowed_interval(balancer: LoadBalancer, frontend: Frontend) -> float | None:
    """Return how many seconds a client waits between requests, to stay below the frontend's rate limit.

    Return None if the rate limit allows too few requests to measure outages. In that case, the test client ignores
    the limit, and the load balancer rejects most of the client's requests before they reach a backend server.
    """
    if not (rate := rate_limit(frontend)):
        return INTERVAL
    sharing = max(1, len(balancer.virtual_ips))  # each virtual IP has one client, and all share the limit
    interval = sharing * rate["period_ms"] / SECOND / (rate["requests"] * RATE_LIMIT_SHARE)
    return max(INTERVAL, interval) if interval <= MAX_INTERVAL else None
