"""Start MySQL on restored data.

The first restored server starts read-only and without replication. Before it accepts writes, all GTIDs that the
old data used, plus a safety margin, are added to gtid_purged. The restored server therefore assigns no GTID twice.
If a server that still has the old data tries to replicate from the restored server, it gets an error (see
"gtid_purged" in MySQL's manual).

If a single node is restored and will rejoin a running database, that node also starts without replication. Its
position is checked, and the replication settings that came with the restored backup (the "copy") are removed. The
node gets a new UUID, because the copy has no auto.cnf.
"""

import json
import os
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from cluster_node.backup_source.exchange import service
from cluster_node.backup_source.exchange.engine import Engine, Result
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json, write_atomically
from cluster_node.base.replication import NO_REPLICATION_FILE

GROUP_UNIT = "cluster-group-join"  # the unit that joins the group (role group_replication)
# This Group Replication member action makes each new primary writable. `start_as_first` disables the action, so
# that the restored server stays read-only.
PROMOTION_ACTION = "'mysql_disable_super_read_only_if_primary', 'AFTER_PRIMARY_ELECTION'"
# In the restored copy, this account has all privileges, because the backup node granted them in order to replay
# binary logs. LIMIT_PRIVILEGES_SQL reduces the privileges to the list BACKUP_PRIVILEGES in the module
# mysql_accounts.
BACKUP_ACCOUNT = "'mysql'@'localhost'"
LIMIT_PRIVILEGES_SQL = f"""CREATE USER IF NOT EXISTS {BACKUP_ACCOUNT} IDENTIFIED WITH auth_socket;
REVOKE ALL PRIVILEGES, GRANT OPTION FROM {BACKUP_ACCOUNT};
GRANT SELECT, RELOAD, PROCESS, REPLICATION SLAVE, REPLICATION CLIENT, BACKUP_ADMIN ON *.* TO {BACKUP_ACCOUNT};"""
# A copy contains the replication settings of the server that it was made from. These statements remove them.
RESET_REPLICA_SQL = "STOP REPLICA; RESET REPLICA ALL;"


class MySQL(Engine):
    """The restore steps that are specific to MySQL."""

    unit = "mysql"
    client = ("mysql", "--no-defaults", "--connect-timeout=3", "-BN", "--raw")
    version_command = ("mysqld", "--version")
    mode = 0o700
    # `aside` is the subdirectory of the data directory to which data is moved aside. `mysqld --initialize` needs
    # an empty data directory, but ignores names that begin with a dot, so the name begins with one. The
    # subdirectory is readable only by root, because a running server would otherwise load the tablespaces in it
    # (see Dir_Walker in storage/innobase).
    aside, aside_mode = ".cluster-aside", 0o700
    never_moved = frozenset({aside})

    def helper_units(self) -> Sequence[str]:
        """See the base class."""
        return (GROUP_UNIT,) if os.path.exists(f"/etc/systemd/system/{GROUP_UNIT}.service") else ()

    def replication_blockers(self) -> Sequence[str]:
        """See the base class."""
        return (NO_REPLICATION_FILE,)

    def position_files(self, _position: Mapping[str, Any]) -> dict[str, str]:
        """See the base class. MySQL needs no files: its position is in the table mysql.gtid_executed."""
        return {}

    def start_as_first(self, *_arguments: str) -> Result:
        """See the base class. The GTID set to mark as used is read from standard input."""
        used_gtids = sys.stdin.read().strip()
        self.start_without_replication()
        self.limit_backup_account()
        if self.helper_units():
            self.sql(f"SELECT group_replication_disable_member_action({PROMOTION_ACTION})")
        else:
            self.sql(RESET_REPLICA_SQL)
        self.sql("SET GLOBAL super_read_only = ON")
        self.mark_executed(used_gtids)
        return {"position": self.position()}

    def reserve_gtids(self) -> Result:
        """See the base class. The GTID set to mark as used is read from standard input."""
        used_gtids = sys.stdin.read().strip()
        self.start_without_replication()
        self.mark_executed(used_gtids)
        return {"position": self.position()}

    def prepare_to_join(self) -> Result:
        """See the base class. The expected position is read from standard input, as {history: [position]}."""
        position = ",".join(json.load(sys.stdin)["history"])
        self.start_without_replication()
        if not os.path.exists(self.prepared_marker):
            if not self.helper_units():
                self.sql(RESET_REPLICA_SQL)
            self.check_position(position)
            self.limit_backup_account()
            self.sql("SET GLOBAL super_read_only = ON")
            self.check_position(position)  # check again, because the server was briefly writable
            write_atomically(self.prepared_marker, json.dumps({"inode": os.stat(self.system_tablespace).st_ino}))
        return {"position": self.position()}

    def has_restored_data(self) -> bool:
        """See the base class. If the server has cloned another node, its system tablespace has a new inode."""
        if not os.path.exists(self.prepared_marker):
            return True
        inode: int = read_json(self.prepared_marker)["inode"]
        return inode == os.stat(self.system_tablespace).st_ino

    @property
    def prepared_marker(self) -> str:
        """The file that `prepare_to_join` writes as its last step."""
        return os.path.join(self.data, "cluster-settled.json")

    @property
    def system_tablespace(self) -> str:
        """The file that contains the system tables."""
        return os.path.join(self.data, "mysql.ibd")

    def start_without_replication(self) -> None:
        """Start the server without replication. The step `stop` has already disabled the unit that joins a group.

        If the start fails, NO_REPLICATION_FILE remains until the step `release` deletes it.
        """
        if not self.is_running():
            service.allow_start(self.unit)
            Path(NO_REPLICATION_FILE).touch()
            service.start(self.unit, ["systemctl", "start", self.unit])
        service.wait_until_ready(self.unit, self.sql)
        if os.path.exists(NO_REPLICATION_FILE):
            os.unlink(NO_REPLICATION_FILE)

    def limit_backup_account(self) -> None:
        """Reduce the privileges of the backup account. Afterwards, super_read_only is off."""
        self.sql(f"SET GLOBAL super_read_only = OFF; SET SESSION sql_log_bin = 0; {LIMIT_PRIVILEGES_SQL}")

    def check_position(self, position: str) -> None:
        """Raise RefusedError unless the server has exactly these GTIDs."""
        executed = "@@GLOBAL.gtid_executed"
        if (
            self.sql(f"SELECT GTID_SUBSET('{position}', {executed}) AND GTID_SUBSET({executed}, '{position}')")
            != "1"
        ):
            raise RefusedError(f"the server has the GTIDs {self.position()}, but was restored to {position}")

    def mark_executed(self, used_gtids: str) -> None:
        """Mark GTIDs as executed, so that the server never assigns them."""
        if missing_gtids := strip_whitespace(
            self.sql(f"SELECT GTID_SUBTRACT('{used_gtids}', @@GLOBAL.gtid_executed)")
        ):
            self.sql(f"SET GLOBAL gtid_purged = '+{missing_gtids}'")
        if self.sql(f"SELECT GTID_SUBSET('{used_gtids}', @@GLOBAL.gtid_executed)") != "1":
            raise RefusedError(f"the server has the GTIDs {self.position()}, but some of {used_gtids} are missing")

    def position(self) -> str:
        """Return the server's executed GTID set."""
        return strip_whitespace(self.sql("SELECT @@GLOBAL.gtid_executed"))


def strip_whitespace(gtids: str) -> str:
    """Return a GTID set without the line breaks that the server adds."""
    return "".join(gtids.split())
