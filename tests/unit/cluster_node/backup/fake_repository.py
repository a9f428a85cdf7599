"""A repository in memory, for tests."""

import io
from contextlib import nullcontext
from dataclasses import replace
from typing import Any

from cluster_node.backup.backup import PROVEN, Backup, Snapshot, parse, tags, unfinished_tags
from cluster_node.backup.streams import HashedReader


class FakeRepository:
    """A repository in memory. `kept_snapshots` is what the retention policy keeps; None keeps everything."""

    def __init__(self) -> None:
        self.rows: list[dict[str, Any]] = []
        self.content: dict[str, bytes] = {}
        self.kept_snapshots: set[str] | None = None

    def snapshots(self) -> tuple[list[Backup], list[Snapshot]]:
        return parse(self.rows)

    def put(self, backup: Backup, chunks: Any, run: str) -> Backup:
        snapshot = f"s{len(self.content)}"
        self.rows.append({"id": snapshot, "tags": unfinished_tags(backup, run)})
        self.content[snapshot] = b"".join(chunks)
        return replace(backup, snapshot=snapshot, bytes=len(self.content[snapshot]), stored=1, digest="d")

    def commit(self, backup: Backup) -> None:
        self.forget([backup.snapshot])
        self.rows.append({"id": backup.snapshot, "tags": tags(backup)})

    def forget(self, snapshots: list[str]) -> None:
        self.rows = [each for each in self.rows if each["id"] not in snapshots]

    def kept(self, _tags: list[str], _keep: Any) -> set[str]:
        return {row["id"] for row in self.rows} if self.kept_snapshots is None else self.kept_snapshots

    def prune(self) -> None:
        pass

    def mark_proven(self, backups: list[Backup]) -> None:
        chosen = {each.snapshot for each in backups}
        self.rows = [{**row, "tags": [*row["tags"], PROVEN]} if row["id"] in chosen else row for row in self.rows]

    def opened(self, backup: Backup) -> Any:
        return nullcontext(HashedReader(io.BytesIO(self.content[backup.snapshot])))
