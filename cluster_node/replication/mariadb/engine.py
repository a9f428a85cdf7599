"""Implement the replication Engine for MariaDB."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from cluster_node.base.commands import run
from cluster_node.base.mysql import Server
from cluster_node.base.replica_status import ReplicaStatus
from cluster_node.base.site_primary import CHANNEL
from cluster_node.mariadb import gtid, replica
from cluster_node.replication import paths
from cluster_node.replication.engine import Engine, Statement
from cluster_node.replication.mariadb import account, saved_log
from cluster_node.replication.mariadb.resume import apply_received, resume
from cluster_node.replication.semi_sync import longest_wait, semi_sync_status
from cluster_node.replication.settings import Settings


class MariaDB(Engine):
    unit = "mariadb"
    fence = "/etc/mysql/mariadb.conf.d/99-fenced.cnf"
    internal_accounts = (
        "root", "mysql", "mariadb.sys", "system user", "event_scheduler", "prometheus", "cluster-doorbell",
    )  # fmt: skip

    start, stop = "START SLAVE", "STOP SLAVE"
    start_applying, stop_applying = "START SLAVE SQL_THREAD", "STOP SLAVE SQL_THREAD"
    stop_receiving = "STOP SLAVE IO_THREAD"
    forget_source = "RESET SLAVE ALL"
    forget_other_site = (f"STOP SLAVE '{CHANNEL}'", f"RESET SLAVE '{CHANNEL}' ALL")
    kill = "KILL HARD"

    close, open = "SET GLOBAL read_only = ON", "SET GLOBAL read_only = OFF"
    let_root_write = "DO 0"  # read_only does not apply to root
    wait_for_replicas = (
        "SET GLOBAL rpl_semi_sync_master_wait_no_slave = ON",
        "SET GLOBAL rpl_semi_sync_master_enabled = ON",
    )
    stop_waiting_for_replicas = (
        "SET GLOBAL rpl_semi_sync_master_enabled = OFF",
        "SET GLOBAL rpl_semi_sync_master_wait_no_slave = OFF",
        "SET GLOBAL rpl_semi_sync_slave_enabled = ON",
    )

    def state(self, server: Server) -> dict[str, Any]:
        variables = server.rows(
            "SELECT @@read_only AS read_only, @@rpl_semi_sync_master_enabled AS master,"
            " @@gtid_binlog_pos AS position, @@gtid_binlog_state AS history"
        )[0]
        semi_sync = semi_sync_status(server)
        return {
            **variables,
            "read_only": bool(variables["read_only"]),
            "master": bool(variables["master"]),
            "clients": int(semi_sync.get("rpl_semi_sync_master_clients", 0)),
            "stalled": int(semi_sync.get("rpl_semi_sync_master_wait_sessions", 0)),
            "stalled_seconds": longest_wait(server),
            "acknowledges": semi_sync.get("rpl_semi_sync_slave_status") == "ON",
        }

    def replica_status(self, server: Server, channel: str = "") -> ReplicaStatus | None:
        """See the base class. The transactions in a saved relay log count as received."""
        status = replica.replica_status(server, channel)
        if status is None or channel or not saved_log.position():
            return status
        saved_log.delete_if_reached(gtid.merge(status.received, self.position(server)))
        if saved := saved_log.position():
            return replace(status, received=gtid.merge(gtid.merge(self.position(server), status.received), saved))
        return status

    def is_unused(self, server: Server, settings: Settings) -> bool:  # noqa: ARG002
        return not server.value("SELECT @@gtid_binlog_state") and not server.value("SELECT @@gtid_slave_pos")

    def stored_password(self, server: Server) -> str | None:  # noqa: ARG002
        return replica.stored_password(paths.DATA)

    def is_configured(self, server: Server) -> bool:
        return bool(server.value("SELECT @@log_bin AND @@gtid_strict_mode"))

    def initialize(self) -> None:
        run("mariadb-install-db", "--user=mysql", "--skip-test-db", "--auth-root-authentication-method=socket")

    def clear_history(self, server: Server) -> None:
        """Do nothing, because installing the package writes nothing to the binary log."""

    def position(self, server: Server) -> str:
        return str(server.value("SELECT @@gtid_binlog_pos"))

    def applied_position(self, server: Server) -> str:
        return str(server.value("SELECT @@gtid_slave_pos"))

    def wait_until_applied(self, server: Server, position: str, seconds: float) -> bool:
        return bool(server.value("SELECT MASTER_GTID_WAIT(%s, %s)", position, seconds) == 0)

    def includes(self, server: Server, position: str) -> bool:
        return gtid.contains(server.value("SELECT @@gtid_binlog_state"), position)

    def extra_transactions(self, server: Server, settings: Settings, node: str) -> str:  # noqa: ARG002
        """Return "" without a check. In gtid_strict_mode, a server with extra transactions does not replicate."""
        return ""

    def change_password(self, server: Server, password: str) -> None:
        server.execute(self.stop)
        server.execute("CHANGE MASTER TO master_password = %s", password)

    def change_source(self, server: Server, before: ReplicaStatus | None, settings: Settings, node: str) -> None:
        if before:
            server.execute(self.stop)
        saved_log.delete()  # as the server deletes its relay log
        if self.position(server):
            server.execute("SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos")
        server.execute(
            "CHANGE MASTER TO master_host = %s, master_port = %s, master_user = %s, master_password = %s,"
            " master_use_gtid = slave_pos, master_connect_retry = 1, master_ssl = 1, master_ssl_ca = %s,"
            " master_ssl_verify_server_cert = 1",
            settings.address(node), settings.port, settings.user, settings.passwords[0], settings.authority,
        )  # fmt: skip

    def change_delay(self, server: Server, seconds: int) -> None:
        """Set the delay. This discards the relay log, so the replica receives its unapplied changes again."""
        server.execute(self.stop)
        server.execute("CHANGE MASTER TO master_delay = %s", seconds)

    def apply_without_delay(self, server: Server) -> str:
        """Apply the relay log by piping it through the command-line client.

        Setting the delay to 0 is not an option. MariaDB allows that change only while both replication threads are
        stopped, and the change deletes the relay log (sql/sql_repl.cc, change_master).
        """
        server.execute(self.stop)
        return apply_received(server, self.position(server))

    def resume(self, server: Server, source: ReplicaStatus) -> dict[str, Any]:
        return {"told": resume(server, source)}

    def account_statements(self, server: Server, settings: Settings) -> Iterator[Statement]:
        yield from account.replication_statements(server, settings)
        yield from account.health_check_statements(server)
