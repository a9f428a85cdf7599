"""Check that a cluster can be recovered after all nodes and the control machine were lost.

The recovery uses a backup repository and the recovery sheet, which lists the repository's keys.
"""

import time
from dataclasses import replace
from pathlib import Path

import pytest

from cluster_node.drill.verdict import OK

from .backup_lab import Backups
from .backup_shop import Shop
from .command import cluster, kill_during_stage

ROWS, TIMEOUT = 200, 240


def check_rebuild(shop: Shop, backups: Backups, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Recover a lost cluster with `cluster up --restore-from`, and check all rows. The first attempt is killed.

    After the recovery has succeeded, running the command again must not change the data. New backups must work
    with the same keys.
    """
    with shop.ledger("lost") as ledger:
        ledger.wait_for(ROWS, TIMEOUT)
        backups.run("--full")
        backups.cli("backup", "verify", "main")
        ledger.wait_for(ROWS, TIMEOUT)
    backups.wait_for_binlogs(time.time())
    expected_ids = shop.ids_per_node("lost")[0]
    acknowledged = {record.number for record in ledger.records() if record.kind == OK}
    sheet = tmp_path / "sheet"
    backups.cli("backup", "keys", "--print", "--write", str(sheet))
    store = backups.surviving_repository(tmp_path / "store")
    folder = backups.stack.folder
    assert cluster("down", folder, "--yes").code == 0
    folder.rename(tmp_path / "lost")
    for name in ("state", "config"):
        monkeypatch.setenv(f"XDG_{name.upper()}_HOME", str(tmp_path / "new-home" / name))
    args = ("up", folder, "--restore-from", store, "--recovery-sheet", sheet)
    assert kill_during_stage("exchange", args, after=1.0), (
        "the first `up --restore-from` ended before it was killed"
    )
    result = cluster(*args, timeout=1500)
    assert result.code == 0, result
    print(f"rebuilt in {result.seconds:.0f} s, after a killed attempt")
    rebuilt = replace(shop)  # reads the current password
    assert rebuilt.password == shop.password
    assert rebuilt.ids_per_node("lost") == [expected_ids] * len(shop.nodes)
    assert acknowledged <= expected_ids
    rebuilt.execute("CREATE TABLE written_since (id INT PRIMARY KEY)")
    result = cluster(*args, timeout=900)  # the data exists, so it must not be restored again
    assert result.code == 0, result
    assert "was not changed" in result.err
    assert rebuilt.ids_per_node("lost") == [expected_ids] * len(shop.nodes)
    backups.cli("restore", "main", "--delete-previous", "--yes")
    backups.run("--full")
    backups.cli("backup", "verify", "main")
    assert "are correct" in backups.cli("backup", "keys", "--check", str(sheet)).out
    backups.stack.settle(TIMEOUT)
