"""Describe a backup, and convert the description to and from the tags of its restic snapshot.

A snapshot counts as a backup only if its tags say that it is complete. A "copy" is a full or incremental backup of
a database's data files.

Tags cannot be changed while the repository is being checked, nor, from restic 0.17 on, while any backup is
running. They are then stored in a "record": a small second snapshot whose tag `data:ID` names the snapshot to
which its other tags apply.
"""

import base64
import json
import time
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from typing import Any

from cluster_node.base.errors import RefusedError

COMPLETE, META_PREFIX, PROVEN, DATA_PREFIX = "whole", "meta:", "proven", "data:"  # tags
FULL, INCREMENTAL, BINLOGS, RESTORED = "full", "incremental", "binlogs", "restored"
# The kinds of backups that contain no database: the control machine's files, and the files of nodes.
CLUSTER, FILES = "cluster", "files"
COPY_KINDS = (FULL, INCREMENTAL)
RESTIC_FIELDS = ("snapshot", "records")  # the fields of a backup that only locate it in the repository
Snapshot = tuple[str, Sequence[str]]  # id and tags


class BrokenBackupError(RefusedError):
    """A backup cannot be restored."""


@dataclass(frozen=True)
class Backup:
    """One backup.

    Attributes:
        kind: `full` or `incremental` (a copy of the data files), `binlogs`, `cluster`, `files` or `restored`.
            An entry of the kind `restored` is a "mark": it records that a new history began. A history is a
            series of backups that continue each other, without a restore or a gap in between (see histories.py).
        at: When the backup began, in seconds since 1970.
        base: For an incremental copy, the id of the copy on which it builds.
        lineage: An id that identifies the source node's data files. The log sequence numbers `from_lsn` and
            `to_lsn` refer to those files.
        start: For binary logs, the GTID position at which they begin. For a copy whose exact position is unknown,
            the earliest position that its data can have.
        position: For binary logs, the GTID position at which they end. For a copy, the position of its data, or
            the latest possible position if `start` is set. For a mark, the reason for the new history.
        topology: A hash of the database's description in the topology.
        digest: The SHA-256 of all bytes of the backup.
        history: The id of this backup's history. A history has the id of the mark that begins it, and the first
            history has the id "". For a mark, this field is the id of the history that the mark ends.
        until: For a mark, the time of the last download of binary logs before the mark.
        replaced: For a mark, whether the new history began with a new database that lacks the earlier data.
        plain: For the kind `cluster`, the SHA-256 of the files before encryption.
        files: For the kind `files`, the name of the file set or the store.
        entries: For files or objects, how many a restore gives, with the directories; 0 if that is unknown.
        size: For files or objects, how many bytes a restore gives; 0 if that is unknown.
        left_out: For files or objects, a description of what is missing although the topology does not say so.
        proven: Whether a restore test of this backup succeeded.
        snapshot: The id of the restic snapshot that holds this backup.
        records: The ids of the records that add tags to that snapshot.
    """

    id: str
    database: str
    kind: str
    at: float
    node: str
    engine: str = "mariadb"
    version: str = ""
    base: str = ""
    lineage: str = ""
    from_lsn: int = 0
    to_lsn: int = 0
    start: str = ""
    position: str = ""
    topology: str = ""
    digest: str = ""
    bytes: int = 0
    stored: int = 0
    seconds: float = 0.0
    history: str = ""
    until: float = 0.0
    replaced: bool = False
    plain: str = ""
    files: str = ""
    entries: int = 0
    size: int = 0
    left_out: str = ""
    proven: bool = False
    snapshot: str = ""
    records: tuple[str, ...] = ()

    @property
    def snapshots(self) -> tuple[str, ...]:
        """The ids of all restic snapshots that belong to this backup."""
        return (*self.records, self.snapshot)


def format_id_time(timestamp: float) -> str:
    """Return a time in the format of backup ids."""
    return time.strftime("%Y%m%dT%H%M%SZ", time.gmtime(timestamp))


def backup_tags(backup: Backup) -> list[str]:
    """Return the tags of a complete backup. The fields are Base64-encoded, because tags cannot contain commas."""
    fields = {name: value for name, value in asdict(backup).items() if name not in (*RESTIC_FIELDS, "proven")}
    encoded = base64.urlsafe_b64encode(json.dumps(fields, separators=(",", ":")).encode()).decode()
    file_tags = [f"files:{backup.files}", f"node:{backup.node}"] if backup.kind == FILES else []
    return [COMPLETE, f"database:{backup.database}", f"kind:{backup.kind}", *file_tags, META_PREFIX + encoded]


def unfinished_tags(backup: Backup, run_id: str) -> list[str]:
    """Return the tags of a backup that is still being written. `run_id` is a random id of this attempt."""
    return ["part", f"run:{run_id}", *owner_tags(backup)]


def owner_tags(backup: Backup) -> list[str]:
    """Return the tags by which a job finds the leftovers of its earlier runs."""
    file_tags = [f"files:{backup.files}"] if backup.kind == FILES else []
    return [f"database:{backup.database}", f"kind:{backup.kind}", *file_tags]


def parse_snapshots(snapshots: Iterable[Mapping[str, Any]]) -> tuple[list[Backup], list[Snapshot]]:
    """Split the rows of `restic snapshots --json` into backups (oldest first) and all other snapshots."""
    backups, others = list[Backup](), list[Snapshot]()
    for row, *records in with_records(list(snapshots)):
        tags = [tag for member in (row, *records) for tag in member.get("tags") or ()]
        encoded = tag_value(tags, META_PREFIX)
        if COMPLETE in tags and encoded and not tag_value(row.get("tags") or (), DATA_PREFIX):
            fields = json.loads(base64.urlsafe_b64decode(encoded))
            fields = {name: value for name, value in fields.items() if name in Backup.__dataclass_fields__}
            record_ids = tuple(record["id"] for record in records)
            backups.append(
                replace(Backup(**fields), snapshot=row["id"], records=record_ids, proven=PROVEN in tags)
            )
        else:
            others.append((row["id"], tags))
    return sorted(backups, key=lambda item: item.at), others


def with_records(rows: Sequence[Mapping[str, Any]]) -> list[list[Mapping[str, Any]]]:
    """Return each snapshot, followed by its records. A record whose snapshot is missing stands alone."""
    groups = {row["id"]: [row] for row in rows}
    current_ids = {row["original"]: row["id"] for row in rows if "original" in row}  # `restic copy` changes ids
    for row in rows:
        data_id = tag_value(row.get("tags") or (), DATA_PREFIX)
        if group := groups.get(current_ids.get(data_id, data_id)):
            group += groups.pop(row["id"])
    return list(groups.values())


def tag_value(tags: Iterable[str], prefix: str) -> str:
    """Return the rest of the first tag that has a prefix, or "" if there is no such tag."""
    return next((tag.removeprefix(prefix) for tag in tags if tag.startswith(prefix)), "")


def unfinished_snapshots(others: Iterable[Snapshot], database: str, kinds: Iterable[str]) -> list[str]:
    """Return the ids of the incomplete snapshots of these kinds. Interrupted runs leave such snapshots behind."""
    kind_tags = {f"kind:{kind}" for kind in kinds}
    return [snapshot for snapshot, tags in others if f"database:{database}" in tags and kind_tags & {*tags}]
