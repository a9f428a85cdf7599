"""Download a database's binary logs into the repository.

The logs can come from any node that has the transactions that follow the last backup. Losing one node therefore
leaves no gap in the backed-up logs.
"""

import io
import json
import secrets
import tarfile
import time
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from itertools import chain
from typing import Any

from cluster_node.backup import results
from cluster_node.backup.backup import BINLOGS, Backup, format_id_time, unfinished_snapshots
from cluster_node.backup.catalogue import fetched_position
from cluster_node.backup.histories import history_at
from cluster_node.backup.repository import Repository
from cluster_node.backup.settings import Database, Settings, hold_lock
from cluster_node.base.copy_source import CopySource, SourceError
from cluster_node.base.errors import RefusedError
from cluster_node.mysql import positions
from cluster_node.mysql.source_selection import (
    State,
    describe_unusable_nodes,
    query_states,
    sources_with_position,
    usable_sources,
)

MAX_ABOUT_BYTES = 1 << 16  # size limit of about.json, the first file in the stream
STATUS_PURGED = 410  # the HTTP status with which a node reports that it has purged the requested logs


class GapError(RefusedError):
    """No node still has the changes that follow the last download, so a new full backup is needed."""


def fetch(settings: Settings, database: Database, repository: Repository) -> Backup | None:
    """Download and store the binary logs that were written since the last download.

    Return None if there are no new changes, or if the database has no full backup yet. Raise GapError if the
    changes that follow the last download are lost, and RefusedError if they are only temporarily unavailable.
    """
    name = database["name"]
    with hold_lock(f"binlogs-{name}", wait=False):
        backups, others = repository.snapshots()
        repository.forget(unfinished_snapshots(others, name, (BINLOGS,)))
        after = fetched_position(backups, name)
        return fetch_after(settings, database, repository, after, history_at(backups, name)) if after else None


def fetch_after(
    settings: Settings, database: Database, repository: Repository, after: str, history: str
) -> Backup | None:
    """Fetch the binary logs that follow the position `after`. Use the first node that can provide them."""
    nodes, errors = query_states(settings, database)
    check_gtid_numbering(database["name"], nodes, after)
    sources, purged_count = sources_with_position(nodes, after), 0
    for source in sources:
        if positions.reaches(after, nodes[source]["position"]):
            results.record_no_changes(database["name"], after)
            return None
        try:
            return fetch_from(source, database, repository, after, history)
        except SourceError as error:
            errors.append(str(error))
            purged_count += error.code == STATUS_PURGED
    usable = usable_sources(nodes)
    if usable:
        reason = "; ".join(errors) or "no usable node has the same history"
    else:
        reason = describe_unusable_nodes(nodes, errors)
    node_positions = [state["position"] for state in nodes.values()]
    changes_lost = positions.is_lost(after, [nodes[source]["position"] for source in usable], node_positions)
    all_agree = len(nodes) == len(database["nodes"]) and purged_count == len(sources)
    error_class = GapError if changes_lost and all_agree else RefusedError
    raise error_class(f"no node of {database['name']} can send the binary logs after {after}: {reason}")


def check_gtid_numbering(name: str, nodes: Mapping[CopySource, State], after: str) -> None:
    """Raise RefusedError while nodes use the wrong GTID domain, and GapError after the domain was corrected.

    Galera nodes can use the wrong domain after all of them have crashed. Correcting the domain makes the GTID
    sequence numbers jump ahead (see galera/numbering.py), so a jump shows that the logs have a gap. A node is
    checked for a jump only if its transactions include the position `after`. On any other node, much higher
    numbers do not imply a gap.
    """
    if wrong_nodes := ", ".join(
        source.name for source in usable_sources(nodes) if nodes[source].get("wrong_domain")
    ):
        hint = "run: cluster up --full --only database"
        raise RefusedError(f"the writes to {name} are logged in the wrong GTID domain on {wrong_nodes}; {hint}")
    if any(
        positions.skips_writes(nodes[source]["position"], after) for source in sources_with_position(nodes, after)
    ):
        raise GapError(f"the binary logs of {name} have a gap after {after}, because all its nodes had crashed")


def fetch_from(
    source: CopySource, database: Database, repository: Repository, after: str, history: str
) -> Backup | None:
    """Download from `source` the binary logs that follow the position `after`. Return None if there are none."""
    name, run_id, started = database["name"], secrets.token_hex(8), time.time()
    chunks = source.stream("/binlogs", after=after)
    if chunks is None:
        results.record_no_changes(name, after)
        return None
    backup = Backup(
        id=f"{name}-{format_id_time(started)}-{BINLOGS}-{run_id[:4]}", database=name, kind=BINLOGS,
        at=round(started, 3), node=source.name, engine=database["engine"], topology=database["topology"],
        history=history,
    )  # fmt: skip
    about, chunks_with_about = read_about(chunks)
    backup = repository.put(backup, chunks_with_about, run_id)
    start, position = (positions.in_domain(about[key], database["domain"]) for key in ("start", "position"))
    start = start or after
    if not positions.reaches(after, start) or not positions.reaches(position, after):
        raise RefusedError(
            f"{source.name} sent binary logs from {start} to {position} instead of those after {after}"
        )
    backup = replace(backup, start=start, position=position, seconds=round(time.time() - started, 3))
    repository.commit(backup)
    results.record_backup(backup)
    return backup


def read_about(chunks: Iterator[memoryview]) -> tuple[Any, Iterable[memoryview]]:
    """Return the content of about.json (the first file in a stream of binary logs), and the complete stream."""
    first_chunk = next(chunks, memoryview(b""))
    with tarfile.open(fileobj=io.BytesIO(first_chunk[:MAX_ABOUT_BYTES]), mode="r:", errorlevel=2) as tar:
        info = tar.next()
        file = tar.extractfile(info) if info and info.name == "about.json" else None
        if file is None:
            raise RefusedError("the received stream contains no binary logs")
        return json.load(file), chain([first_chunk], chunks)
