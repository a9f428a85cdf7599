"""Define the interface that backups need from a database engine. mariadb.py and mysql.py implement the interface.

A "copy" is a full or incremental backup of a database's data files.
"""

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import ClassVar

from cluster_node.backup.backup import Backup
from cluster_node.backup.statements import Statement
from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError

FULL_COPY_DIR = "0"  # directory of the unpacked full copy; its incremental copies are in the directories 1, 2, ...
# Without a character set, a client takes that of the locale, and may then misread the names of tables.
CLIENT_OPTIONS = ("--binary-mode", "--default-character-set=utf8mb4", "-BN", "--raw")
Query = Callable[[str], list[list[str]]]  # executes statements and returns the rows


class Engine(ABC):
    """The commands and SQL that differ between database engines."""

    supports_incremental: ClassVar[bool]  # whether the engine supports incremental copies
    server: ClassVar[str]  # the name of the server's executable
    binlog_command: ClassVar[tuple[str, ...]]  # the command that prints binary logs as text
    session_sql: ClassVar[str]  # SQL that prepares a session for reading all tables
    skipped_prefixes: ClassVar[tuple[str, ...]]  # a restore skips the files whose names start with these prefixes

    @abstractmethod
    def unpack_command(self, folder: str) -> list[str]:
        """Return the command that unpacks a copy from standard input."""

    @abstractmethod
    def prepare(self, copies: Sequence[Backup], folder: str) -> str:
        """Make unpacked copies consistent, and return the data directory.

        `copies` is a full copy followed by its incremental copies, already unpacked in folder/0, folder/1, ...
        """

    @abstractmethod
    def server_command(self, data: str, socket: str) -> list[str]:
        """Return the command that starts a server on prepared files, without network connections."""

    @abstractmethod
    def client_command(self, socket: str) -> list[str]:
        """Return the command that reads statements from standard input and prints rows."""

    @abstractmethod
    def position(self, query: Query, expected: str) -> str:
        """Return the GTID position of a server that was started on a restored copy.

        `expected` is the position that was recorded with the copy.
        """

    @abstractmethod
    def replay_command(
        self, position: str, start: str, domain: int, goal: str, stop: str, *, last: bool
    ) -> list[str]:
        """Return the command that prints binary logs as statements. The caller appends the names of the logs.

        Args:
            position: The GTID position that the server has reached.
            start: The GTID position at which the logs begin.
            domain: The GTID domain of the database (only MariaDB).
            goal: The GTID position at which to stop, or "" for no limit.
            stop: The time in UTC at which to stop, or "" for no limit.
            last: Whether these are the last logs to be replayed.
        """

    @abstractmethod
    def statements(self, lines: Iterable[str], domain: int, before: str) -> Iterator[Statement]:
        """Yield the statements in printed binary logs. `before` is the GTID position at which the logs begin."""


def run_prepare_command(copy: Backup, *command: str) -> None:
    """Run a command that prepares a copy. On failure, raise RefusedError with the command's last messages."""
    try:
        run(*command)
    except RefusedError as error:
        raise RefusedError(f"{copy.id} cannot be prepared: {error}") from error
