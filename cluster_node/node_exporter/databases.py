"""Collect metrics of the node's database server from its health check, which the role `doorbell` installs."""

import socket
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from cluster_node.base.metrics import Sample
from cluster_node.mysql.group import ONLINE, has_majority

TIMEOUT = 5


def rows(databases: Sequence[Mapping[str, Any]]) -> Iterator[Sample]:
    """Yield the metrics of each database on this node."""
    for database in databases:
        labels = {"database": database["name"]}
        write_status, _ = query_health_check(database, "/write")
        read_status, state = query_health_check(database, "/read")
        yield "database_writable", labels, int(write_status == 200)
        yield "database_readable", labels, int(read_status == 200)
        for name, value in metrics_from_state(state):
            yield name, labels, value


def query_health_check(database: Mapping[str, Any], path: str) -> tuple[int, dict[str, str]]:
    """Query the health check. Return the HTTP status and the reported state, or (0, {}) if there is no response.

    The request uses a plain socket, because importing http.client would take as long as collecting all metrics.
    """
    try:
        with socket.socket() as connection:
            connection.settimeout(TIMEOUT)
            connection.connect((database["address"], database["port"]))
            connection.sendall(f"GET {path} HTTP/1.0\r\n\r\n".encode())
            with connection.makefile("rb") as file:
                head, _, body = file.read().decode(errors="replace").partition("\r\n\r\n")
    except OSError:
        return 0, {}
    status = next((int(word) for word in head.split()[1:2] if word.isdigit()), 0)
    lines = (line.partition(" ") for line in body.splitlines())
    return status, {name: value for name, _, value in lines}


def metrics_from_state(state: Mapping[str, str]) -> Iterator[tuple[str, object]]:
    """Yield the name and the value of each metric that can be derived from a reported state."""
    if "wsrep_cluster_status" in state:
        yield "database_quorum", int(state["wsrep_cluster_status"] == "Primary")
    if "wsrep_cluster_size" in state:
        yield "database_members", state["wsrep_cluster_size"]
    if "unreachable" in state:
        size, unreachable = int(state["members"]), int(state["unreachable"])
        yield "database_quorum", int(has_majority(size, unreachable) and state["member_state"] == ONLINE)
        yield "database_members", size - unreachable
    if state.get("io"):
        yield "database_replication_running", int(state["io"] == state["sql"] == "Yes")
        if state["lag"].isdigit():
            yield "database_lag_seconds", state["lag"]
    elif "io" in state and state.get("waits") == "1":
        clients = (value for name, value in state.items() if name.endswith("_clients"))
        yield "database_acknowledging_replicas", next(clients, "0")
