"""Metrics of the node's database server, from the state that its health check (role doorbell) reports."""

import socket
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from cluster_node.mysql.group import ONLINE, has_majority
from cluster_node.node_exporter.metrics import Row

SECONDS = 5


def rows(databases: Sequence[Mapping[str, Any]]) -> Iterator[Row]:
    """Yield the state of each database on this node."""
    for each in databases:
        labels = {"database": each["name"]}
        write, _ = ask(each, "/write")
        read, state = ask(each, "/read")
        yield "database_writable", labels, int(write == 200)
        yield "database_readable", labels, int(read == 200)
        for name, value in values(state):
            yield name, labels, value


def ask(database: Mapping[str, Any], path: str) -> tuple[int, dict[str, str]]:
    """Return the HTTP status and the reported state, or (0, {}) if there is no answer.

    The request uses a raw socket, because importing http.client takes as long as all checks together.
    """
    try:
        with socket.socket() as connection:
            connection.settimeout(SECONDS)
            connection.connect((database["address"], database["port"]))
            connection.sendall(f"GET {path} HTTP/1.0\r\n\r\n".encode())
            with connection.makefile("rb") as file:
                head, _, body = file.read().decode(errors="replace").partition("\r\n\r\n")
    except OSError:
        return 0, {}
    status = next((int(word) for word in head.split()[1:2] if word.isdigit()), 0)
    lines = (line.partition(" ") for line in body.splitlines())
    return status, {name: value for name, _, value in lines}


def values(state: Mapping[str, str]) -> Iterator[tuple[str, object]]:
    """Yield the metrics of a reported state."""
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
