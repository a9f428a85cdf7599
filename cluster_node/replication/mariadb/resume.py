"""Resume MariaDB's replication without losing received changes.

A replica that uses GTIDs deletes its relay log when both replication threads start (sql/slave.cc,
start_slave_threads), and requests the deleted changes from its source again. If the source has failed by then,
those changes are lost. Yet the source has already told its clients that the changes are committed, because this
replica had acknowledged them. This module therefore applies the relay log before it starts replication.

A delayed replica should not apply its relay log before the delay has passed. Instead, it saves the log until it
has received the same changes again. Only if the source does not send them, the saved log is applied immediately.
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

SOURCE_SECONDS = 20  # how long to wait for the source to respond
STUCK_SECONDS = 30  # the source is considered lost after this time without new changes


def resume(server: Server, source: ReplicaStatus) -> str:
    """Start replication. Return any errors that occurred while applying the relay log."""
    if source.delay and receive_again(server, source):
        return ""
    return apply_and_start(server)


def apply_and_start(server: Server) -> str:
    """Apply the saved and the current relay log, then start replication. Return the error output."""
    saved_files = relay_log.saved_files()
    errors = relay_log.apply(server.value("SELECT @@gtid_slave_pos"), saved_files)
    start = server.value("SELECT @@gtid_binlog_pos" if saved_files else "SELECT @@gtid_slave_pos")
    errors += relay_log.apply(start, relay_log.files())
    if server.value("SELECT @@gtid_binlog_pos") != server.value("SELECT @@gtid_slave_pos"):
        server.execute("SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos")
    server.execute("START SLAVE")
    shutil.rmtree(relay_log.saved_folder(), ignore_errors=True)
    return errors


def receive_again(server: Server, source: ReplicaStatus) -> bool:
    """Save the relay log and start replication. Return whether the replica has received all the source's changes.

    If the source does not respond, change nothing and return False.
    """
    target = source_position(source)
    if target is None:
        return False
    relay_log.save()
    server.execute("START SLAVE")
    last_received, last_progress_at = None, time.monotonic()
    while not gtid.reaches((status := current_status(server)).received, target):
        if status.received != last_received:
            last_received, last_progress_at = status.received, time.monotonic()
        elif time.monotonic() - last_progress_at > STUCK_SECONDS or (status.io == "No" and status.io_error):
            server.execute("STOP SLAVE")
            return False
        time.sleep(0.2)
    shutil.rmtree(relay_log.saved_folder())
    return True


def current_status(server: Server) -> ReplicaStatus:
    """Return the replica status. Raises RefusedError if the server's source has been removed."""
    if status := replica_status(server):
        return status
    raise RefusedError("this node is no longer a replica")


def source_position(source: ReplicaStatus) -> str | None:
    """Return the source's position, or None if the source does not respond."""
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
