"""Health check for a MariaDB or MySQL primary and its semi-synchronous replicas."""

import os
import time
from typing import Any

from cluster_node.doorbell.mode import Mode, State

# A primary that has had no connected replica for this many seconds is reported as not writable, because one of its
# replicas may have been promoted in the meantime.
MAX_SECONDS_WITHOUT_REPLICA = 10.0


class Replication(Mode):
    """The health rules for a MariaDB primary or replica.

    Attributes:
        fence_file: The file that exists while the server is fenced (blocked from accepting writes).
        replicas_variable: The status variable that counts the connected replicas.
        status_query: The query for the server's state.
        replica_seen_at: The time.monotonic() at which a replica was last connected, or 0 before the first check.
    """

    fence_file = "/etc/mysql/mariadb.conf.d/99-fenced.cnf"
    replicas_variable = "rpl_semi_sync_master_clients"
    status_query = """SELECT variable_name, variable_value FROM information_schema.global_status
        WHERE variable_name = 'rpl_semi_sync_master_clients'
        UNION SELECT 'read_only', @@read_only UNION SELECT 'waits', @@rpl_semi_sync_master_enabled
        UNION SELECT 'waits_alone', @@rpl_semi_sync_master_wait_no_slave"""
    replica_seen_at = 0.0

    def state(self, cursor: Any) -> State:
        cursor.execute(self.status_query)
        state = {str(name).lower(): str(value) for name, value in cursor.fetchall()} | self.replication_state(
            cursor
        )
        fenced = str(int(os.path.exists(self.fence_file)))
        return {**state, "fenced": fenced, "alone_seconds": f"{self.seconds_without_replica(state):.0f}"}

    def replication_state(self, cursor: Any) -> State:
        """Return the state of the threads `io` and `sql`, and the `lag` in seconds. On a primary, all are ""."""
        cursor.execute("SHOW SLAVE STATUS")
        row, names = cursor.fetchone(), [field[0] for field in cursor.description]
        source = dict(zip(names, row, strict=True)) if row else {}
        columns = {"io": "Slave_IO_Running", "sql": "Slave_SQL_Running", "lag": "Seconds_Behind_Master"}
        return {name: str(source.get(column, "")) for name, column in columns.items()}

    def seconds_without_replica(self, state: State) -> float:
        """Return for how many seconds this primary has had no connected replica."""
        now = time.monotonic()
        if state.get(self.replicas_variable, "0") != "0" or state["read_only"] != "0" or not self.replica_seen_at:
            self.replica_seen_at = now
        return now - self.replica_seen_at

    def is_primary(self, state: State) -> bool:
        """Return whether the server is configured as the primary.

        A primary does not replicate from another server. A primary also has semi-synchronous replication enabled,
        so each commit waits for a replica, even while no replica is connected.
        """
        return not state["io"] and state["waits"] == state["waits_alone"] == "1"

    def accepts_writes(self, state: State) -> bool:
        writable = self.is_primary(state) and state["read_only"] == state["fenced"] == "0"
        return writable and float(state["alone_seconds"]) < MAX_SECONDS_WITHOUT_REPLICA

    def accepts_reads(self, state: State, max_lag: float) -> bool:
        replicates = state["io"] == state["sql"] == "Yes" and state["lag"].isdigit()
        return self.is_primary(state) or (replicates and int(state["lag"]) <= max_lag)


class MySQLReplication(Replication):
    """The health rules for MySQL replication (see "Performance Schema Replication Tables" in MySQL's manual)."""

    fence_file = "/etc/mysql/conf.d/99-fenced.cnf"
    replicas_variable = "rpl_semi_sync_source_clients"
    status_query = """SELECT variable_name, variable_value FROM performance_schema.global_status
        WHERE variable_name IN ('rpl_semi_sync_source_clients', 'rpl_semi_sync_source_status')
        UNION SELECT 'read_only', @@read_only UNION SELECT 'waits', @@rpl_semi_sync_source_enabled
        UNION SELECT 'waits_alone', @@rpl_semi_sync_source_wait_no_replica"""
    channel_query = """SELECT fetched.service_state, applied.service_state, (SELECT FLOOR(COALESCE(MAX(GREATEST(0,
        TIMESTAMPDIFF(MICROSECOND, applying_transaction_original_commit_timestamp, NOW(6)))), 0) / 1000000)
        FROM performance_schema.replication_applier_status_by_worker WHERE applying_transaction <> '')
        FROM performance_schema.replication_connection_status fetched
        JOIN performance_schema.replication_applier_status applied USING (channel_name)
        WHERE channel_name = '' """

    def replication_state(self, cursor: Any) -> State:
        """Return the state of replication, translated to the values that MariaDB uses."""
        cursor.execute(self.channel_query)
        row = cursor.fetchone()
        if row is None:
            return {"io": "", "sql": "", "lag": ""}
        mariadb_values = {"ON": "Yes", "OFF": "No", "CONNECTING": "Connecting"}
        return {
            "io": mariadb_values.get(row[0], row[0]),
            "sql": mariadb_values.get(row[1], row[1]),
            "lag": str(row[2]),
        }

    def is_primary(self, state: State) -> bool:
        return super().is_primary(state) and state.get("rpl_semi_sync_source_status") == "ON"
