"""Replicate from another node."""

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
    """Replicate from a node, from the current position on. Return the position once replication works."""
    settings = read_settings()
    paths.refuse_if_held(settings.node)
    two_sites.step_down(service.connect())
    if not service.connect().value("SELECT @@read_only"):
        # Kill the server. Making it read-only instead would acknowledge commits that still wait for a replica.
        service.kill()
        service.start()
    server = service.connect()
    refuse_extra_transactions(server, settings, node)
    source = engine().replica_status(server)
    if source and source.by_gtid and (source.host, source.port) == (settings.address(node), settings.port):
        continue_from_source(server, settings)
    else:
        change_source(server, source, settings, node)
    wait_until_receiving(server)
    with suppress(FileNotFoundError):
        os.unlink(paths.incomplete_copy_file())
    return {"position": engine().position(server)}


def refuse_extra_transactions(server: Server, settings: Settings, node: str) -> None:
    """Raise RefusedError if this server has transactions that `node` lacks, and the engine would not notice."""
    if extra := extra_transactions(server, settings, node):
        raise RefusedError(f"it has transactions that {node} lacks: {extra}. Next: cluster rejoin {settings.node}")


def extra_transactions(server: Server, settings: Settings, node: str) -> str:
    """Return the transactions that `node` lacks. Retry for a while, in case the server there is restarting."""
    deadline = time.monotonic() + CONNECT_SECONDS
    while True:
        try:
            return engine().extra_transactions(server, settings, node)
        except pymysql.MySQLError as error:
            if error.args[0] not in service.UNAVAILABLE or time.monotonic() > deadline:
                raise RefusedError(f"{node} does not report its transactions: {error.args[-1]}") from error
            time.sleep(0.5)


def continue_from_source(server: Server, settings: Settings) -> None:
    """Start replication from the same source, with the current password."""
    for statement in engine().stop_waiting_for_replicas:
        server.execute(statement)
    if engine().stored_password(server) != settings.passwords[0]:
        engine().change_password(server, settings.passwords[0])
    server.execute(engine().start)


def change_source(server: Server, before: ReplicaStatus | None, settings: Settings, node: str) -> None:
    """Start replication from another source."""
    for statement in (engine().close, *engine().stop_waiting_for_replicas):
        server.execute(statement)
    engine().change_source(server, before, settings, node)
    server.execute(engine().start)


def stop_receiving() -> dict[str, str]:
    """Stop receiving changes, and continue to apply them. Return the position up to which changes were received.

    MariaDB deletes received changes when a replica starts after both threads were stopped (sql/slave.cc,
    start_slave_threads). So the thread that applies them keeps running.
    """
    server = service.connect()
    if source := engine().replica_status(server):
        if source.sql == "No" and source.io != "No" and not paths.is_held():
            server.execute(engine().start_applying)
        server.execute(engine().stop_receiving)
        source = engine().replica_status(server)
    return {"received": source.received if source else "", "position": engine().position(server)}


def wait_until_receiving(server: Server) -> None:
    """Wait until a replica receives changes. Raises RefusedError with the server's error."""
    deadline = time.monotonic() + CONNECT_SECONDS
    while (source := engine().replica_status(server)) and source.io != "Yes":
        error = source.io_error
        if (source.io == "No" and error) or time.monotonic() > deadline:
            raise RefusedError(f"it does not replicate: {error or 'its source does not answer'}")
        time.sleep(0.05)


def check_health() -> dict[str, str]:
    """Raise RefusedError if a replica does not work after a restart, or has not applied what it received.

    A delayed replica need not have applied its changes yet. A server without a source only has to answer.
    """
    server = service.connect()
    source = engine().replica_status(server)
    if source is None or paths.is_held():
        return {}
    if source.io != "Yes" or source.sql != "Yes":
        raise RefusedError(f"it does not replicate: {source.error or 'not yet'}")
    if not source.delay and not engine().wait_until_applied(server, source.received, 5):
        raise RefusedError("it has not applied all changes that it received")
    return {}
