"""Find and kill the connections that applications and replicas have to this node's server."""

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


def kill_sessions() -> None:
    """Kill all application sessions."""
    server, internal_accounts = service.connect(), (*engine().internal_accounts, read_settings().user)
    for row in server.rows("SHOW PROCESSLIST"):
        if row["User"] not in internal_accounts:
            kill_connection(server, row["Id"])


def kill_connection(server: Server, connection_id: int) -> None:
    """Kill a connection. Errors are ignored, because the connection may already be closed."""
    with suppress(pymysql.MySQLError):
        server.execute(f"{engine().kill} {connection_id}")


def unknown_replicas(server: Server, settings: Settings) -> Iterator[tuple[int, str]]:
    """Yield (connection id, address) of replicas that use the replication account but are not in the topology."""
    expected = {*settings.addresses.values(), *settings.followers}
    for row in server.rows("SHOW PROCESSLIST"):
        address = (row["Host"] or "").rsplit(":", 1)[0]
        if row["User"] == settings.user and row["Command"].startswith("Binlog Dump") and address not in expected:
            yield row["Id"], address


def disconnect_unknown_replicas() -> dict[str, Any]:
    """Disconnect replicas that are not in the topology.

    Such a replica is dangerous: it may be the only server that acknowledged a write, yet a failover would not
    consider that replica. Raises RefusedError if the replica reconnects, which proves that it is still running.
    The existing connection alone does not prove that, because a dead node's connection stays open for 15 minutes.
    """
    server, settings = service.connect(), read_settings()
    replicas = list(unknown_replicas(server, settings))
    for connection_id, _ in replicas:
        kill_connection(server, connection_id)
    deadline = time.monotonic() + RECONNECT_SECONDS
    while replicas and time.monotonic() < deadline:
        time.sleep(0.5)
        if reconnected := sorted({address for _, address in unknown_replicas(server, settings)}):
            raise RefusedError(
                f"{', '.join(reconnected)} replicates from this database, but is not one of its nodes. Next: stop "
                "that server (`systemctl disable --now`), or add it to `nodes` or `spares`"
            )
    return {"cut": sorted({address for _, address in replicas})}
