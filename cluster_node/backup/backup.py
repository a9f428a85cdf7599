"""A backup, and the tags of its snapshot in the repository.

A snapshot is a backup only if its tags say that it is complete.
"""

import base64
import json
import time
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from typing import Any

from cluster_node.base.errors import RefusedError

COMPLETE, DESCRIPTION, PROVEN = "whole", "meta:", "proven"  # tags
FULL, INCREMENTAL, BINLOGS, RESTORED = "full", "incremental", "binlogs", "restored"
# The kinds of backups that hold no database: control machine files, and node files.
CLUSTER, FILES = "cluster", "files"
COPIES = (FULL, INCREMENTAL)
Snapshot = tuple[str, Sequence[str]]  # id and tags


class BrokenError(RefusedError):
    """A backup cannot be restored."""


@dataclass(frozen=True)
class Backup:
    """One backup.

    Attributes:
        kind: `full` or `incremental` (a copy of the data files), `binlogs`, `restored` (the mark that begins a new
            history, see histories.py), `cluster` or `files`.
        at: When the backup began, in seconds since 1970.
        base: For an incremental copy, the id of the copy on which it builds.
        lineage: Identifies the data files to which the log sequence numbers `from_lsn` and `to_lsn` belong.
        start: For binary logs, the GTID position at which they begin. For a copy whose exact position is unknown,
            the earliest position that its data can have.
        position: For binary logs, the GTID position at which they end. For a copy, the position of its data, or
            the latest possible one if `start` is set. For a mark, the reason for the new history.
        topology: A hash of the database's description in the topology.
        digest: The SHA-256 of all bytes of the backup.
        history: The id of the mark that begins this backup's history. Empty for the first history.
        until: For a mark, the time of the last download of binary logs before the mark.
        replaced: For a mark, whether the history began with a new database that lacks the earlier data.
        plain: For the kind `cluster`, the SHA-256 of the files before encryption.
        files: For the kind `files`, the name of the file set.
        proven: Whether a restore test of this backup succeeded.
        snapshot: The id of the restic snapshot that holds this backup.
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
    proven: bool = False
    snapshot: str = ""


def time_in_id(at: float) -> str:
    """Return a time in the format of backup ids."""
    return time.strftime("%Y%m%dT%H%M%SZ", time.gmtime(at))


def tags(backup: Backup) -> list[str]:
    """Return the tags of a complete backup. Tags cannot contain commas."""
    fields = {name: value for name, value in asdict(backup).items() if name not in ("snapshot", "proven")}
    packed = base64.urlsafe_b64encode(json.dumps(fields, separators=(",", ":")).encode()).decode()
    named = [f"files:{backup.files}", f"node:{backup.node}"] if backup.kind == FILES else []
    return [COMPLETE, f"database:{backup.database}", f"kind:{backup.kind}", *named, DESCRIPTION + packed]


def unfinished_tags(backup: Backup, run: str) -> list[str]:
    """Return the tags of a backup that is still being written. `run` is a random id of this attempt."""
    named = [f"files:{backup.files}"] if backup.kind == FILES else []
    return ["part", f"database:{backup.database}", f"kind:{backup.kind}", f"run:{run}", *named]


def parse(snapshots: Iterable[Mapping[str, Any]]) -> tuple[list[Backup], list[Snapshot]]:
    """Split the rows of `restic snapshots --json` into backups (oldest first) and all other snapshots."""
    backups, others = [], []
    for row in snapshots:
        tags = row.get("tags") or []
        packed = next((each.removeprefix(DESCRIPTION) for each in tags if each.startswith(DESCRIPTION)), "")
        if COMPLETE in tags and packed:
            fields = json.loads(base64.urlsafe_b64decode(packed))
            fields = {name: value for name, value in fields.items() if name in Backup.__dataclass_fields__}
            backups.append(replace(Backup(**fields), snapshot=row["id"], proven=PROVEN in tags))
        else:
            others.append((row["id"], tags))
    return sorted(backups, key=lambda each: each.at), others


def unfinished(others: Iterable[Snapshot], database: str, kinds: Iterable[str]) -> list[str]:
    """Return the ids of the incomplete snapshots of these kinds. Interrupted runs leave such snapshots behind."""
    wanted = {f"kind:{kind}" for kind in kinds}
    return [snapshot for snapshot, tags in others if f"database:{database}" in tags and wanted & {*tags}]
