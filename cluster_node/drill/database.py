"""Database access for the write test in ledger.py: connect, insert a row, and read the rows of one node."""

import re
import ssl
from collections.abc import Callable
from contextlib import closing, suppress
from dataclasses import dataclass
from pathlib import Path

import pymysql

from cluster_node.drill.verdict import OK, REFUSED, UNKNOWN, Row

PATIENCE = 2.0  # time limit in seconds for connecting, writing and reading
READ_PATIENCE = 30.0

# The errors that a server reports before a commit starts, or after a rollback. After any other error, the row may
# have been committed. Examples are 1180 (Galera does not know the outcome), 3101 (a member left the group after it
# had sent the row), 1062 (a proxy may have sent the row twice), and 1053, 1205, 1317 and 1927 (the connection was
# ended from outside).
SURELY_NOT_COMMITTED = frozenset(
    {
        1044,  # access denied to the schema
        1045,  # access denied
        1047,  # Galera: not ready
        1049,  # no such schema
        1142,  # no right to insert
        1146,  # no such table
        1213,  # deadlock, rolled back; if the row exists nevertheless, the ledger reports it as a phantom
        1227,  # no such privilege
        1290,  # read-only by option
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
    trust: ssl.SSLContext | None,
    read_timeout: float = PATIENCE,
) -> pymysql.Connection:
    """Return a connection with autocommit.

    Args:
        trust: The TLS context that checks the server's certificate against the address, or None for no TLS.
        read_timeout: The time limit for an answer, in seconds.

    Raises:
        pymysql.MySQLError: The connection or the login failed.
        ValueError, OSError: Something failed before the connection was attempted.
    """
    # mysql_native_password works, and caching_sha2_password works with TLS. Without TLS, caching_sha2_password
    # would need the package cryptography. MariaDB's ed25519 would need PyNaCl, which is not a dependency.
    return pymysql.connect(
        host=address,
        port=port,
        user=user,
        password=password,
        database=schema,
        ssl=trust,
        ssl_disabled=trust is None,
        autocommit=True,
        connect_timeout=PATIENCE,
        read_timeout=read_timeout,
        write_timeout=PATIENCE,
    )


def trusting(ca: Path | None) -> ssl.SSLContext | None:
    """Return a TLS context that trusts the authority in the PEM file `ca`, or None if `ca` is None."""
    return ssl.create_default_context(cafile=str(ca)) if ca else None


def named(table: str) -> str:
    """Return a table name that is safe in a statement. Raises ValueError for other names."""
    if not re.fullmatch(r"[a-z_][a-z0-9_]{0,63}", table):
        raise ValueError(f"not a plain table name: {table!r}")
    return table


def prepare(connection: pymysql.Connection, table: str = "ledger") -> None:
    """Create the table unless it exists. Raises pymysql.MySQLError."""
    columns = "id BIGINT PRIMARY KEY, writer INT NOT NULL, sequence INT NOT NULL, payload VARCHAR(200) NOT NULL"
    with connection.cursor() as cursor:
        cursor.execute(f"CREATE TABLE IF NOT EXISTS {named(table)} ({columns}) ENGINE = InnoDB")


def read_rows(
    host: str,
    port: int,
    user: str,
    password: str,
    schema: str,
    ca: Path | None,
    table: str = "ledger",
    before: str = "",
) -> list[Row]:
    """Return all rows of one node, ordered by id.

    `before` is a statement to run first, for example `SET SESSION wsrep_sync_wait = 1` for a node that may lag.
    Raises pymysql.MySQLError.
    """
    connection = connect(host, port, user, password, schema, trusting(ca), READ_PATIENCE)
    with closing(connection), connection.cursor() as cursor:
        if before:
            cursor.execute(before)
        cursor.execute(f"SELECT id, writer, sequence FROM {named(table)} ORDER BY id")
        return [Row(*row) for row in cursor]


def kind_of(error: Exception) -> str:
    """Return `refused` if the statement was certainly not committed, else `unknown`."""
    code = error.args[0] if isinstance(error, pymysql.MySQLError) and error.args else None
    return REFUSED if code in SURELY_NOT_COMMITTED else UNKNOWN


def short_text(error: Exception) -> str:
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


def attempt(
    connection: pymysql.Connection | None,
    open_one: Callable[[], pymysql.Connection],
    statement: str,
    values: tuple[object, ...],
) -> Outcome:
    """Insert one row, and connect first if necessary. Every error is returned as an outcome.

    A failure closes the connection, so that the next attempt reconnects and can reach another node.
    """
    if connection is None:
        try:
            connection = open_one()
        except Exception as error:  # the row was not sent yet, so it is not committed
            return Outcome(REFUSED, short_text(error))
    try:
        with connection.cursor() as cursor:
            inserted = cursor.execute(statement, values)
        if inserted == 1:
            return Outcome(OK, connection=connection)
        outcome = Outcome(UNKNOWN, f"the server counts {inserted} rows")
    except Exception as error:  # after a lost connection, the driver raises more exceptions than it documents
        outcome = Outcome(kind_of(error), short_text(error))
    with suppress(Exception):
        connection.close()
    return outcome
