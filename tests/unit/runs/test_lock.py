"""Only one run holds the lock at a time, and a killed run releases it."""

import re
import subprocess
import sys
from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.runs import lock


def test_the_second_holder_gets_the_name_of_the_first(tmp_path: Path) -> None:
    with (
        lock.held(tmp_path / "lock", "up"),
        pytest.raises(ClusterError) as caught,
        lock.held(tmp_path / "lock", "down"),
    ):
        pass
    assert caught.value.code == Exit.LOCKED
    assert re.search(r"`cluster up` for \d+ s", caught.value.where)


def test_released_lock_can_be_taken_again(tmp_path: Path) -> None:
    for _ in range(2):
        with lock.held(tmp_path / "lock", "up"):
            pass
    assert not (tmp_path / "lock.owner.json").exists()


def test_lock_of_a_killed_owner_is_free(tmp_path: Path) -> None:
    script = (
        "import os, signal, pathlib; from cluster_cli.runs import lock\n"
        f"with lock.held(pathlib.Path({str(tmp_path / 'lock')!r}), 'up'): os.kill(os.getpid(), signal.SIGKILL)"
    )
    assert subprocess.run([sys.executable, "-c", script], check=False).returncode == -9
    with lock.held(tmp_path / "lock", "up"):
        pass
