"""restic commands that change a repository."""

import os

import pytest

from cluster_node.backup.repository import Repository


def test_any_number_of_snapshots_can_be_deleted(monkeypatch: pytest.MonkeyPatch) -> None:
    """A command line has at most 2 MB, and each id has 65 bytes."""
    commands: list[tuple[str, ...]] = []
    monkeypatch.setattr(Repository, "run", lambda _, *words: commands.append(words))
    snapshots = [f"{number:064x}" for number in range(50_000)]
    Repository({"store": "s", "key": "k", "compression": "auto"}).forget(snapshots)
    assert [each for words in commands for each in words if len(each) == 64] == snapshots
    assert max(len(" ".join(words)) for words in commands) < os.sysconf("SC_ARG_MAX") / 4
