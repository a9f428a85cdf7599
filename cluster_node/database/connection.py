"""Database access for the write test in ledger.py: connect, insert a row, and read the rows of one node."""

import re
import ssl
from collections.abc import Callable
from contextlib import closing, suppress
from dataclasses import dataclass
from pathlib import Path

import pymysql

from cluster_node.drill.verdict import OK, REFUSED, UNKNOWN, Row

TIMEOUT = 2.0  # time limit in seconds for connecting, writing and reading
READ_TIMEOUT = 30.0

# A server reports these errors before a commit starts or after a rollback, so the row was not committed. After any
# other error, the row may have been committed. Examples of such other errors:
#   1180: Galera does not know the outcome.
#   3101: A member left the group after it had sent the row.
#   1062: A proxy may have sent the row twice.
#   1053, 1205, 1317, 1927: The connection was terminated from outside.
NOT_COMMITTED_ERRORS = frozenset(
    {
        1044,  # access denied to the schema
        1045,  # access denied
        1047,  # Galera: not ready
        1049,  # no such schema
        1142,  # no INSERT privilege
        1146,  # no such table
        1213,  # deadlock, rolled back; if the row exists nevertheless, the test reports it as a phantom row
        1227,  # a required privilege is missing
        1290,  # the server runs with a read-only option
        1792,  # read-only transaction
        1836,  # read-only mode
        3098,  # group replication: the table cannot be replicated
        3100,  # group replication: refused before the commit
    }
)


def connect(
    address: str,
    port: int,
    user: str,
    password: str,
    schema: str,
    tls: ssl.SSLContext | None,
    read_timeout: float = TIMEOUT,
) -> pymysql.Connection:
    """Return a connection with autocommit.

    Args:
        tls: The TLS context that checks the server's certificate against the address, or None for no TLS.
        read_timeout: The time limit for a reply, in seconds.

    Raises:
        pymysql.MySQLError: The connection or the login failed.
        ValueError, OSError: Something failed before the connection was attempted.
    """
    # Two authentication plugins work here: mysql_native_password and, over TLS only, caching_sha2_password.
    # Without TLS, caching_sha2_password would need the package cryptography. MariaDB's plugin ed25519 does not
    # work, because it needs the package PyNaCl, which is not a dependency.
    return pymysql.connect(
        host=address,
        port=port,
        user=user,
        password=password,
        database=schema,
        ssl=tls,
        ssl_disabled=tls is None,
        autocommit=True,
        connect_timeout=TIMEOUT,
        read_timeout=read_timeout,
        write_timeout=TIMEOUT,
    )


def tls_context(ca: Path | None) -> ssl.SSLContext | None:
    """Return a TLS context that trusts the CA in the PEM file `ca`, or None if `ca` is None."""
    return ssl.create_default_context(cafile=str(ca)) if ca else None


def validate_table_name(table: str) -> str:
    """Return the table name if it is safe to use in a statement. Otherwise, raise ValueError."""
    if not re.fullmatch(r"[a-z_][a-z0-9_]{0,63}", table):
        raise ValueError(f"not a plain table name: {table!r}")
    return table


def create_table(connection: pymysql.Connection, table: str = "ledger") -> None:
    """Create the table unless it exists. Raises pymysql.MySQLError."""
    columns = "id BIGINT PRIMARY KEY, writer INT NOT NULL, sequence INT NOT NULL, payload VARCHAR(200) NOT NULL"
    with connection.cursor() as cursor:
        cursor.execute(f"CREATE TABLE IF NOT EXISTS {validate_table_name(table)} ({columns}) ENGINE = InnoDB")


def read_rows(
    host: str,
    port: int,
    user: str,
    password: str,
    schema: str,
    ca: Path | None,
    table: str = "ledger",
    setup_sql: str = "",
) -> list[Row]:
    """Return all rows of one node, ordered by id.

    `setup_sql` is a statement to run first, such as `SET SESSION wsrep_sync_wait = 1` for a node that may lag.
    Raises pymysql.MySQLError.
    """
    connection = connect(host, port, user, password, schema, tls_context(ca), READ_TIMEOUT)
    with closing(connection), connection.cursor() as cursor:
        if setup_sql:
            cursor.execute(setup_sql)
        cursor.execute(f"SELECT id, writer, sequence FROM {validate_table_name(table)} ORDER BY id")
        return [Row(*row) for row in cursor]


def classify_error(error: Exception) -> str:
    """Return `refused` if the statement was certainly not committed, otherwise `unknown`."""
    code = error.args[0] if isinstance(error, pymysql.MySQLError) and error.args else None
    return REFUSED if code in NOT_COMMITTED_ERRORS else UNKNOWN


def format_error(error: Exception) -> str:
    """Return the error in one short line."""
    return " ".join(f"{type(error).__name__} {error}".split())[:160]


@dataclass(frozen=True)
class Outcome:
    """The outcome of an insert.

    Attributes:
        kind: `ok`, `refused` or `unknown`.
        reason: The error, or "" on success.
        connection: The connection to use for the next insert, or None after a failure.
    """

    kind: str
    reason: str = ""
    connection: pymysql.Connection | None = None


def try_insert(
    connection: pymysql.Connection | None,
    open_connection: Callable[[], pymysql.Connection],
    statement: str,
    values: tuple[object, ...],
) -> Outcome:
    """Insert one row, and connect first if necessary. Every error is returned as an outcome.

    A failure closes the connection, so that the next attempt reconnects and can reach another node.
    """
    if connection is None:
        try:
            connection = open_connection()
        except Exception as error:  # the row was not sent yet, so it is not committed
            return Outcome(REFUSED, format_error(error))
    try:
        with connection.cursor() as cursor:
            inserted = cursor.execute(statement, values)
        if inserted == 1:
            return Outcome(OK, connection=connection)
        outcome = Outcome(UNKNOWN, f"the server reports {inserted} inserted rows")
    except Exception as error:  # after a lost connection, the driver raises more exceptions than it documents
        outcome = Outcome(classify_error(error), format_error(error))
    with suppress(Exception):
        connection.close()
    return outcome
