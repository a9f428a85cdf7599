"""The highest used GTIDs are read from the nodes that respond and from the backups of every history.

A history is a series of backups. Each restore of a database begins a new history.
"""

from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.control.database.restore import used_gtids

A = "3e11fa47-71ca-11e1-9e33-c80aa9429562"


@pytest.fixture
def live(monkeypatch: pytest.MonkeyPatch) -> Any:
    """Return a database whose node db1 responds, while db2 does not."""

    def run(node: str, _command: str) -> SimpleNamespace:
        return SimpleNamespace(
            rc=node == "db2", out=f"{A}:1-1200\nNULL\n" if node == "db1" else f"{A}:1-9000000\n"
        )

    rows = [
        {"database": "main", "kind": "full", "position": f"{A}:1-900:2000001-3000009"},
        {"database": "main", "kind": "restored", "position": f"put back to {A}:1-900"},
        {"database": "books", "kind": "full", "position": f"{A}:1-8000000"},
        {"database": "main", "kind": "full", "position": "7-1-12"},
    ]
    monkeypatch.setattr(used_gtids, "backup_nodes", lambda *_: ())
    monkeypatch.setattr(used_gtids, "list_backups", lambda _: {"bak1": {"backups": rows}, "bak2": {"backups": []}})
    monkeypatch.setattr(used_gtids, "domain_id", lambda *_: 7)
    return SimpleNamespace(name="main", workspace=SimpleNamespace(topology=None), run=run)


def test_new_gtids_are_higher_than_those_of_every_history(live: Any) -> None:
    assert used_gtids.used_gtids(live, ("db1", "db2"), "").compact() == f"{A}:1-5000000"
    assert used_gtids.used_gtids(live, (), f"{A}:1-5000000").compact() == f"{A}:1-7000000"


def test_a_new_sequence_is_higher_than_that_of_every_backup(live: Any) -> None:
    assert used_gtids.next_sequence(live, ()) == 2_000_000
