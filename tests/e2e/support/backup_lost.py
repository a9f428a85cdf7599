"""Recovery from a backup repository and the recovery sheet, after nodes and control machine were lost."""

import time
from dataclasses import replace
from pathlib import Path

import pytest

from cluster_node.drill.verdict import OK

from .backup_lab import Backups
from .backup_shop import Shop
from .command import cluster, kill_in

ROWS, PATIENCE = 200, 240


def check_rebuild(shop: Shop, backups: Backups, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Recover a lost cluster with `cluster up --restore-from`, which is killed once, and check all rows.

    Running the command again must not change the data. New backups must work with the same keys.
    """
    with shop.ledger("lost") as ledger:
        ledger.wait_for(ROWS, PATIENCE)
        backups.run("--full")
        backups.verb("backup", "verify", "main")
        ledger.wait_for(ROWS, PATIENCE)
    backups.fetched_beyond(time.time())
    there = shop.everywhere("lost")[0]
    acknowledged = {each.number for each in ledger.records() if each.kind == OK}
    sheet = tmp_path / "sheet"
    backups.verb("backup", "keys", "--print", "--to", str(sheet))
    store = backups.outlives(tmp_path / "store")
    folder = backups.stack.folder
    assert cluster("down", folder, "--yes").code == 0
    folder.rename(tmp_path / "lost")
    for name in ("state", "config"):
        monkeypatch.setenv(f"XDG_{name.upper()}_HOME", str(tmp_path / "new-home" / name))
    words = ("up", folder, "--restore-from", store, "--recovery-sheet", sheet)
    assert kill_in("exchange", words, after=1.0), "the first `up --restore-from` ended before it was killed"
    done = cluster(*words, timeout=1500)
    assert done.code == 0, done
    print(f"rebuilt in {done.seconds:.0f} s, after a killed attempt")
    again = replace(shop)  # reads the current password
    assert again.password == shop.password
    assert again.everywhere("lost") == [there] * len(shop.nodes)
    assert acknowledged <= there
    again.say("CREATE TABLE written_since (id INT PRIMARY KEY)")
    done = cluster(*words, timeout=900)  # the data exists, so it must not be restored again
    assert done.code == 0, done
    assert "was not changed" in done.err
    assert again.everywhere("lost") == [there] * len(shop.nodes)
    backups.verb("restore", "main", "--confirm", "--yes")
    backups.run("--full")
    backups.verb("backup", "verify", "main")
    assert "are correct" in backups.verb("backup", "keys", "--check", str(sheet)).out
    backups.stack.settle(PATIENCE)
