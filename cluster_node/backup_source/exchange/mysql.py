"""Start MySQL on restored data.

The first restored server starts read-only and without replication. Before it accepts writes, all GTIDs that the
old data used, plus a safety margin, are added to gtid_purged. The server therefore assigns no GTID twice, and a
server that still has the old data gets an error instead of replicating ("gtid_purged" in MySQL's manual).

A node that is restored to rejoin a running database starts without replication, too. Its position is checked, and
the replication settings that came with the copy are removed. The node gets a new UUID: the copy has no auto.cnf.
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
from cluster_node.base.replication import NO_REPLICATION

GROUP_UNIT = "cluster-group-join"  # the unit of role group_replication that joins the group
# This member action makes each new primary writable. It gets disabled, so that the restored server stays
# read-only.
PROMOTION_ACTION = "'mysql_disable_super_read_only_if_primary', 'AFTER_PRIMARY_ELECTION'"
# The backup node gave this account all privileges in the restored copy. PRIVILEGES reduces them to the list
# BACKUP_PRIVILEGES of the module mysql_accounts.
COPY_ACCOUNT = "'mysql'@'localhost'"
PRIVILEGES = f"""CREATE USER IF NOT EXISTS {COPY_ACCOUNT} IDENTIFIED WITH auth_socket;
REVOKE ALL PRIVILEGES, GRANT OPTION FROM {COPY_ACCOUNT};
GRANT SELECT, RELOAD, PROCESS, REPLICATION SLAVE, REPLICATION CLIENT, BACKUP_ADMIN ON *.* TO {COPY_ACCOUNT};"""
FORGET_SOURCE = "STOP REPLICA; RESET REPLICA ALL;"  # the copy has the settings of the server that it was made from


class MySQL(Engine):
    """See the base class."""

    unit = "mysql"
    client = ("mysql", "--no-defaults", "--connect-timeout=3", "-BN", "--raw")
    version_command = ("mysqld", "--version")
    mode = 0o700
    # The name begins with a dot, because `mysqld --initialize` needs an empty data directory but ignores such
    # names. Only root can read the subdirectory. Otherwise a running server would load the tablespaces in it
    # (Dir_Walker in storage/innobase).
    aside, aside_mode = ".cluster-aside", 0o700
    fixed = frozenset({aside})

    def helpers(self) -> Sequence[str]:
        """See the base class."""
        return (GROUP_UNIT,) if os.path.exists(f"/etc/systemd/system/{GROUP_UNIT}.service") else ()

    def start_barriers(self) -> Sequence[str]:
        """See the base class."""
        return (NO_REPLICATION,)

    def position_files(self, _position: Mapping[str, Any]) -> dict[str, str]:
        """See the base class. MySQL needs no files: its position is in the table mysql.gtid_executed."""
        return {}

    def start_as_first(self, *_arguments: str) -> Result:
        """See the base class. Standard input has the GTID set to mark as used."""
        used = sys.stdin.read().strip()
        self.start_alone()
        self.limit_copy_account()
        if self.helpers():
            self.sql(f"SELECT group_replication_disable_member_action({PROMOTION_ACTION})")
        else:
            self.sql(FORGET_SOURCE)
        self.sql("SET GLOBAL super_read_only = ON")
        self.mark_executed(used)
        return {"position": self.position()}

    def reserve_gtids(self) -> Result:
        """See the base class. Standard input has the GTID set to mark as used."""
        used = sys.stdin.read().strip()
        self.start_alone()
        self.mark_executed(used)
        return {"position": self.position()}

    def prepare_to_join(self) -> Result:
        """See the base class. Standard input has the expected position, in the format {history: [position]}."""
        position = ",".join(json.load(sys.stdin)["history"])
        self.start_alone()
        if not os.path.exists(self.settled_file):
            if not self.helpers():
                self.sql(FORGET_SOURCE)
            self.check_position(position)
            self.limit_copy_account()
            self.sql("SET GLOBAL super_read_only = ON")
            self.check_position(position)  # again, since the server was writable for a moment
            write_atomically(self.settled_file, json.dumps({"inode": os.stat(self.system_tablespace).st_ino}))
        return {"position": self.position()}

    def has_restored_data(self) -> bool:
        """See the base class. Cloning another node replaces the system tablespace, which changes its inode."""
        if not os.path.exists(self.settled_file):
            return True
        inode: int = read_json(self.settled_file)["inode"]
        return inode == os.stat(self.system_tablespace).st_ino

    @property
    def settled_file(self) -> str:
        """The file that `prepare_to_join` writes as its last step."""
        return os.path.join(self.data, "cluster-settled.json")

    @property
    def system_tablespace(self) -> str:
        """The file with the system tables."""
        return os.path.join(self.data, "mysql.ibd")

    def start_alone(self) -> None:
        """Start the server without replication. Step `stop` has disabled the unit that joins a group.

        If the start fails, the file NO_REPLICATION remains until the step `release` deletes it.
        """
        if not self.is_running():
            service.allow_start(self.unit)
            Path(NO_REPLICATION).touch()
            service.start(self.unit, ["systemctl", "start", self.unit])
        service.wait_until_ready(self.unit, self.sql)
        if os.path.exists(NO_REPLICATION):
            os.unlink(NO_REPLICATION)

    def limit_copy_account(self) -> None:
        """Reduce the privileges of the backup account. This leaves super_read_only off."""
        self.sql(f"SET GLOBAL super_read_only = OFF; SET SESSION sql_log_bin = 0; {PRIVILEGES}")

    def check_position(self, position: str) -> None:
        """Raise RefusedError unless the server has exactly these GTIDs."""
        executed = "@@GLOBAL.gtid_executed"
        if (
            self.sql(f"SELECT GTID_SUBSET('{position}', {executed}) AND GTID_SUBSET({executed}, '{position}')")
            != "1"
        ):
            raise RefusedError(f"the server has {self.position()}, but was restored to {position}")

    def mark_executed(self, used: str) -> None:
        """Mark GTIDs as executed, so that the server never assigns them."""
        if rest := compact(self.sql(f"SELECT GTID_SUBTRACT('{used}', @@GLOBAL.gtid_executed)")):
            self.sql(f"SET GLOBAL gtid_purged = '+{rest}'")
        if self.sql(f"SELECT GTID_SUBSET('{used}', @@GLOBAL.gtid_executed)") != "1":
            raise RefusedError(f"the server has {self.position()}, but some GTIDs of {used} are missing")

    def position(self) -> str:
        """Return the GTIDs of the server."""
        return compact(self.sql("SELECT @@GLOBAL.gtid_executed"))


def compact(gtids: str) -> str:
    """Return a GTID set without the line breaks that the server adds."""
    return "".join(gtids.split())
