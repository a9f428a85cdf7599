"""Describe the defaults of the cluster's load balancers that differ from those of haproxy and nginx.

No line of the old configuration stands for these differences, so they have no review notes.
"""

from collections.abc import Iterator, Mapping
from typing import Any

COMMON = (
    "only errors are logged",
    "a node accepts `max_connections` clients, 4000 unless the topology sets it",
    "timeouts that were not set are 500ms to connect, 10s for a request's headers and between requests, 30s for a "
    "silent client, 60s for a response, and 1h for an idle stream",
)
BY_ENGINE = {
    "haproxy": (
        "a request waits 10s in a queue unless `timeout queue` is set, and a timeout of 0 becomes one day",
        "a failed connection is retried on another server, and so is a GET, HEAD or OPTIONS without a response",
        "a failing server is checked more often, and in mode tcp its connections are closed when it is down",
    ),
    "nginx": (
        "servers get HTTP/1.1 on connections that stay open, and WebSocket upgrades are passed on",
        "a safe request is also retried after status 502, but after a timeout only if `server_timeout` is set",
        "a server is skipped for 5s after two failures, unless it has `max_fails` and `fail_timeout`",
        "the header `Server` has no version",
    ),
}
TLS = "clients need TLS 1.2 or later with forward secrecy, get no session tickets, and are offered HTTP/2"


def changed_defaults(document: Mapping[str, Any]) -> Iterator[tuple[str, tuple[str, ...]]]:
    """Yield the name of each load balancer of a new topology, and the defaults that change for it."""
    for name, balancer in document.get("load_balancers", {}).items():
        has_tls = any("tls" in frontend for frontend in balancer["frontends"].values())
        yield name, (*COMMON, *BY_ENGINE[balancer.get("engine", "haproxy")], *([TLS] if has_tls else []))
