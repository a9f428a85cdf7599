"""Read this node's binary logs, and save the writes of this site that never reached the other site."""

import json
import os
import re
import subprocess
import tempfile
from collections import Counter
from collections.abc import Iterable, Iterator
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import write_atomically
from cluster_node.base.mysql import Server
from cluster_node.mariadb import gtid
from cluster_node.mysql import positions
from cluster_node.sites.engines.choice import create_engine
from cluster_node.sites.settings import read_pair
from cluster_node.sites.store import STATE_FOLDER

FOLDER = f"{STATE_FOLDER}/extra-writes"
DATA = "/var/lib/mysql"
# Patterns for the output of mariadb-binlog and mysqlbinlog with --verbose. The first pattern matches the header
# of a transaction. Only MariaDB prints the GTID in that header.
TRANSACTION = re.compile(rb"#\d{6} +[\d:]+ server id .*\tGTID(?: (\d+-\d+-\d+)|\t)")
SCHEMA_CHANGE = re.compile(rb" ddl|\trbr_only=no")
ROW = re.compile(rb"### (INSERT|UPDATE|DELETE)(?: INTO| FROM)? (`.*`)$")
TABLE_MAP, HISTORY_TABLE = b"\tTable_map: ", b"\tTable_map: `mysql`.`cluster_site` "
# Statements that set the old GTID are removed, so that the writes get new GTIDs when the active site applies them.
OLD_GTID = re.compile(rb"(/\*M?!\d+ )?SET @@session\.(gtid_domain_id|gtid_seq_no|server_id) ?=", re.IGNORECASE)
# MySQL must be told to assign new GTIDs. Otherwise, it refuses the writes.
NEXT_GTID, NEW_GTID = b"SET @@SESSION.GTID_NEXT=", b"SET @@SESSION.GTID_NEXT= 'AUTOMATIC'/*!*/;\n"


class Summary:
    """Counts the transactions, schema changes and changed rows in the lines that pass through it."""

    def __init__(self, domain: int) -> None:
        self.domain = domain
        self.transactions = self.schema_changes = 0
        self.rows: dict[str, Counter[str]] = {}

    def count(self, lines: Iterable[bytes]) -> Iterator[bytes]:
        """Update the counts, and yield the lines without the statements that set the old GTIDs."""
        for line in lines:
            if match := TRANSACTION.match(line):
                self.transactions += not match[1] or gtid.parse_one(match[1].decode()).domain == self.domain
                self.schema_changes += bool(SCHEMA_CHANGE.search(line, match.end()))
            elif match := ROW.match(line):
                table = match[2].decode(errors="replace").replace("`", "")
                self.rows.setdefault(table, Counter())[match[1].decode().lower()] += 1
            if line.startswith(NEXT_GTID):
                yield NEW_GTID
            elif not OLD_GTID.match(line):
                yield line


def skip_history_writes(lines: Iterable[bytes]) -> Iterator[bytes]:
    """Yield the lines, but skip the transactions that record a new history (see `History` in state.py).

    Such transactions must not be applied to the other site. They are recognised by the table that they change, so
    the lines of each transaction are buffered until a line names a table.
    """
    buffered: list[bytes] = []
    skipping = False
    for line in lines:
        if skipping:
            skipping = not line.startswith(b"COMMIT")
        elif TRANSACTION.match(line):
            yield from (*buffered, line)
            buffered = [b""]
        elif buffered and TABLE_MAP in line:
            skipping = HISTORY_TABLE in line
            yield from () if skipping else (*buffered, line)
            buffered = []
        elif buffered:
            buffered.append(line)
        else:
            yield line
    yield from buffered


def save(pair_name: str, fork: str, name: str) -> dict[str, Any]:
    """Write all transactions after `fork`, the last position that both sites share, to NAME.sql. Return a summary.

    The summary is also written to NAME.json. Raises RefusedError if a transaction is missing from the logs.
    """
    pair = read_pair(pair_name)
    with Server() as server:
        position = create_engine(pair).position(server)
        logs = logs_after(server, fork)
    os.makedirs(FOLDER, mode=0o700, exist_ok=True)
    path, summary = f"{FOLDER}/{name}.sql", Summary(pair.domain)
    with tempfile.TemporaryFile() as errors, open(f"{path}.new", "wb") as file:
        with subprocess.Popen([*binlog_command(fork), *logs], stdout=subprocess.PIPE, stderr=errors) as process:
            file.writelines(summary.count(skip_history_writes(process.stdout or ())))
        file.flush()
        os.fsync(file.fileno())
        errors.seek(0)
        message = errors.read().decode(errors="replace").strip()[-300:]
    # The exit code can be 1 although the output is complete, so count the transactions instead.
    if summary.transactions < (expected := positions.distance(position, fork)):
        raise RefusedError(
            f"its binary logs have only {summary.transactions} of {expected} transactions. {message}"
        )
    os.replace(f"{path}.new", path)
    counts = {"transactions": summary.transactions, "schema_changes": summary.schema_changes, "rows": summary.rows}
    result = {"file": path, "after": fork, "until": position, **counts}
    write_atomically(f"{FOLDER}/{name}.json", json.dumps(result) + "\n", 0o600)
    return result


def binlog_command(fork: str) -> list[str]:
    """Return the command that prints the transactions after the position `fork`."""
    if positions.is_gtid_set(fork):
        return ["mysqlbinlog", "--no-defaults", "--verbose", f"--exclude-gtids={fork}"]
    return ["mariadb-binlog", "--no-defaults", "--verbose", "--skip-gtid-strict-mode", f"--start-position={fork}"]


def logs_after(server: Server, fork: str) -> list[str]:
    """Return the paths of the binary logs that have transactions after the position `fork`, oldest first."""
    paths: list[str] = []
    for row in reversed(server.rows("SHOW BINARY LOGS")):
        paths.insert(0, os.path.join(DATA, row["Log_name"]))
        if begins_before(server, row["Log_name"], fork):
            break
    return paths


def begins_before(server: Server, log: str, fork: str) -> bool:
    """Return whether the binary logs before `log` have no transaction after the position `fork`."""
    if positions.is_gtid_set(fork):
        events = server.rows("SHOW BINLOG EVENTS IN %s LIMIT 5", log)
        return all(positions.reaches(fork, row["Info"]) for row in events if row["Event_type"] == "Previous_gtids")
    start_position = server.value("SELECT BINLOG_GTID_POS(%s, 4)", log)
    return bool(start_position) and gtid.has_all_after(start_position, "", fork)
