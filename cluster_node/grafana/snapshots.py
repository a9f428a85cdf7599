"""Write, test and restore snapshots of Grafana's database. Usage: grafana-snapshots STEP [FOLDER [TARGET]].

The steps are count, write, prove and put (cluster_cli/contract/snapshots.py). An entry is a row of any table.
"""

import json
import shutil
import sqlite3
from contextlib import closing
from pathlib import Path

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.steps import run_step

DATABASE, ACCOUNT = "/var/lib/grafana/grafana.db", "grafana"
SNAPSHOT_FILE, ROWS_FILE = "grafana.db", "rows.json"
LOCK_SECONDS = 60


def reading(path: str) -> "closing[sqlite3.Connection]":
    """Open a database without changing or creating it."""
    return closing(sqlite3.connect(f"{Path(path).as_uri()}?mode=ro", timeout=LOCK_SECONDS, uri=True))


def count_rows(database: sqlite3.Connection) -> dict[str, int]:
    """Return the number of rows in each table."""
    tables = database.execute("""SELECT name, replace(name, '"', '""') FROM sqlite_master WHERE type = 'table'""")
    return {
        name: database.execute(f'SELECT count(*) FROM "{quoted}"').fetchone()[0]  # noqa: S608
        for name, quoted in tables.fetchall()
    }


def count() -> int:
    """Return the number of rows."""
    with reading(DATABASE) as database:
        return sum(count_rows(database).values())


def write(folder: str) -> None:
    """Copy the database while Grafana runs, and count its rows in the same transaction."""
    with reading(DATABASE) as database, closing(sqlite3.connect(f"{folder}/{SNAPSHOT_FILE}")) as copy:
        database.execute("BEGIN")
        rows = count_rows(database)
        database.backup(copy)
        copy.execute("PRAGMA journal_mode = DELETE")  # so that it can be read in a read-only directory
    Path(folder, ROWS_FILE).write_text(json.dumps(rows), encoding="utf-8")


def prove(folder: str) -> dict[str, int]:
    """Check the structure of a snapshot, and compare its rows with the original's count. Raises RefusedError."""
    with reading(f"{folder}/{SNAPSHOT_FILE}") as database:
        if (verdict := database.execute("PRAGMA integrity_check").fetchone()[0]) != "ok":
            raise RefusedError(f"the snapshot is damaged: {verdict}")
        rows = count_rows(database)
    if different := rows.items() ^ read_json(f"{folder}/{ROWS_FILE}").items():
        raise RefusedError(f"the table {min(different)[0]} has another number of rows than Grafana had")
    return {"entries": sum(rows.values()), "compared": sum(rows.values())}


def put(folder: str, target: str) -> None:
    """Create the database below `target` from a snapshot."""
    path = Path(f"{target}{DATABASE}")
    path.parent.mkdir(parents=True, exist_ok=True)
    path.touch(0o640)
    shutil.copyfile(f"{folder}/{SNAPSHOT_FILE}", path)
    shutil.chown(path, ACCOUNT, ACCOUNT)


def main() -> None:
    """Execute the step that the command line names."""
    run_step(__doc__, {step.__name__: step for step in (count, write, prove, put)}, sqlite3.Error)
