"""Collect metrics of the servers behind a load balancer."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from cluster_node.base import haproxy
from cluster_node.base.metrics import Sample

CHECK_TIMEOUT, THREADS = 2, 8


def reachability_rows(servers: Sequence[Mapping[str, Any]]) -> Iterator[Sample]:
    """Yield whether each server is reachable. This is for nginx, which does no health checks itself."""
    import concurrent.futures  # imported only when needed, because the import is slow

    with concurrent.futures.ThreadPoolExecutor(THREADS) as pool:
        for server, up in zip(servers, pool.map(is_up, servers), strict=True):
            yield "backend_server_up", {"proxy": server["backend"], "server": server["name"]}, int(up)


def is_up(server: Mapping[str, Any]) -> bool:
    """Return whether a server passes its health check."""
    import http.client

    connection = http.client.HTTPConnection(server["address"], server["port"], timeout=CHECK_TIMEOUT)
    try:
        if server["check"] != "http":
            connection.connect()
            return True
        connection.request("GET", server["path"], headers={"Host": server["host"]} if server["host"] else {})
        return bool(connection.getresponse().status == server["expect"])
    except (OSError, http.client.HTTPException):
        return False
    finally:
        connection.close()


def active_server_rows(backends: Sequence[Mapping[str, Any]]) -> Iterator[Sample]:
    """Yield the active server of each backend that uses only one server at a time.

    The active server is the only entry of the backend's stick table (HAProxy's management guide, 9.3, "show
    table").
    """
    for backend in backends:
        try:
            entry = haproxy.send_command(f"show table {backend['name']}").partition(" server_id=")[2]
        except OSError:
            return
        number = entry.split(" ", 1)[0]
        if number.isdigit() and 0 < int(number) <= len(backend["servers"]):
            server = backend["servers"][int(number) - 1]
            yield "backend_chosen_server", {"proxy": backend["name"], "server": server}, 1
