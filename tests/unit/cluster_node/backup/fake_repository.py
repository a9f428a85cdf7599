"""An in-memory backup repository for tests."""

import io
from contextlib import nullcontext
from dataclasses import replace
from typing import Any

from cluster_node.backup.backup import PROVEN, Backup, Snapshot, backup_tags, parse_snapshots, unfinished_tags
from cluster_node.backup.streams import HashingReader


class FakeRepository:
    """An in-memory repository.

    `kept_snapshots` has the IDs of the snapshots that the retention policy keeps. If it is None, all are kept.
    """

    def __init__(self) -> None:
        self.rows: list[dict[str, Any]] = []
        self.content: dict[str, bytes] = {}
        self.kept_snapshots: set[str] | None = None

    def snapshots(self) -> tuple[list[Backup], list[Snapshot]]:
        return parse_snapshots(self.rows)

    def put(self, backup: Backup, chunks: Any, run: str) -> Backup:
        snapshot = f"s{len(self.content)}"
        self.rows.append({"id": snapshot, "tags": unfinished_tags(backup, run)})
        self.content[snapshot] = b"".join(map(bytes, chunks))
        return replace(backup, snapshot=snapshot, bytes=len(self.content[snapshot]), stored=1, digest="d")

    def commit(self, backup: Backup) -> None:
        self.forget([backup.snapshot])
        self.rows.append({"id": backup.snapshot, "tags": backup_tags(backup)})

    def forget(self, snapshots: list[str]) -> None:
        self.rows = [row for row in self.rows if row["id"] not in snapshots]

    def snapshots_to_keep(self, _tags: list[str], _keep: Any) -> set[str]:
        return {row["id"] for row in self.rows} if self.kept_snapshots is None else self.kept_snapshots

    def delete(self, select: Any) -> list[Backup]:
        backups: list[Backup] = select()
        self.forget([backup.snapshot for backup in backups])
        return backups

    def mark_proven(self, backups: list[Backup]) -> None:
        snapshots = {backup.snapshot for backup in backups}
        self.rows = [
            {**row, "tags": [*row["tags"], PROVEN]} if row["id"] in snapshots else row for row in self.rows
        ]

    def open_backup(self, backup: Backup) -> Any:
        return nullcontext(HashingReader(io.BytesIO(self.content[backup.snapshot])))
