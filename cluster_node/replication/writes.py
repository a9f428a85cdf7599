"""Make this node's server writable or read-only."""

import os
import threading
import time
from contextlib import suppress
from pathlib import Path

import pymysql

from cluster_node.base.errors import RefusedError
from cluster_node.base.mysql import Server
from cluster_node.base.site_primary import cancel_resignation
from cluster_node.replication import paths, service, two_sites
from cluster_node.replication.catch_up import catch_up
from cluster_node.replication.connections import kill_sessions
from cluster_node.replication.engines import engine
from cluster_node.replication.settings import read_settings

GRACE_SECONDS = 1.0  # time that running statements get to finish when writes are stopped
READ_ONLY_SECONDS = 8
STOP_SECONDS = 5  # time that a replica gets to stop replicating cleanly


def create() -> None:
    """Create an empty database. Call this only if no node of the database has data."""
    if paths.is_empty():
        engine().initialize()
    service.start()
    engine().clear_history(service.connect())


def adopt() -> dict[str, str]:
    """Accept writes with the data that the server had before `cluster` managed it.

    Commits do not wait for a replica's acknowledgement yet.
    """
    server = service.connect()
    # Restart the server unless it has loaded the cluster's configuration. The replication settings alone do not
    # show that, because an existing primary often has the same settings. So check the certificate too.
    has_certificate = server.value("SELECT @@ssl_cert") == f"{read_settings().certificate}/cert.pem"
    if not (has_certificate and engine().is_configured(server)):
        service.restart()
    allow_writes_unless_fenced(service.wait_for_connection())
    return {}


def stop_writes() -> dict[str, str]:
    """Stop accepting writes, and return the final position.

    Raises RefusedError if the running writes do not finish in time.
    """
    server, finished = service.connect(), threading.Event()
    killer = threading.Thread(target=kill_sessions_until, args=(finished,), daemon=True)
    killer.start()
    try:
        two_sites.step_down(server)
        server.execute(f"SET SESSION lock_wait_timeout = {READ_ONLY_SECONDS}")
        server.execute(engine().close)
    except pymysql.MySQLError as error:
        # Undo the partial change: although the statement failed, MySQL has set one of its two read-only variables.
        allow_writes_unless_fenced(server)
        raise RefusedError(
            f"the server did not become read-only within {READ_ONLY_SECONDS} s: {error.args[-1]}"
        ) from error
    finally:
        finished.set()
        killer.join()
    kill_sessions()
    return {"position": engine().position(server)}


def kill_sessions_until(finished: threading.Event) -> None:
    """Kill application sessions repeatedly until `finished` is set, so that they cannot delay read-only mode."""
    while not finished.wait(GRACE_SECONDS):
        kill_sessions()


def promote(after: str = "", seconds: str = "") -> dict[str, str]:
    """Apply all changes up to the position `after`, then accept writes as the primary. Return the position.

    `seconds` is the time limit for applying those changes. If it is empty, there is no limit.
    """
    server = service.connect()
    old_status = engine().replica_status(server)
    if after:
        catch_up(server, after, time.monotonic() + float(seconds) if seconds else None)
    if status := engine().replica_status(server):
        # If the `cluster` command that started this step was interrupted, the step keeps running on the node. A
        # later command might have given the node another source meanwhile.
        if old_status and status.host != old_status.host:
            raise RefusedError(f"another command has meanwhile made this node a replica of {status.host}")
        server = stop_replicating()
    for statement in engine().wait_for_replicas:
        server.execute(statement)
    allow_writes_unless_fenced(server)
    return {"position": engine().position(server)}


def resume_writes() -> dict[str, str]:
    """Accept writes again after a failed switchover."""
    if engine().replica_status(service.connect()):
        raise RefusedError("this node replicates from another node")
    return promote()


def allow_writes_unless_fenced(server: Server) -> None:
    """Allow writes, unless `cluster db fence` forbids them. With two sites, cluster-sites.service decides."""
    if os.path.exists(engine().fence):
        return
    cancel_resignation()
    if two_sites.is_controlled_by_service(server):
        two_sites.step_up(server)
    else:
        server.execute(engine().open)


def stop_replicating() -> Server:
    """Remove the source of a replica. Return a new connection.

    A MySQL replica that stopped receiving in the middle of a large transaction waits a minute for the rest
    ("deferring to exit until the group completion"). To avoid that wait, its server is killed, and restarted with
    replication turned off.
    """
    try:
        service.connect(STOP_SECONDS).execute(engine().stop)
    except pymysql.OperationalError as error:
        if error.args[0] not in service.UNAVAILABLE_ERRORS:
            raise
        Path(paths.NO_REPLICATION).touch()
        service.kill()
        service.start()
    server = service.connect()
    server.execute(engine().stop)
    server.execute(engine().forget_source)
    with suppress(FileNotFoundError):
        os.remove(paths.NO_REPLICATION)
    return server
