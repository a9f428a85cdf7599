"""Start and stop writes to this node."""

import os
import threading
import time
from contextlib import suppress
from pathlib import Path

import pymysql

from cluster_node.base.errors import RefusedError
from cluster_node.base.mysql import Server
from cluster_node.base.site_primary import take_office
from cluster_node.replication import paths, service, two_sites
from cluster_node.replication.catch_up import catch_up
from cluster_node.replication.connections import end_sessions
from cluster_node.replication.engines import engine
from cluster_node.replication.settings import read_settings

GRACE_SECONDS = 1.0  # time that running statements get to finish when writes are stopped
CLOSE_SECONDS = 8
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
    # A primary in use often has the cluster's replication settings already, but never its certificate.
    has_certificate = server.value("SELECT @@ssl_cert") == f"{read_settings().certificate}/cert.pem"
    if not (has_certificate and engine().is_configured(server)):
        service.restart()
    open_unless_fenced(service.wait_until_answers())
    return {}


def close() -> dict[str, str]:
    """Stop writes of applications. Return the last position. Raises RefusedError if writes do not end in time."""
    server, closed = service.connect(), threading.Event()
    sessions = threading.Thread(target=end_sessions_until, args=(closed,), daemon=True)
    sessions.start()
    try:
        two_sites.step_down(server)
        server.execute(f"SET SESSION lock_wait_timeout = {CLOSE_SECONDS}")
        server.execute(engine().close)
    except pymysql.MySQLError as error:
        open_unless_fenced(server)  # MySQL has already changed one of its two variables
        raise RefusedError(f"its writes do not end within {CLOSE_SECONDS} s: {error.args[-1]}") from error
    finally:
        closed.set()
        sessions.join()
    end_sessions()
    return {"position": engine().position(server)}


def end_sessions_until(closed: threading.Event) -> None:
    """Keep ending client sessions until `closed` is set, so that a long statement cannot block the others."""
    while not closed.wait(GRACE_SECONDS):
        end_sessions()


def promote(after: str = "", seconds: str = "") -> dict[str, str]:
    """Take writes, once everything up to the position `after` is applied. Return the position.

    `seconds` is the time limit for applying those changes. If it is empty, there is no limit.
    """
    server = service.connect()
    before = engine().replica_status(server)
    if after:
        catch_up(server, after, time.monotonic() + float(seconds) if seconds else None)
    if source := engine().replica_status(server):
        if before and source.host != before.host:  # this step keeps running if its command is interrupted
            raise RefusedError(f"another command made it follow {source.host} in the meantime")
        server = stop_replicating()
    for statement in engine().wait_for_replicas:
        server.execute(statement)
    open_unless_fenced(server)
    return {"position": engine().position(server)}


def reopen() -> dict[str, str]:
    """Take writes again, after a switchover that failed."""
    if engine().replica_status(service.connect()):
        raise RefusedError("it replicates from another node")
    return promote()


def open_unless_fenced(server: Server) -> None:
    """Allow writes, unless the database is fenced. With two sites, leave the decision to cluster-sites.service."""
    if os.path.exists(engine().fence):
        return
    take_office()
    if two_sites.service_decides(server):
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
        if error.args[0] not in service.UNAVAILABLE:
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
