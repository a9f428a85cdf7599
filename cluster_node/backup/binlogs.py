"""Download binary logs. Any node with the same history can provide them, so a lost node leaves no gap."""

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
from cluster_node.backup.backup import BINLOGS, Backup, time_in_id, unfinished
from cluster_node.backup.catalogue import fetched_position
from cluster_node.backup.histories import history_at
from cluster_node.backup.repository import Repository
from cluster_node.backup.settings import Database, Settings, held
from cluster_node.base.copy_source import CopySource, SourceError
from cluster_node.base.errors import RefusedError
from cluster_node.mysql import positions
from cluster_node.mysql.source_selection import State, continuing, states, usable

MAX_ABOUT_BYTES = 1 << 16  # size limit of about.json, the first file in the stream
PURGED = 410  # the HTTP status with which a node reports that it has purged the requested logs


class GapError(RefusedError):
    """The changes that follow the last download are gone from all nodes. Backups need a new full copy."""


def fetch(settings: Settings, database: Database, repository: Repository) -> Backup | None:
    """Download and store the binary logs that were written since the last download.

    Return None if there are no new changes, or if the database has no copy yet. Raise GapError if the next changes
    are lost, and RefusedError if they are only unavailable at the moment.
    """
    name = database["name"]
    with held(f"binlogs-{name}", wait=False):
        backups, others = repository.snapshots()
        repository.forget(unfinished(others, name, (BINLOGS,)))
        after = fetched_position(backups, name)
        return fetch_after(settings, database, repository, after, history_at(backups, name)) if after else None


def fetch_after(
    settings: Settings, database: Database, repository: Repository, after: str, history: str
) -> Backup | None:
    """Fetch the binary logs after a position from the first node that can provide them."""
    nodes, errors = states(settings, database)
    refuse_other_numbering(database["name"], nodes, after)
    sources, purged = continuing(nodes, after), 0
    for source in sources:
        if positions.reaches(after, nodes[source]["position"]):
            results.record_no_changes(database["name"], after)
            return None
        try:
            return fetch_from(source, database, repository, after, history)
        except SourceError as error:
            errors.append(str(error))
            purged += error.code == PURGED
    reason = "; ".join(errors) or "no usable node has the same history"
    reported = [state["position"] for state in nodes.values()]
    lost = positions.is_lost(after, [nodes[source]["position"] for source in usable(nodes)], reported)
    all_agree = len(nodes) == len(database["nodes"]) and purged == len(sources)
    kind = GapError if lost and all_agree else RefusedError
    raise kind(f"no node of {database['name']} can continue after {after}: {reason}")


def refuse_other_numbering(name: str, nodes: Mapping[CopySource, State], after: str) -> None:
    """Raise RefusedError while nodes use the wrong GTID domain, and GapError once they have corrected it.

    See galera/numbering.py. Nodes that cannot continue after the position may have higher numbers without a gap.
    """
    if wrong := ", ".join(source.name for source in usable(nodes) if nodes[source].get("wrong_domain")):
        hint = "run: cluster up --full --only database"
        raise RefusedError(f"the writes to {name} are logged in the wrong GTID domain on {wrong}; {hint}")
    if any(positions.skips_writes(nodes[source]["position"], after) for source in continuing(nodes, after)):
        raise GapError(f"the binary logs of {name} have a gap after {after}, because all its nodes had crashed")


def fetch_from(
    source: CopySource, database: Database, repository: Repository, after: str, history: str
) -> Backup | None:
    """Download the binary logs after a position from `source`. Return None if there are no new changes."""
    name, run, began = database["name"], secrets.token_hex(8), time.time()
    chunks = source.stream("/binlogs", after=after)
    if chunks is None:
        results.record_no_changes(name, after)
        return None
    backup = Backup(
        id=f"{name}-{time_in_id(began)}-{BINLOGS}-{run[:4]}", database=name, kind=BINLOGS, at=round(began, 3),
        node=source.name, engine=database["engine"], topology=database["topology"], history=history,
    )  # fmt: skip
    about, chunks_with_about = read_about(chunks)
    backup = repository.put(backup, chunks_with_about, run)
    start, position = (positions.in_domain(about[key], database["domain"]) for key in ("start", "position"))
    start = start or after
    if not positions.reaches(after, start) or not positions.reaches(position, after):
        raise RefusedError(
            f"{source.name} sent binary logs from {start} to {position} instead of those after {after}"
        )
    backup = replace(backup, start=start, position=position, seconds=round(time.time() - began, 3))
    repository.commit(backup)
    results.record_backup(backup)
    return backup


def read_about(chunks: Iterator[memoryview]) -> tuple[Any, Iterable[memoryview]]:
    """Return the content of about.json (the first file in a stream of binary logs), and the complete stream."""
    first = next(chunks, memoryview(b""))
    with tarfile.open(fileobj=io.BytesIO(first[:MAX_ABOUT_BYTES]), mode="r:", errorlevel=2) as tar:
        info = tar.next()
        file = tar.extractfile(info) if info and info.name == "about.json" else None
        if file is None:
            raise RefusedError("the received stream has no binary logs")
        return json.load(file), chain([first], chunks)
