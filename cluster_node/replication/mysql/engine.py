"""Implement the replication Engine for MySQL. One GTID set (gtid_executed) is both position and history."""

import os
import shutil
import tempfile
from collections.abc import Iterator
from typing import Any

from cluster_node.base.commands import run, systemctl
from cluster_node.base.errors import RefusedError
from cluster_node.base.mysql import Server
from cluster_node.base.replica_status import ReplicaStatus
from cluster_node.base.site_primary import CHANNEL
from cluster_node.mysql import replica
from cluster_node.mysql.remote import RemoteServer
from cluster_node.mysql.replica import without_spaces
from cluster_node.replication import paths
from cluster_node.replication.engine import Engine, Statement
from cluster_node.replication.mysql import account as accounts
from cluster_node.replication.semi_sync import longest_wait, semi_sync_status
from cluster_node.replication.settings import Settings

START_RECEIVING = "START REPLICA IO_THREAD"
UNUSED_PORT = 1  # no server listens on this port
# The statements that the package's postinst script runs for an empty data directory. The script's SHUTDOWN is left
# out, because `mysqld --initialize` exits by itself, and SHUTDOWN might stop it too early.
INIT_STATEMENTS = """USE mysql;
INSTALL PLUGIN auth_socket SONAME 'auth_socket.so';
ALTER USER 'root'@'localhost' IDENTIFIED WITH 'auth_socket';
"""


class MySQL(Engine):
    unit = "mysql"
    fence = "/etc/mysql/conf.d/99-fenced.cnf"
    internal_accounts = (
        "root", "system user", "event_scheduler", "debian-sys-maint", "cluster-doorbell", "prometheus",
        "mysql", "mysql.session", "mysql.infoschema", "mysql.sys",
    )  # fmt: skip

    start, stop = "START REPLICA", "STOP REPLICA"
    start_applying, stop_applying = "START REPLICA SQL_THREAD", "STOP REPLICA SQL_THREAD"
    stop_receiving = "STOP REPLICA IO_THREAD"
    forget_source = "RESET REPLICA ALL"
    forget_other_site = (f"STOP REPLICA FOR CHANNEL '{CHANNEL}'", f"RESET REPLICA ALL FOR CHANNEL '{CHANNEL}'")
    kill = "KILL"

    close, open = "SET GLOBAL super_read_only = ON", "SET GLOBAL read_only = OFF"  # each sets both variables
    let_root_write = "SET GLOBAL super_read_only = OFF"  # read_only stays ON
    wait_for_replicas = ("SET GLOBAL rpl_semi_sync_source_enabled = ON",)
    stop_waiting_for_replicas = (
        "SET GLOBAL rpl_semi_sync_source_enabled = OFF",
        "SET GLOBAL rpl_semi_sync_replica_enabled = ON",
    )

    def state(self, server: Server) -> dict[str, Any]:
        """See the base class. `master` is false if the server timed out waiting for replicas."""
        variables = server.rows("SELECT @@GLOBAL.read_only AS read_only, @@GLOBAL.gtid_executed AS position")[0]
        # Use SHOW instead of SELECT, because the variable does not exist until the plugin is configured.
        enabled = server.rows("SHOW GLOBAL VARIABLES LIKE 'rpl\\_semi\\_sync\\_source\\_enabled'")
        semi_sync = semi_sync_status(server)
        waits_for_replicas = bool(enabled) and enabled[0]["Value"] == "ON"
        return {
            "read_only": bool(variables["read_only"]),
            "position": without_spaces(variables["position"]),
            "history": without_spaces(variables["position"]),
            "master": waits_for_replicas and semi_sync.get("rpl_semi_sync_source_status") == "ON",
            "clients": int(semi_sync.get("rpl_semi_sync_source_clients", 0)),
            "stalled": int(semi_sync.get("rpl_semi_sync_source_wait_sessions", 0)),
            "stalled_seconds": longest_wait(server),
            "acknowledges": semi_sync.get("rpl_semi_sync_replica_status") == "ON",
        }

    def replica_status(self, server: Server, channel: str = "") -> ReplicaStatus | None:
        return replica.replica_status(server, channel)

    def is_unused(self, server: Server, settings: Settings) -> bool:
        return not server.rows("SELECT 1 FROM mysql.user WHERE user = %s", settings.user)

    def stored_password(self, server: Server) -> str | None:
        """Read the password from the server's tables (MySQL's manual, "Replication Metadata Repositories")."""
        rows = server.rows("SELECT User_password AS password FROM mysql.slave_master_info WHERE Channel_name = ''")
        return rows[0]["password"] if rows else None

    def is_configured(self, server: Server) -> bool:
        return bool(server.value("SELECT @@GLOBAL.skip_replica_start"))

    def initialize(self) -> None:
        if systemctl("is-enabled", self.unit).stdout.strip() == "masked":
            raise RefusedError(
                "a restore is replacing this node's data. Next: run `cluster status` to see how to continue or "
                "undo the restore"
            )
        folder = tempfile.mkdtemp()
        try:
            script = os.path.join(folder, "first.sql")
            with open(script, "w", encoding="utf-8") as handle:
                handle.write(INIT_STATEMENTS)
            for path in (folder, script):
                shutil.chown(path, "mysql", "mysql")
            run("mysqld", "--no-defaults", "--initialize-insecure", "--user=mysql", f"--init-file={script}")
        finally:
            shutil.rmtree(folder)

    def clear_history(self, server: Server) -> None:
        server.execute("RESET BINARY LOGS AND GTIDS")

    def position(self, server: Server) -> str:
        return without_spaces(server.value("SELECT @@GLOBAL.gtid_executed"))

    def applied_position(self, server: Server) -> str:
        return self.position(server)

    def wait_until_applied(self, server: Server, position: str, seconds: float) -> bool:
        return bool(server.value("SELECT WAIT_FOR_EXECUTED_GTID_SET(%s, %s)", position, seconds) == 0)

    def includes(self, server: Server, position: str) -> bool:
        return bool(server.value("SELECT GTID_SUBSET(%s, @@GLOBAL.gtid_executed)", position))

    def extra_transactions(self, server: Server, settings: Settings, node: str) -> str:
        """Return this server's applied or received GTIDs that `node` lacks. MySQL itself does not report them."""
        source = self.replica_status(server)
        own_gtids = ",".join(filter(None, (self.position(server), source.received if source else "")))
        account = settings.user, settings.passwords[0]
        with RemoteServer(settings.address(node), settings.port, account, settings.authority) as remote:
            return without_spaces(remote.value("SELECT GTID_SUBTRACT(%s, @@GLOBAL.gtid_executed)", own_gtids))

    def change_password(self, server: Server, password: str) -> None:
        self.stop_only_receiving(server)
        server.execute("CHANGE REPLICATION SOURCE TO SOURCE_PASSWORD = %s", password)

    def stop_only_receiving(self, server: Server) -> None:
        """Stop receiving, but keep the applier running. MySQL deletes the relay log if both threads stop."""
        server.execute(self.start_applying)
        server.execute(self.stop_receiving)

    def change_source(self, server: Server, before: ReplicaStatus | None, settings: Settings, node: str) -> None:
        """Set the source. Connections are retried without limit (SOURCE_RETRY_COUNT = 0 in MySQL's manual)."""
        if before:
            self.stop_only_receiving(server)
        if before and not before.by_gtid:
            server.execute(self.stop)
        by_gtid = "" if before and before.by_gtid else ", SOURCE_AUTO_POSITION = 1"
        server.execute(
            "CHANGE REPLICATION SOURCE TO SOURCE_HOST = %s, SOURCE_PORT = %s, SOURCE_USER = %s,"
            " SOURCE_PASSWORD = %s, SOURCE_CONNECT_RETRY = 1, SOURCE_RETRY_COUNT = 0, SOURCE_SSL = 1,"
            " SOURCE_SSL_CA = %s, SOURCE_SSL_VERIFY_SERVER_CERT = 1" + by_gtid,
            settings.address(node), settings.port, settings.user, settings.passwords[0], settings.authority,
        )  # fmt: skip

    def change_delay(self, server: Server, seconds: int) -> None:
        """Set the delay while the receiver thread runs, so that MySQL keeps the relay log."""
        server.execute(START_RECEIVING)
        server.execute(self.stop_applying)
        server.execute("CHANGE REPLICATION SOURCE TO SOURCE_DELAY = %s", seconds)

    def apply_without_delay(self, server: Server) -> str:
        """Set the delay to 0, and point the replica at an unused port so that it receives nothing.

        The applier thread must be stopped to change the delay. The receiver thread must keep running, or else the
        change deletes the relay log (sql/rpl_replica.cc, change_master).
        """
        self.stop_only_receiving(server)
        server.execute("CHANGE REPLICATION SOURCE TO SOURCE_PORT = %s", UNUSED_PORT)
        self.change_delay(server, 0)
        server.execute(self.start_applying)
        return ""

    def resume(self, server: Server, source: ReplicaStatus) -> dict[str, Any]:  # noqa: ARG002
        """Start replication, unless the data is a fresh clone, which still has the donor's replication settings.

        No received change is lost: with relay_log_recovery = OFF, MySQL applies its relay log even if the source
        is unavailable, and then receives later changes. This was tested with `kill -9` while the replica was
        receiving and while it was applying.
        """
        if not os.path.exists(paths.incomplete_copy_file()):
            server.execute(self.start)
        return {}

    def account_statements(self, server: Server, settings: Settings) -> Iterator[Statement]:
        return accounts.replication_statements(server, settings)
