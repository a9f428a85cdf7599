"""restic commands that change a repository."""

import os

import pytest

from cluster_node.backup.repository import Repository


def test_any_number_of_snapshots_can_be_deleted(monkeypatch: pytest.MonkeyPatch) -> None:
    """The IDs of many snapshots are split over several restic commands.

    A command line is limited to 2 MB, and each ID takes 65 bytes.
    """
    commands: list[tuple[str, ...]] = []
    monkeypatch.setattr(Repository, "run", lambda _, *args: commands.append(args))
    snapshots = [f"{number:064x}" for number in range(50_000)]
    Repository({"store": "s", "key": "k", "compression": "auto"}).forget(snapshots)
    assert [arg for args in commands for arg in args if len(arg) == 64] == snapshots
    assert max(len(" ".join(args)) for args in commands) < os.sysconf("SC_ARG_MAX") / 4
