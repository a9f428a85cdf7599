"""Resume MariaDB's replication without losing received changes.

A replica that uses GTIDs deletes its relay log when both replication threads start (sql/slave.cc,
start_slave_threads), and requests the deleted changes from its source again. If the source has failed by then,
those changes are lost. Yet the source has already told its clients that the changes are committed, because this
replica had acknowledged them. This module therefore applies the relay log before it starts replication.

A delayed replica must not apply its relay log before the delay has passed. Instead, it saves the log until it has
received the same changes again (saved_log.py).
"""

from cluster_node.base.mysql import Server
from cluster_node.base.replica_status import ReplicaStatus
from cluster_node.replication.mariadb import relay_log, saved_log


def resume(server: Server, source: ReplicaStatus) -> str:
    """Start replication. Return any errors that occurred while applying the relay log."""
    if source.delay:
        saved_log.save()
        errors = ""
    else:
        errors = apply_received(server, server.value("SELECT @@gtid_slave_pos"))
    server.execute("START SLAVE")
    return errors


def apply_received(server: Server, position: str) -> str:
    """Apply the saved and the current relay log after `position`, while replication is stopped. Return errors."""
    errors = ""
    if saved_files := saved_log.files():
        errors = relay_log.apply(position, saved_files)
        position = server.value("SELECT @@gtid_binlog_pos")
    errors += relay_log.apply(position, relay_log.files())
    if server.value("SELECT @@gtid_binlog_pos") != server.value("SELECT @@gtid_slave_pos"):
        server.execute("SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos")
    return errors
