"""Compute a digest of every table at one position. A digest does not depend on the order of the rows."""

from collections.abc import Iterable, Iterator
from typing import Any

from cluster_node.backup_source.database import connect
from cluster_node.backup_source.engine import Engine
from cluster_node.backup_source.errors import RequestError
from cluster_node.base.mysql import Server

SECONDS = 6 * 3600.0
TABLES = """SELECT table_schema, table_name FROM information_schema.tables
    WHERE table_type = 'BASE TABLE' AND engine = 'InnoDB' AND table_schema NOT IN ('mysql', 'sys')
    ORDER BY 1, 2"""
OTHERS = """SELECT CONCAT(table_schema, '.', table_name) FROM information_schema.tables
    WHERE table_type = 'BASE TABLE' AND COALESCE(engine, '') <> 'InnoDB'
    AND table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') ORDER BY 1"""


def digests(engine: Engine) -> dict[str, Any]:
    """Return the position, the digest of each table, and the tables left out because they are not InnoDB.

    The format is {position, tables: {schema.table: {rows, digest, statement}}, left_out: [schema.table]}.
    """
    with connect(SECONDS) as server:
        server.execute(engine.session)
        server.execute("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ")
        statements = dict(table_statements(engine, server))
        left_out = [str(*row.values()) for row in server.rows(OTHERS)]
        position = engine.begin_snapshot(server)
        if not position:
            raise RequestError("the server does not report its position", 503)
        tables = {name: digest(server, sql) for name, sql in statements.items()}
        server.execute("ROLLBACK")
    return {"position": position, "tables": tables, "left_out": left_out}


def table_statements(engine: Engine, server: Server) -> Iterator[tuple[str, str]]:
    """Yield the name of each application table, and the query that returns its digest."""
    for schema, table in (row.values() for row in server.rows(TABLES)):
        columns = [
            (str(name), str(kind)) for name, kind in map(dict.values, server.rows(engine.columns, schema, table))
        ]
        yield f"{schema}.{table}", statement(engine, schema, table, columns)


def statement(engine: Engine, schema: str, table: str, columns: Iterable[tuple[str, str]]) -> str:
    """Return the query for a table's digest: the row count, and the XOR and the sum of a 60-bit hash per row.

    The XOR alone would miss a pair of identical rows. The sum alone would miss rows that were replaced by others
    with the same total. Each value is hashed separately, because a concatenation longer than max_allowed_packet
    becomes NULL. `columns` has the name and type of each column.
    """
    values = ", ".join(f"COALESCE({engine.hash.format(exact(*each))}, 'NULL')" for each in columns)
    hashed = engine.hash.format(f"CONCAT_WS('/', {values})")
    row = f"CAST(CONV(LEFT({hashed}, 15), 16, 10) AS UNSIGNED)"
    return f"SELECT COUNT(*), BIT_XOR({row}), SUM({row}) FROM {quoted(schema)}.{quoted(table)}"


def exact(column: str, kind: str) -> str:
    """Return the expression for the exact value of a column. As text, a FLOAT has only 6 digits."""
    return f"{quoted(column)} + 0e0" if kind == "float" else quoted(column)


def quoted(name: str) -> str:
    """Return a name quoted for SQL."""
    return "`" + name.replace("`", "``") + "`"


def digest(server: Server, sql: str) -> dict[str, Any]:
    """Return the digest of a table and the query for it. A restore test repeats the query on the restored copy."""
    count, xor, total = server.rows(sql)[0].values()
    return {"rows": int(count), "digest": f"{int(xor or 0):x}.{int(total or 0):x}", "statement": sql}
