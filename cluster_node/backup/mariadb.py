"""Implement the engine interface (engine.py) for MariaDB. A "copy" is a backup of the data files."""

import os
import shutil
from collections.abc import Iterable, Iterator, Sequence

from cluster_node.backup import mariadb_statements
from cluster_node.backup.backup import Backup
from cluster_node.backup.engine import CLIENT_OPTIONS, FULL_COPY_DIR, Engine, Query, run_prepare_command
from cluster_node.backup.statements import Statement
from cluster_node.base.errors import RefusedError
from cluster_node.mariadb import gtid
from cluster_node.mariadb.rollback import roll_back

PREPARE_COMMAND = ("mariabackup", "--prepare", "--use-memory=128M")
SERVER_OPTIONS = (
    "--skip-networking", "--skip-log-bin", "--skip-slave-start", "--event-scheduler=OFF", "--wsrep-on=OFF",
    "--performance-schema=OFF", "--innodb-buffer-pool-size=128M", "--innodb-flush-log-at-trx-commit=0",
    "--max-allowed-packet=1G", "--skip-name-resolve", "--plugin-maturity=unknown",
)  # fmt: skip


class MariaDB(Engine):
    """The commands and SQL for MariaDB."""

    supports_incremental = True
    server = "mariadbd"
    binlog_command = ("mariadb-binlog", "--no-defaults", "--base64-output=DECODE-ROWS")
    session_sql = "SET SESSION time_zone = '+00:00', max_statement_time = 0;\n"
    skipped_prefixes = ("backup-my.cnf", "xtrabackup_", "mariadb_backup_", "grastate.dat", "gvwstate.dat")

    def unpack_command(self, folder: str) -> list[str]:
        """See the base class."""
        return ["mbstream", "-x", "-C", folder]

    def prepare(self, copies: Sequence[Backup], folder: str) -> str:
        """See the base class."""
        data_dir = os.path.join(folder, FULL_COPY_DIR)
        run_prepare_command(copies[0], *PREPARE_COMMAND, f"--target-dir={data_dir}")
        for number, copy in enumerate(copies[1:], 1):
            incremental_dir = os.path.join(folder, str(number))
            run_prepare_command(
                copy, *PREPARE_COMMAND, f"--target-dir={data_dir}", f"--incremental-dir={incremental_dir}"
            )
            shutil.rmtree(incremental_dir)
        if error := roll_back(data_dir):
            raise RefusedError(f"{copies[-1].id} cannot be prepared: {error}")
        return data_dir

    def server_command(self, data: str, socket: str) -> list[str]:
        """See the base class. mariabackup's backup-my.cnf has the server settings that the data files need."""
        return [
            self.server, f"--defaults-file={data}/backup-my.cnf", f"--datadir={data}", f"--socket={socket}",
            f"--pid-file={socket}.pid", f"--log-error={data}.log", *SERVER_OPTIONS,
        ]  # fmt: skip

    def client_command(self, socket: str) -> list[str]:
        """See the base class."""
        return ["mariadb", "--no-defaults", "--skip-ssl", f"--socket={socket}", *CLIENT_OPTIONS]

    def position(self, _query: Query, expected: str) -> str:
        """See the base class. A MariaDB copy's recorded position is exact, so no query is needed."""
        return expected

    def replay_command(
        self, position: str, start: str, domain: int, goal: str, stop: str, *, last: bool
    ) -> list[str]:
        """See the base class. mariadb-binlog needs a start position even for the GTID domains that it skips."""
        other_domains = gtid.outside_domain(start, domain)
        args = ["mariadb-binlog", "--no-defaults", f"--do-domain-ids={domain}"]
        args += [f"--start-position={','.join(filter(None, (position, other_domains)))}"]
        args += [f"--stop-position={goal}"] if goal and last else []
        return args + ([f"--stop-datetime={stop}"] if stop else [])

    def statements(self, lines: Iterable[str], domain: int, before: str) -> Iterator[Statement]:
        """See the base class."""
        return mariadb_statements.parse_statements(lines, domain, before)
