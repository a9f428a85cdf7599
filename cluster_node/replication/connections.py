"""Connections to this node's server: of applications, and of servers that replicate from it."""

import time
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

import pymysql

from cluster_node.base.errors import RefusedError
from cluster_node.base.mysql import Server
from cluster_node.replication import service
from cluster_node.replication.engines import engine
from cluster_node.replication.settings import Settings, read_settings

RECONNECT_SECONDS = 5  # time that a replica needs to reconnect after it lost its connection


def end_sessions() -> None:
    """End the sessions of applications."""
    server, internal = service.connect(), (*engine().internal_accounts, read_settings().user)
    for row in server.rows("SHOW PROCESSLIST"):
        if row["User"] not in internal:
            end_connection(server, row["Id"])


def end_connection(server: Server, connection: int) -> None:
    """End a connection. It may have ended already."""
    with suppress(pymysql.MySQLError):
        server.execute(f"{engine().kill} {connection}")


def unknown_replicas(server: Server, settings: Settings) -> Iterator[tuple[int, str]]:
    """Yield (connection, address) of servers that use the account for replication but are not in the topology."""
    expected = {*settings.addresses.values(), *settings.followers}
    for row in server.rows("SHOW PROCESSLIST"):
        address = (row["Host"] or "").rsplit(":", 1)[0]
        if row["User"] == settings.user and row["Command"].startswith("Binlog Dump") and address not in expected:
            yield row["Id"], address


def disconnect_unknown_replicas() -> dict[str, Any]:
    """Disconnect replicas that are not in the topology.

    Raises RefusedError if one reconnects, which shows that it is still running. Such a replica is dangerous: it
    may be the only server that acknowledged a write, yet a failover would not consider it. An open connection
    alone shows nothing, because the connection of a dead node stays open for a quarter of an hour.
    """
    server, settings = service.connect(), read_settings()
    replicas = list(unknown_replicas(server, settings))
    for connection, _ in replicas:
        end_connection(server, connection)
    deadline = time.monotonic() + RECONNECT_SECONDS
    while replicas and time.monotonic() < deadline:
        time.sleep(0.5)
        if reconnected := sorted({address for _, address in unknown_replicas(server, settings)}):
            raise RefusedError(
                f"{', '.join(reconnected)} replicates from this database, but is not one of its nodes. Next: stop "
                "the server there (systemctl disable --now), or add it to `nodes` or `spares`"
            )
    return {"cut": sorted({address for _, address in replicas})}
