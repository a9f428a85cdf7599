"""Make this node replicate from another node, and check the health of that replication."""

import os
import time
from contextlib import suppress

import pymysql

from cluster_node.base.errors import RefusedError
from cluster_node.base.mysql import Server
from cluster_node.base.replica_status import ReplicaStatus
from cluster_node.replication import paths, service, two_sites
from cluster_node.replication.engines import engine
from cluster_node.replication.settings import Settings, read_settings

CONNECT_SECONDS = 20


def follow(node: str) -> dict[str, str]:
    """Replicate from `node`, starting at this node's position. After connecting, return the position."""
    settings = read_settings()
    paths.refuse_if_held(settings.node)
    two_sites.step_down(service.connect())
    if not service.connect().value("SELECT @@read_only"):
        # Kill the server, and start it read-only. If the running server were switched to read-only, it would tell
        # waiting clients that their commits have succeeded, although no replica has acknowledged those commits.
        service.kill()
        service.start()
    server = service.connect()
    refuse_extra_transactions(server, settings, node)
    status = engine().replica_status(server)
    if status and status.by_gtid and (status.host, status.port) == (settings.address(node), settings.port):
        continue_from_source(server, settings)
    else:
        change_source(server, status, settings, node)
    wait_until_receiving(server)
    with suppress(FileNotFoundError):
        os.unlink(paths.incomplete_copy_file())
    return {"position": engine().position(server)}


def refuse_extra_transactions(server: Server, settings: Settings, node: str) -> None:
    """Raise RefusedError if this server has transactions that `node` lacks.

    The check is needed only for MySQL, because a MariaDB server itself refuses to replicate in that case.
    """
    if extra := extra_transactions(server, settings, node):
        raise RefusedError(
            f"this node has transactions that {node} lacks: {extra}. Next: cluster rejoin {settings.node}"
        )


def extra_transactions(server: Server, settings: Settings, node: str) -> str:
    """Return the transactions that `node` lacks. Retry for a while, in case that node's server is restarting."""
    deadline = time.monotonic() + CONNECT_SECONDS
    while True:
        try:
            return engine().extra_transactions(server, settings, node)
        except pymysql.MySQLError as error:
            if error.args[0] not in service.UNAVAILABLE_ERRORS or time.monotonic() > deadline:
                raise RefusedError(f"the transactions of {node} could not be read: {error.args[-1]}") from error
            time.sleep(0.5)


def continue_from_source(server: Server, settings: Settings) -> None:
    """Start replication from the source that the server already has, with the current password."""
    for statement in engine().stop_waiting_for_replicas:
        server.execute(statement)
    if engine().stored_password(server) != settings.passwords[0]:
        engine().change_password(server, settings.passwords[0])
    server.execute(engine().start)


def change_source(server: Server, old_status: ReplicaStatus | None, settings: Settings, node: str) -> None:
    """Start replication from another source."""
    for statement in (engine().close, *engine().stop_waiting_for_replicas):
        server.execute(statement)
    engine().change_source(server, old_status, settings, node)
    server.execute(engine().start)


def stop_receiving() -> dict[str, str]:
    """Stop receiving changes, but apply those already received. Return the received and current positions.

    The SQL thread must keep running. If both replication threads were stopped, MariaDB would delete the received
    changes when replication starts again (sql/slave.cc, start_slave_threads).
    """
    server = service.connect()
    if status := engine().replica_status(server):
        if status.sql == "No" and status.io != "No" and not paths.is_held():
            server.execute(engine().start_applying)
        server.execute(engine().stop_receiving)
        status = engine().replica_status(server)
    return {"received": status.received if status else "", "position": engine().position(server)}


def wait_until_receiving(server: Server) -> None:
    """Wait until the replica is connected to its source. On failure, raises RefusedError with the reason."""
    deadline = time.monotonic() + CONNECT_SECONDS
    while (status := engine().replica_status(server)) and status.io != "Yes":
        error = status.io_error
        if (status.io == "No" and error) or time.monotonic() > deadline:
            raise RefusedError(f"this node is not replicating: {error or 'its source does not answer'}")
        time.sleep(0.05)


def check_health() -> dict[str, str]:
    """Check a restarted replica. Raise RefusedError if it is not replicating or has unapplied changes.

    A delayed replica is allowed to have unapplied changes. A server without a source only has to respond.
    """
    server = service.connect()
    status = engine().replica_status(server)
    if status is None or paths.is_held():
        return {}
    if status.io != "Yes" or status.sql != "Yes":
        raise RefusedError(f"this node is not replicating: {status.error or 'replication has not started yet'}")
    if not status.delay and not engine().wait_until_applied(server, status.received, 5):
        raise RefusedError("this node has not applied all changes that it received")
    return {}
