"""Resume replication of MariaDB without losing received changes.

A replica that uses GTIDs deletes its relay log when both replication threads start (sql/slave.cc,
start_slave_threads), and requests those changes again. If the source is lost by then, the changes are lost too,
although the source acknowledged them to clients because this node had received them. A replica therefore applies
its relay log first.

A delayed replica must not apply its relay log yet. It keeps a copy of the log until it has received the same
changes again. If the source does not send them, the replica applies that copy immediately.
"""

import shutil
import time

import pymysql

from cluster_node.base.errors import RefusedError
from cluster_node.base.mysql import Server
from cluster_node.base.replica_status import ReplicaStatus
from cluster_node.mariadb import gtid
from cluster_node.mariadb.replica import replica_status
from cluster_node.mysql.remote import RemoteServer
from cluster_node.replication.mariadb import relay_log
from cluster_node.replication.settings import read_settings

SOURCE_SECONDS = 20  # how long to wait for the source to answer
STUCK_SECONDS = 30  # the source is considered lost after this time without new changes


def resume(server: Server, source: ReplicaStatus) -> str:
    """Start replication. Return any errors that occurred while applying the relay log."""
    if source.delay and received_again(server, source):
        return ""
    return apply_and_start(server)


def apply_and_start(server: Server) -> str:
    """Apply everything received before, then start replication. Return the errors."""
    old = relay_log.saved_files()
    errors = relay_log.apply(server.value("SELECT @@gtid_slave_pos"), old)
    start = server.value("SELECT @@gtid_binlog_pos" if old else "SELECT @@gtid_slave_pos")
    errors += relay_log.apply(start, relay_log.files())
    if server.value("SELECT @@gtid_binlog_pos") != server.value("SELECT @@gtid_slave_pos"):
        server.execute("SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos")
    server.execute("START SLAVE")
    shutil.rmtree(relay_log.saved_folder(), ignore_errors=True)
    return errors


def received_again(server: Server, source: ReplicaStatus) -> bool:
    """Start replication, and return whether the replica received everything that its source has."""
    goal = source_position(source)
    if goal is None:
        return False
    relay_log.save()
    server.execute("START SLAVE")
    before, since = None, time.monotonic()
    while not gtid.reaches((now := current_status(server)).received, goal):
        if now.received != before:
            before, since = now.received, time.monotonic()
        elif time.monotonic() - since > STUCK_SECONDS or (now.io == "No" and now.io_error):
            server.execute("STOP SLAVE")
            return False
        time.sleep(0.2)
    shutil.rmtree(relay_log.saved_folder())
    return True


def current_status(server: Server) -> ReplicaStatus:
    """Return the state of the replica. Raises RefusedError if it has no source any more."""
    if status := replica_status(server):
        return status
    raise RefusedError("it is no longer a replica")


def source_position(source: ReplicaStatus) -> str | None:
    """Return the position of the source; None if it does not answer."""
    settings, deadline = read_settings(), time.monotonic() + SOURCE_SECONDS
    while True:
        try:
            account = settings.user, settings.passwords[0]
            with RemoteServer(source.host, source.port, account, settings.authority) as server:
                return str(server.value("SELECT @@gtid_binlog_pos"))
        except (pymysql.MySQLError, OSError):
            if time.monotonic() > deadline:
                return None
            time.sleep(1)
