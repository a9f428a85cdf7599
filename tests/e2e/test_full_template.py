"""The template `full` on Debian 13: every service runs."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from .conftest import remove_earlier_labs
from .support.command import cluster
from .support.data_tier import only_in_drills

pytestmark = only_in_drills  # seven nodes with all services take minutes


@pytest.fixture(scope="module")
def full(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """Create a cluster directory from the template, and remove its lab afterwards."""
    remove_earlier_labs()
    folder = tmp_path_factory.mktemp("template") / "e2e-full"
    result = cluster("init", folder, "--template", "full")
    assert result.code == 0, result
    try:
        yield folder
    finally:
        cluster("down", folder, "--yes")


def test_up_succeeds_and_a_second_one_changes_nothing(full: Path) -> None:
    """The first run passes the verification. A second run applies every role again, and changes nothing."""
    first = cluster("up", full, "-o", "json", timeout=2400)
    assert first.code == 0, first
    second = cluster("up", full, "--full", "-o", "json", timeout=1200)
    assert second.code == 0, second
    assert second.json["changed"] == 0, second
