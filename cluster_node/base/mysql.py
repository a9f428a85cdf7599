"""Connect to the MySQL or MariaDB server on this node."""

import codecs
from types import TracebackType
from typing import Any

import pymysql
import pymysql.cursors

SOCKET = "/run/mysqld/mysqld.sock"
CONNECT_TIMEOUT = 3
TOO_MANY_CONNECTIONS = 1040
# A server returns statements with the bytes that a client sent, in binary logs, the process list and replication
# errors. PyMySQL decodes strictly and has no option against that, so connections get this variant of UTF-8.
ESCAPING_UTF8 = codecs.CodecInfo(
    lambda text, errors="strict": codecs.utf_8_encode(text, errors),
    lambda data, errors="strict": codecs.utf_8_decode(data, "backslashreplace", True),  # noqa: ARG005
    name="escaping_utf8",
)
codecs.register({ESCAPING_UTF8.name: ESCAPING_UTF8}.get)


def open_connection(**options: Any) -> Any:
    r"""Connect with PyMySQL's `options`. In results, a byte that is not UTF-8 appears as an escape like `\x8c`."""
    connection = pymysql.connect(**options)
    connection.encoding = ESCAPING_UTF8.name
    return connection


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
        self.connection = open_connection(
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
