"""Compute a digest of every table, all at the same GTID position. A digest does not depend on the row order."""

from collections.abc import Iterable, Iterator
from typing import Any

from cluster_node.backup_source.database import connect
from cluster_node.backup_source.engine import Engine
from cluster_node.backup_source.errors import RequestError
from cluster_node.base.mysql import Server

QUERY_TIMEOUT = 6 * 3600.0
INNODB_TABLES_QUERY = """SELECT table_schema, table_name FROM information_schema.tables
    WHERE table_type = 'BASE TABLE' AND engine = 'InnoDB' AND table_schema NOT IN ('mysql', 'sys')
    ORDER BY 1, 2"""
OTHER_TABLES_QUERY = """SELECT CONCAT(table_schema, '.', table_name) FROM information_schema.tables
    WHERE table_type = 'BASE TABLE' AND COALESCE(engine, '') <> 'InnoDB'
    AND table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') ORDER BY 1"""


def compute_digests(engine: Engine) -> dict[str, Any]:
    """Return the position, the digest of each InnoDB table, and the names of the other tables, which are skipped.

    The format is {position, tables: {schema.table: {rows, digest, statement}}, left_out: [schema.table]}.
    """
    with connect(QUERY_TIMEOUT) as server:
        server.execute(engine.session_sql)
        server.execute("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ")
        statements = dict(digest_queries(engine, server))
        left_out = [str(*row.values()) for row in server.rows(OTHER_TABLES_QUERY)]
        position = engine.begin_snapshot(server)
        if not position:
            raise RequestError("the server does not report its position", 503)
        tables = {name: compute_digest(server, sql) for name, sql in statements.items()}
        server.execute("ROLLBACK")
    return {"position": position, "tables": tables, "left_out": left_out}


def digest_queries(engine: Engine, server: Server) -> Iterator[tuple[str, str]]:
    """Yield the name of each application table, and the query that returns its digest."""
    for schema, table in (row.values() for row in server.rows(INNODB_TABLES_QUERY)):
        columns = [
            (str(name), str(data_type))
            for name, data_type in map(dict.values, server.rows(engine.columns_query, schema, table))
        ]
        yield f"{schema}.{table}", digest_query(engine, schema, table, columns)


def digest_query(engine: Engine, schema: str, table: str, columns: Iterable[tuple[str, str]]) -> str:
    """Return the query for a table's digest: the row count, and the XOR and the sum of the 60-bit row hashes.

    The XOR alone would miss a pair of identical rows. The sum alone would miss rows that were replaced by others
    whose hashes have the same sum.

    The values of a row are hashed separately before they are concatenated. Otherwise the concatenation could
    exceed max_allowed_packet, and would then become NULL. `columns` holds the name and type of each column.
    """
    values = ", ".join(
        f"COALESCE({engine.hash_expression.format(exact_value_sql(*column))}, 'NULL')" for column in columns
    )
    hashed = engine.hash_expression.format(f"CONCAT_WS('/', {values})")
    row = f"CAST(CONV(LEFT({hashed}, 15), 16, 10) AS UNSIGNED)"
    return f"SELECT COUNT(*), BIT_XOR({row}), SUM({row}) FROM {quote_identifier(schema)}.{quote_identifier(table)}"


def exact_value_sql(column: str, data_type: str) -> str:
    """Return SQL for a column's exact value. A FLOAT prints with only 6 digits, so it is cast to DOUBLE."""
    return f"{quote_identifier(column)} + 0e0" if data_type == "float" else quote_identifier(column)


def quote_identifier(name: str) -> str:
    """Return a name quoted for SQL."""
    return "`" + name.replace("`", "``") + "`"


def compute_digest(server: Server, sql: str) -> dict[str, Any]:
    """Return a table's digest together with its query. A restore test repeats the query on the restored data."""
    count, xor, total = server.rows(sql)[0].values()
    return {"rows": int(count), "digest": f"{int(xor or 0):x}.{int(total or 0):x}", "statement": sql}
