"""Implement the engine interface (engine.py) for MySQL. A "copy" is a backup of the data files."""

import os
from collections.abc import Iterable, Iterator, Sequence

from cluster_node.backup import mysql_statements
from cluster_node.backup.backup import Backup
from cluster_node.backup.engine import CLIENT_OPTIONS, FULL_COPY_DIR, Engine, Query
from cluster_node.backup.statements import Statement

SERVER_OPTIONS = (
    "--skip-networking", "--mysqlx=OFF", "--skip-log-bin", "--skip-replica-start", "--event-scheduler=OFF",
    "--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--performance-schema=OFF",
    "--innodb-buffer-pool-size=128M", "--innodb-flush-log-at-trx-commit=0", "--max-allowed-packet=1G",
    "--skip-name-resolve",
)  # fmt: skip
INIT_FILE = "rights.sql"
# The backup program uses the account 'mysql'@'localhost' to replay binary logs. In the copy, that account has only
# read privileges, so this SQL grants it all privileges. The account needs GRANT OPTION to replay GRANT statements.
GRANT_ALL_SQL = """CREATE USER IF NOT EXISTS 'mysql'@'localhost' IDENTIFIED WITH auth_socket;
GRANT ALL ON *.* TO 'mysql'@'localhost' WITH GRANT OPTION;
"""


class MySQL(Engine):
    """The commands and SQL for MySQL."""

    supports_incremental = False
    server = "mysqld"
    binlog_command = ("mysqlbinlog", "--no-defaults", "--base64-output=DECODE-ROWS", "-vv")
    session_sql = "SET SESSION time_zone = '+00:00', max_execution_time = 0;\n"
    skipped_prefixes = (  # the copy's settings file, and the UUID, certificates and keys that each server creates
        "cluster-backup.cnf", "auto.cnf", "ca.pem", "ca-key.pem", "server-cert.pem", "server-key.pem",
        "client-cert.pem", "client-key.pem", "private_key.pem", "public_key.pem",
    )  # fmt: skip

    def unpack_command(self, folder: str) -> list[str]:
        """See the base class."""
        return ["tar", "--extract", "--file=-", f"--directory={folder}"]

    def prepare(self, _copies: Sequence[Backup], folder: str) -> str:
        """See the base class. A MySQL copy is already consistent, so only the init file is written."""
        with open(os.path.join(folder, INIT_FILE), "w", encoding="utf-8") as file:
            file.write(GRANT_ALL_SQL)
        return os.path.join(folder, FULL_COPY_DIR)

    def server_command(self, data: str, socket: str) -> list[str]:
        """See the base class. cluster-backup.cnf in the copy has the server settings that the data files need."""
        return [
            self.server, f"--defaults-file={data}/cluster-backup.cnf", f"--datadir={data}", f"--socket={socket}",
            f"--pid-file={socket}.pid", f"--log-error={data}.log",
            f"--init-file={os.path.join(os.path.dirname(data), INIT_FILE)}", *SERVER_OPTIONS,
        ]  # fmt: skip

    def client_command(self, socket: str) -> list[str]:
        """See the base class."""
        return ["mysql", "--no-defaults", f"--socket={socket}", *CLIENT_OPTIONS]

    def position(self, query: Query, _expected: str) -> str:
        """See the base class. Only the server knows a copy's exact position. The reply has one line per UUID."""
        return "".join("".join(row) for row in query("SELECT @@GLOBAL.gtid_executed"))

    def replay_command(
        self,
        position: str,
        _start: str,
        _domain: int,
        goal: str,
        stop: str,
        *,
        last: bool,  # noqa: ARG002
    ) -> list[str]:
        """See the base class.

        Transactions are selected by GTID, because the members of a replication group can commit the same
        transactions in different orders.
        """
        args = ["mysqlbinlog", "--no-defaults"]
        args += [f"--exclude-gtids={position}"] if position else []
        args += [f"--include-gtids={goal}"] if goal else []
        return args + ([f"--stop-datetime={stop}"] if stop else [])

    def statements(self, lines: Iterable[str], _domain: int, before: str) -> Iterator[Statement]:
        """See the base class."""
        return mysql_statements.parse_statements(lines, before)
