"""Connect to the MySQL or MariaDB server on this node."""

from types import TracebackType
from typing import Any

import pymysql
import pymysql.cursors

SOCKET = "/run/mysqld/mysqld.sock"
CONNECT_TIMEOUT = 3
TOO_MANY_CONNECTIONS = 1040


def error_message(error: pymysql.MySQLError) -> str:
    """Return the message of an error.

    Old versions of PyMySQL truncate the message "Too many connections", so this function restores its full text.

    >>> error_message(pymysql.OperationalError(1040, "ny connections"))
    'Too many connections'
    """
    return "Too many connections" if error.args[0] == TOO_MANY_CONNECTIONS else str(error.args[-1])


class Server:
    """A connection over a server's Unix socket. Its methods raise pymysql.MySQLError.

    Args:
        account: The system account that this process runs as. The server needs no password for it.
        seconds: The time limit for each statement.
    """

    def __init__(self, socket: str = SOCKET, *, account: str = "root", seconds: float = 60) -> None:
        self.connection = pymysql.connect(
            unix_socket=socket,
            user=account,
            ssl_disabled=True,  # otherwise new versions of PyMySQL load all system CAs for each connection
            autocommit=True,
            connect_timeout=CONNECT_TIMEOUT,
            read_timeout=seconds,
            cursorclass=pymysql.cursors.DictCursor,
        )

    def __enter__(self) -> "Server":
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.connection.close()

    def rows(self, sql: str, *values: object) -> list[dict[str, Any]]:
        """Return the rows of a statement, each as a dictionary by column name.

        The `values` replace the %s placeholders.
        """
        with self.connection.cursor() as cursor:
            cursor.execute(sql, values or None)
            return list(cursor.fetchall())

    def execute(self, sql: str, *values: object) -> None:
        """Execute a statement that returns no rows."""
        self.rows(sql, *values)

    def value(self, sql: str, *values: object) -> Any:
        """Return the first column of the first row, or None if there is no row."""
        rows = self.rows(sql, *values)
        return next(iter(rows[0].values())) if rows else None
