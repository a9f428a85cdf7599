"""Compute a digest of every table, all at the same GTID position. A digest does not depend on the row order."""

from collections.abc import Iterable
from typing import Any, NamedTuple

from cluster_node.backup_source.database import connect
from cluster_node.backup_source.engine import Engine
from cluster_node.backup_source.errors import RequestError
from cluster_node.base.mysql import Server

QUERY_TIMEOUT = 6 * 3600.0
TABLES_QUERY = """SELECT table_schema, table_name, table_type, COALESCE(engine, '')
    FROM information_schema.tables WHERE table_type IN ('BASE TABLE', 'SYSTEM VERSIONED', 'SEQUENCE')
    AND table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') ORDER BY 1, 2"""


class Table(NamedTuple):
    """An application's table, with its type and storage engine as information_schema names them."""

    schema: str
    name: str
    kind: str
    storage: str

    def __str__(self) -> str:
        return f"{self.schema}.{self.name}"

    @property
    def is_volatile(self) -> bool:
        """Return whether a restart of the server changes the rows, so that only the table can be restored."""
        return self.kind == "SEQUENCE" or self.storage == "MEMORY"


def compute_digests(engine: Engine) -> dict[str, Any]:
    """Return the position, the digest of each table, and the names of the tables whose rows backups can lack.

    The format is {position, tables: {schema.table: {rows, digest, statement}}, left_out: [schema.table]}.
    Only InnoDB has snapshots. Other tables are locked against writes while they are read.
    """
    with connect(QUERY_TIMEOUT) as server, connect(QUERY_TIMEOUT) as locking:
        for session in (server, locking):
            session.execute(engine.session_sql)
        server.execute("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ")
        tables = [Table(*map(str, row.values())) for row in server.rows(TABLES_QUERY)]
        others = [table for table in tables if table.storage != "InnoDB"]
        left_out = [] if engine.backs_up_all_engines(server) else others
        locked = [table for table in others if table not in left_out and not table.is_volatile]
        statements = {table: table_query(engine, server, table) for table in tables if table not in left_out}
        if locked:
            locking.execute("LOCK TABLES " + ", ".join(f"{quote_table(*table[:2])} READ" for table in locked))
        position = engine.begin_snapshot(server)
        if not position:
            raise RequestError("the server does not report its position", 503)
        digests = {str(table): compute_digest(locking, statements.pop(table)) for table in locked}
        locking.execute("UNLOCK TABLES")
        digests |= {str(table): compute_digest(server, sql) for table, sql in statements.items()}
        server.execute("ROLLBACK")
    return {"position": position, "tables": digests, "left_out": list(map(str, left_out))}


def table_query(engine: Engine, server: Server, table: Table) -> str:
    """Return the query for a table's digest. Of a volatile table, it checks only that the columns exist."""
    rows = server.rows(engine.columns_query, table.schema, table.name)
    columns = [(str(name), str(data_type)) for name, data_type in map(dict.values, rows)]
    return digest_query(engine, table.schema, table.name, columns) + (" WHERE FALSE" if table.is_volatile else "")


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
    return f"SELECT COUNT(*), BIT_XOR({row}), SUM({row}) FROM {quote_table(schema, table)}"


def exact_value_sql(column: str, data_type: str) -> str:
    """Return SQL for a column's exact value. A FLOAT prints with only 6 digits, so it is cast to DOUBLE."""
    return f"{quote_identifier(column)} + 0e0" if data_type == "float" else quote_identifier(column)


def quote_table(schema: str, table: str) -> str:
    """Return a table's full name quoted for SQL."""
    return f"{quote_identifier(schema)}.{quote_identifier(table)}"


def quote_identifier(name: str) -> str:
    """Return a name quoted for SQL."""
    return "`" + name.replace("`", "``") + "`"


def compute_digest(server: Server, sql: str) -> dict[str, Any]:
    """Return a table's digest together with its query. A restore test repeats the query on the restored data."""
    count, xor, total = server.rows(sql)[0].values()
    return {"rows": int(count), "digest": f"{int(xor or 0):x}.{int(total or 0):x}", "statement": sql}
