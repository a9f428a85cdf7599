"""Backups of MariaDB."""

import os
import shutil
from collections.abc import Iterable, Iterator, Sequence

from cluster_node.backup import mariadb_statements
from cluster_node.backup.backup import Backup
from cluster_node.backup.engine import FULL_COPY, Engine, Query, prepare_step
from cluster_node.backup.statements import Statement
from cluster_node.base.errors import RefusedError
from cluster_node.mariadb import gtid
from cluster_node.mariadb.rollback import roll_back

PREPARE = ("mariabackup", "--prepare", "--use-memory=128M")
SERVER_OPTIONS = (
    "--skip-networking", "--skip-log-bin", "--skip-slave-start", "--event-scheduler=OFF", "--wsrep-on=OFF",
    "--performance-schema=OFF", "--innodb-buffer-pool-size=128M", "--innodb-flush-log-at-trx-commit=0",
    "--max-allowed-packet=1G", "--skip-name-resolve", "--plugin-maturity=unknown",
)  # fmt: skip


class MariaDB(Engine):
    """See the base class."""

    incremental = True
    server = "mariadbd"
    log_printer = ("mariadb-binlog", "--no-defaults", "--base64-output=DECODE-ROWS")
    session = "SET SESSION time_zone = '+00:00', max_statement_time = 0;\n"
    not_restored = ("backup-my.cnf", "xtrabackup_", "mariadb_backup_", "grastate.dat", "gvwstate.dat")

    def unpack_command(self, folder: str) -> list[str]:
        """See the base class."""
        return ["mbstream", "-x", "-C", folder]

    def prepare(self, copies: Sequence[Backup], folder: str) -> str:
        """See the base class."""
        data = os.path.join(folder, FULL_COPY)
        prepare_step(copies[0], *PREPARE, f"--target-dir={data}")
        for number, copy in enumerate(copies[1:], 1):
            increment = os.path.join(folder, str(number))
            prepare_step(copy, *PREPARE, f"--target-dir={data}", f"--incremental-dir={increment}")
            shutil.rmtree(increment)
        if error := roll_back(data):
            raise RefusedError(f"{copies[-1].id} cannot be prepared: {error}")
        return data

    def server_command(self, data: str, socket: str) -> list[str]:
        """See the base class. mariabackup wrote the server settings that the data files need to backup-my.cnf."""
        return [
            self.server, f"--defaults-file={data}/backup-my.cnf", f"--datadir={data}", f"--socket={socket}",
            f"--pid-file={socket}.pid", f"--log-error={data}.log", *SERVER_OPTIONS,
        ]  # fmt: skip

    def client_command(self, socket: str) -> list[str]:
        """See the base class."""
        return ["mariadb", "--no-defaults", "--skip-ssl", f"--socket={socket}", "--binary-mode", "-BN", "--raw"]

    def position(self, _query: Query, expected: str) -> str:
        """See the base class. The position of a copy is exact."""
        return expected

    def replay_command(
        self, position: str, start: str, domain: int, goal: str, stop: str, *, last: bool
    ) -> list[str]:
        """See the base class. mariadb-binlog needs a start position for every domain, even for those it skips."""
        others = gtid.outside_domain(start, domain)
        words = ["mariadb-binlog", "--no-defaults", f"--do-domain-ids={domain}"]
        words += [f"--start-position={','.join(filter(None, (position, others)))}"]
        words += [f"--stop-position={goal}"] if goal and last else []
        return words + ([f"--stop-datetime={stop}"] if stop else [])

    def statements(self, lines: Iterable[str], domain: int, before: str) -> Iterator[Statement]:
        """See the base class."""
        return mariadb_statements.read(lines, domain, before)
