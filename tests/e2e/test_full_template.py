"""The template `full` on Debian 13: every service runs, and a backup can be restored."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from .conftest import make_room
from .support.command import cluster
from .support.data_tier import only_in_drills

pytestmark = only_in_drills  # seven nodes with all services take minutes


@pytest.fixture(scope="module")
def full(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """Run a lab with the template."""
    make_room()
    folder = tmp_path_factory.mktemp("template") / "e2e-full"
    made = cluster("init", folder, "--template", "full")
    assert made.code == 0, made
    try:
        yield folder
    finally:
        cluster("down", folder, "--yes")


def test_up_succeeds_and_a_second_one_changes_nothing(full: Path) -> None:
    """The first run passes the verification, and a second one that applies every role changes nothing."""
    first = cluster("up", full, "-o", "json", timeout=2400)
    assert first.code == 0, first
    again = cluster("up", full, "--full", "-o", "json", timeout=1200)
    assert again.code == 0, again
    assert again.json["changed"] == 0, again


def test_its_backup_passes_the_restore_test(full: Path) -> None:
    """The backup is restored in a scratch server, and has every row."""
    for words in (("backup", "run", "main", "--full"), ("backup", "verify", "main")):
        done = cluster(*words, "-C", full, timeout=900)
        assert done.code == 0, done
