"""Run a restore test ("proof"): restore a backup, and compare every table with the live database."""

import time
from collections.abc import Mapping, Sequence
from typing import Any

from cluster_node.backup import binlogs, results
from cluster_node.backup.catalogue import binlogs_after, copy_before, copy_chain, fetched_position, replay_start
from cluster_node.backup.engines import get_engine
from cluster_node.backup.repository import Repository
from cluster_node.backup.restore_steps import replay, unpack_copies, unpack_logs
from cluster_node.backup.settings import Database, Settings, hold_lock
from cluster_node.backup.stopwatch import Stopwatch
from cluster_node.backup.temporary_folder import temporary_folder
from cluster_node.backup.temporary_server import TemporaryServer
from cluster_node.base.copy_source import COPY_TIMEOUT, SourceError
from cluster_node.base.errors import BusyError, RefusedError
from cluster_node.mysql import positions
from cluster_node.mysql.source_selection import query_states, usable_sources

FETCH_TIMEOUT = 300  # how long to wait for binary logs up to the position at which the tables are compared


def run_restore_test(settings: Settings, database: Database, repository: Repository) -> dict[str, Any]:
    """Run a restore test of the latest backup. Store and return the result, or raise RefusedError on failure."""
    name, engine = database["name"], get_engine(database)
    with hold_lock(f"prove-{name}", wait=False), temporary_folder(f"{name}-proof") as folder:
        stopwatch = Stopwatch()
        expected, node = table_digests(settings, database)
        stopwatch.finish("digests")
        position = expected["position"]
        fetch_until(settings, database, repository, position)
        backups, _ = repository.snapshots()
        copy = copy_before(backups, name, position=position)
        copies = copy_chain(backups, copy)
        logs = binlogs_after(backups, name, replay_start(copy), position, copy.history)
        stopwatch.finish("binlogs")
        size = unpack_copies(repository, engine, copies, folder)
        unpacked = unpack_logs(repository, logs, folder)
        stopwatch.finish("fetch")
        data = engine.prepare(copies, folder)
        stopwatch.finish("prepare")
        with TemporaryServer(engine, data) as server:
            stopwatch.finish("start")
            replay(server, database, unpacked, copy.position, goal=position)
            stopwatch.finish("replay")
            rows = compare_tables(server, expected["tables"])
            stopwatch.finish("compare")
        refuse_left_out(expected["left_out"])
        result = {
            "at": stopwatch.start_time, "id": copy.id, "chain": [backup.id for backup in copies],
            "binlogs": len(logs), "position": position, "against": node, "tables": len(expected["tables"]),
            "rows": rows, "bytes": size, "seconds": stopwatch.total(),
            "stages": stopwatch.stages,
        }  # fmt: skip
        repository.mark_proven([backup for backup in copies if not backup.proven])
        results.update(name, "proof", good=result, bad=None)
        return result


def table_digests(settings: Settings, database: Database) -> tuple[dict[str, Any], str]:
    """Return the digests of all live tables at one GTID position, and the name of the node that computed them."""
    nodes, errors = query_states(settings, database)
    for source in usable_sources(nodes):
        try:
            reply = source.get_json("/digests", COPY_TIMEOUT)
            position = positions.in_domain(reply["position"], database["domain"])
            return {**reply, "position": position}, source.name
        except SourceError as error:
            errors.append(str(error))
    raise RefusedError(f"no node can provide table digests: {'; '.join(errors) or 'none has recent data'}")


def fetch_until(settings: Settings, database: Database, repository: Repository, position: str) -> None:
    """Fetch binary logs until they reach a position."""
    deadline = time.monotonic() + FETCH_TIMEOUT
    while True:
        backups, _ = repository.snapshots()
        reached = fetched_position(backups, database["name"])
        if not reached:
            raise RefusedError(f"there is no copy of {database['name']} yet")
        if positions.reaches(reached, position):
            return
        if time.monotonic() > deadline:
            raise RefusedError(f"the downloaded binary logs end at {reached}, before {position}")
        try:
            binlogs.fetch(settings, database, repository)
        except BusyError:
            time.sleep(1)


def compare_tables(server: TemporaryServer, tables: Mapping[str, Mapping[str, Any]]) -> int:
    """Compare the restored tables with their expected digests, and return the total number of rows.

    Raises RefusedError with the names of the tables that differ.
    """
    mismatches, rows = [], 0
    for name, expected in tables.items():
        try:
            count, xor, total = server.query(server.engine.session_sql + expected["statement"])[0]
        except RefusedError as error:
            mismatches.append(f"{name} ({error})")
            continue
        if (int(count), f"{parse_number(xor):x}.{parse_number(total):x}") != (
            expected["rows"],
            expected["digest"],
        ):
            mismatches.append(f"{name} ({count} rows, {expected['rows']} at the source)")
        rows += int(count)
    if mismatches:
        raise RefusedError(f"the restored data differs from the database: {', '.join(mismatches)[:600]}")
    return rows


def refuse_left_out(tables: Sequence[str]) -> None:
    """Raise RefusedError if the database has tables whose rows its backups can lack."""
    if tables:
        raise RefusedError(
            f"the backups can lack the rows of tables that do not use InnoDB: {', '.join(tables)[:600]}. "
            "All other tables were restored correctly. Next: convert these tables to InnoDB"
        )


def parse_number(text: str) -> int:
    """Parse a number that the server printed. NULL, the result for an empty table, becomes 0."""
    return 0 if text == "NULL" else int(text)
