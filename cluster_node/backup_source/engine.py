"""The interface that the backup source needs from a database engine. mariadb.py and mysql.py implement it.

A "copy" is a full or incremental backup of the data files. A "position" is a GTID position.
"""

import subprocess
from abc import ABC, abstractmethod
from typing import IO, Any, ClassVar

from cluster_node.base.mysql import Server

PIPE_SIZE = 1 << 20  # a large pipe lets the copy program read ahead while data is being sent


class Engine(ABC):
    """The SQL statements and commands that are specific to one database engine."""

    copy_program: ClassVar[str]  # name of the program that makes a copy, for error messages
    is_primary_query: ClassVar[str]  # a query that returns 1 on the primary
    position_query: ClassVar[str]  # a query that returns the GTID position
    history_query: ClassVar[str]  # a query that returns the GTID state, which also covers earlier primaries
    semi_sync_prefix: ClassVar[str]  # prefix of the status variables for semi-synchronous replication
    session_sql: ClassVar[str]  # SQL that prepares a session for reading all tables
    hash_expression: ClassVar[str]  # an SQL expression that hashes the value in its placeholder {}
    columns_query: ClassVar[str]  # a query that returns the names and types of a table's stored columns

    @abstractmethod
    def begin_snapshot(self, server: Server) -> str:
        """Begin a transaction with a consistent snapshot of all tables, and return the snapshot's position."""

    @abstractmethod
    def start_copy(self, folder: str, since: int, log: IO[str]) -> subprocess.Popen[bytes]:
        """Start a process that writes a copy to its standard output, and return the process.

        Args:
            folder: The directory for the files that describe the copy.
            since: The LSN from which an incremental copy begins, or 0 for a full copy.
            log: The file that receives the process's messages.
        """

    @abstractmethod
    def remove_leftovers(self) -> None:
        """Remove files that a killed copy process wrote outside its directory. Can raise pymysql.MySQLError."""

    @abstractmethod
    def describe_copy(self, folder: str) -> dict[str, Any]:
        """Return the LSNs, the position and the server version of a finished copy."""

    @abstractmethod
    def has_changes_after(self, server: Server, position: str) -> bool:
        """Return whether the server has changes after a position."""

    def knows_position(self, server: Server) -> bool:  # noqa: ARG002 - only MariaDB needs the server
        """Return whether the binary logs record the position that the server's data has reached.

        If they do not, a copy from this server would be stored with a wrong position.
        """
        return True

    def backs_up_all_engines(self, server: Server) -> bool:  # noqa: ARG002 - only MariaDB needs the server
        """Return whether copies and binary logs have the rows of tables that do not use InnoDB."""
        return False

    def uses_wrong_domain(self, server: Server) -> bool:  # noqa: ARG002 - only MariaDB needs the server
        """Return whether the server logs changes in a GTID domain other than the one that is backed up."""
        return False

    @abstractmethod
    def log_start(self, server: Server, name: str) -> str:
        """Return the position at which a binary log begins."""

    @abstractmethod
    def has_next_change(self, server: Server, name: str, start: str, position: str) -> bool:
        """Return True if the first change after `position` is in the binary log `name` or in any later log.

        `start` is the position at which the log `name` begins.
        """
