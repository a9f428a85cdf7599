"""Checks of the frontends of load balancers. The checks send requests as clients do."""

import base64
import time
from collections.abc import Callable, Container, Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from ssl import SSLError
from typing import Any

import client
import pytest
import tls
from client import HttpResponse
from tls import Tls

from cluster_cli.security.secrets.store import Secrets

Report = Callable[[str, object], None]  # pytest's record_property
NO_SERVER = 503  # haproxy's status if all servers are down; another test reports that case
MIN_RATE_LIMIT = 100  # a frontend with a lower rate limit is skipped, because the tests could exceed its limit
QUEUE_SECONDS = (
    7.0  # seconds; more than the time a load balancer queues a connection (roles/haproxy: __haproxy_wait_seconds)
)


def hold_seconds(backend: dict[str, Any]) -> float:
    """Return how many seconds a connection must stay open to show that it has reached a server.

    The time is long for database backends, because the load balancer can queue their connections: a queued
    connection stays open without having reached a server. The test rarely waits that long, because the wait ends
    when data arrives, and a database server sends data at once.
    """
    return QUEUE_SECONDS if backend.get("one_at_a_time") else 0.5


@dataclass(frozen=True)
class Endpoint:
    """A frontend on a node, with the backend to which it forwards requests."""

    node: Any
    name: str
    backend: dict[str, Any]
    address: str
    port: int
    tls_settings: Tls | None
    proxied: bool = False

    @property
    def path(self) -> str:
        """Return a path that can be requested successfully if the backend works."""
        check = self.backend["check"]
        return str(check["path"]) if check["type"] == "http" else "/"

    @property
    def status(self) -> int:
        """Return the expected HTTP status for `path`."""
        check = self.backend["check"]
        return int(check["expect"]) if check["type"] == "http" else 200

    def get(self, **headers: str) -> HttpResponse:
        """Request `path`."""
        host = self.backend["check"]["host"]
        host_header = {"Host": host} if host else {}
        return client.get(
            self.node,
            self.address,
            self.port,
            self.path,
            self.tls_settings,
            proxied=self.proxied,
            **host_header,
            **headers,
        )


def endpoints(node: Any, engine: str, mode: str) -> Iterator[Endpoint]:
    """Yield the frontends of a load balancer that have the given mode and forward to a backend."""
    backends = {backend["name"]: backend for backend in node.vars[f"{engine}_backends"]}
    for frontend in node.vars[f"{engine}_frontends"]:
        if frontend["mode"] == mode and "backend" in frontend:
            address, port = address_and_port(node, frontend)
            tls_settings, proxied = tls.frontend_settings(node, frontend), frontend.get("accept_proxy", False)
            endpoint = Endpoint(
                node, frontend["name"], backends[frontend["backend"]], address, port, tls_settings, proxied
            )
            if is_testable(frontend, endpoint):
                yield endpoint


def is_testable(frontend: dict[str, Any], endpoint: Endpoint) -> bool:
    """Return whether these tests can use a frontend.

    A frontend is unusable if it is for gRPC or a cache, if it has a low rate limit, or if a route sends the test
    page to another backend.
    """
    routed_paths = [
        path["path"] for host in frontend.get("hosts", ()) if not host["names"] for path in host["paths"]
    ]
    is_rerouted = any(f"{endpoint.path}/".startswith(f"{path.rstrip('/')}/") for path in routed_paths)
    is_limited = frontend.get("limit", {}).get("requests", MIN_RATE_LIMIT) < MIN_RATE_LIMIT
    # a cache's frontend is covered by the tests of the role redis
    is_cache = "option tcp-check" in endpoint.backend.get("config", "")
    return not (is_rerouted or is_limited or is_cache or endpoint.backend.get("protocol") == "grpc")


def address_and_port(node: Any, frontend: dict[str, Any]) -> tuple[str, int]:
    """Return an address and the port of a frontend."""
    address, port = frontend["binds"][0].rsplit(":", 1)
    return node.address if address in ("*", "0.0.0.0") else address, int(port)


def active_servers(backend: dict[str, Any]) -> list[dict[str, Any]]:
    """Return the servers of a backend that get requests if all servers work."""
    weighted = [server for server in backend["servers"] if server.get("weight", 1) > 0]  # without drained servers
    return [server for server in weighted if not server.get("backup")] or weighted[:1]


def responding_servers(endpoint: Endpoint) -> set[str]:
    """Return the servers that respond. Enough requests are sent to reach every active server twice.

    If some servers have not responded by then, requests continue for a few seconds. The reason: a server that was
    down gets requests again only after two successful health checks.
    """
    expected = len(active_servers(endpoint.backend))
    remaining = 2 * sum(server.get("weight", 1) for server in active_servers(endpoint.backend))
    deadline = time.monotonic() + client.RESPONSE_TIMEOUT
    seen: set[str] = set()
    while len(seen) < expected and (remaining > 0 or time.monotonic() < deadline):
        remaining -= 1
        response = endpoint.get()
        assert response.status == endpoint.status, (
            f"{endpoint.address}:{endpoint.port}{endpoint.path} answers {response.status}"
        )
        seen.add(response.server)
        if "" in seen:
            break  # the responses do not name their servers
    return seen


def check_http_frontends(node: Any, engine: str, applications: Container[str], report: Report) -> None:
    """Check that every HTTP frontend answers, and that round-robin backends use all their servers.

    `applications` names the backends that serve the user's applications. A fault of such a backend is reported as
    a note, and does not fail the test.
    """
    for endpoint in endpoints(node, engine, "http"):
        if endpoint.backend["name"] in applications:
            if (status := endpoint.get().status) >= 500 and status != NO_SERVER:
                fault = client.application_fault(status)
                report("note", f"backend {endpoint.backend['name']}: the application {fault}")
            continue
        if endpoint.backend["balance"] != "roundrobin" or endpoint.backend["sticky"] == "source":
            assert endpoint.get().status == endpoint.status, endpoint.name
            continue
        seen = responding_servers(endpoint)
        missing = sorted({server["name"] for server in active_servers(endpoint.backend)} - seen)
        is_complete = seen == {""} or len(seen) == len(active_servers(endpoint.backend))
        assert is_complete, f"{endpoint.name}: no answer from {', '.join(missing)}"


def check_tcp_frontends(
    node: Any, engine: str, applications: Container[str], report: Report, shut: Container[str] = ()
) -> None:
    """Check that every TCP frontend reaches a server.

    Args:
        applications: The backends that serve the user's applications. Some applications close connections at
            once, so a closed connection is only reported as a note.
        shut: The backends of databases whose writes are blocked (fenced). Their frontends must not reach a server.
    """
    for endpoint in endpoints(node, engine, "tcp"):
        is_open = client.stays_open(
            node,
            endpoint.address,
            endpoint.port,
            endpoint.tls_settings,
            hold_seconds(endpoint.backend),
            proxied=endpoint.proxied,
        )
        if endpoint.backend["name"] in shut:
            assert not is_open, f"{endpoint.name} accepts connections although its database is fenced"
        elif endpoint.backend["name"] in applications:
            if not is_open:
                report(
                    "note", f"backend {endpoint.backend['name']}: the application closes connections or is missing"
                )
        else:
            assert is_open, f"{endpoint.name} closes connections at once: no server is up"


def check_sticky_sessions(node: Any, engine: str, applications: Container[str]) -> None:
    """Check that clients of sticky backends stay on one server. Skip the test if no backend is sticky."""
    sticky = [endpoint for endpoint in endpoints(node, engine, "http") if endpoint.backend["sticky"] != "none"]
    if not sticky:
        pytest.skip("no backend of this node is sticky")
    for endpoint in sticky:
        first = endpoint.get()
        if endpoint.backend["name"] in applications and first.status >= 500:
            continue
        cookie = first.headers.get("Set-Cookie", "").split(";")[0]
        if endpoint.backend["sticky"] == "cookie":
            assert cookie.startswith(f"{endpoint.backend['cookie']}="), f"{endpoint.name} sets no cookie"
        servers = {endpoint.get(Cookie=cookie).server for _ in range(4)}
        assert servers == {first.server}, f"{endpoint.name} sent one client to {servers | {first.server}}"


def check_redirects(node: Any, engine: str) -> None:
    """Check that plain HTTP is redirected to the same page over TLS. Skip the test if no frontend does that."""
    redirects = [row for row in node.vars[f"{engine}_frontends"] if "redirect_port" in row]
    if not redirects:
        pytest.skip("no frontend of this node redirects")
    for row in redirects:
        response = client.get(node, *address_and_port(node, row), "/a/page?x=1", Host="shop.example.com")
        port = "" if row["redirect_port"] == 443 else f":{row['redirect_port']}"
        assert response.status == 308, row["name"]
        assert response.headers["Location"] == f"https://shop.example.com{port}/a/page?x=1"


def statistics_statuses(node: Any, engine: str, path: str) -> tuple[int, int]:
    """Return the statistics page's HTTP status without the password, and with it. 0 means no response."""
    secrets = Secrets.open(Path(node.vars["cluster_secrets"]), node.vars["cluster_name"])
    credentials = base64.b64encode(f"stats:{secrets.get('stats_password')}".encode()).decode()
    stats = node.vars[f"{engine}_stats"]
    address = node.address if stats["address"] in ("*", "0.0.0.0") else stats["address"]
    settings = Tls(tls.root_certificate(node.vars["cluster_secrets"], node.vars["cluster_name"]))
    get = partial(client.get, node, address, stats["tls"]["port"], path, settings)
    try:
        return get().status, get(Authorization=f"Basic {credentials}").status
    except SSLError:
        raise
    except OSError:
        return 0, 0


def check_statistics_password(statuses: tuple[int, int]) -> None:
    """Check the HTTP statuses from `statistics_statuses`. Skip the test if this machine has no access."""
    if statuses in ((0, 0), (403, 403)):
        pytest.skip("this machine is not allowed to read the statistics")
    assert statuses == (401, 200)
