"""Print, as JSON, what this node's database server has that an edit of the topology could harm.

The output has the keys:
    database: The name of the cluster's database that the server is running, or "".
    connected: The accounts that have a session over the network.
    tables: The [schema, table] of each MariaDB table that does not use InnoDB.
"""

import json
import re
import subprocess
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

DATA = Path("/var/lib/mysql")
SYSTEM_SCHEMAS = {"mysql", "performance_schema", "sys"}
CLIENTS = (("mariadb", "--no-defaults", "--skip-ssl"), ("mysql", "--no-defaults"))
CERTIFICATE = re.compile(r"^/etc/cluster/certificates/database-([^/]+)/")
SERVER_QUERY = "SELECT @@ssl_cert; SELECT DISTINCT user FROM information_schema.processlist WHERE host LIKE '%:%'"
# A table's .frm file names its engine by a number (enum legacy_db_type in MariaDB's sql/handler.h). Unlike
# information_schema, these files can be read while the server is stopped, and without opening each table.
TABLE_MARK, ENGINE_AT, PARTITIONS_ENGINE_AT = b"\xfe\x01", 3, 61
INNODB, PARTITIONED = 12, 20


def query(sql: str) -> "list[str]":
    """Return the rows of a statement; none if it fails, or if no server is running."""
    for client in CLIENTS:
        command = [*client, "--connect-timeout=3", "-BNe", sql]
        with suppress(OSError, subprocess.SubprocessError):
            done = subprocess.run(command, capture_output=True, text=True, timeout=10, check=True)
            return done.stdout.splitlines()
    return []


def running_server() -> "dict[str, object]":
    """Return `database` and `connected`. In each mode, the server's certificate is named after the database."""
    certificate, *users = (query(SERVER_QUERY) if DATA.is_dir() else []) or [""]
    match = CERTIFICATE.match(certificate)
    return {"database": match[1] if match else "", "connected": users}


def lacks_innodb(path: Path) -> bool:
    """Return whether a .frm file describes a table of another engine than InnoDB. Views have such files too."""
    try:
        with path.open("rb") as file:
            header = file.read(PARTITIONS_ENGINE_AT + 1)
    except FileNotFoundError:  # the table has just been dropped
        return False
    if not header.startswith(TABLE_MARK) or len(header) <= PARTITIONS_ENGINE_AT:
        return False
    return header[PARTITIONS_ENGINE_AT if header[ENGINE_AT] == PARTITIONED else ENGINE_AT] != INNODB


def other_tables() -> "Iterator[list[str]]":
    """Yield the schema and the name of each application table that does not use InnoDB."""
    for path in sorted(DATA.glob("*/*.frm")):
        if path.parent.name not in SYSTEM_SCHEMAS and not path.name.startswith("#") and lacks_innodb(path):
            names = (path.parent.name, path.stem)
            yield [re.sub("@([0-9a-f]{4})", lambda code: chr(int(code[1], 16)), name) for name in names]


def main() -> None:
    """Print the JSON object that the module's docstring describes."""
    print(json.dumps({**running_server(), "tables": list(other_tables())}))
