"""The table says what has never run until the group that tests it has passed."""

from tests.runner.catalogue import all_groups
from tests.runner.coverage import coverage_section, read_coverage


def test_the_awaited_groups_exist() -> None:
    awaited = {group for entry in read_coverage().values() for group in entry.awaits}
    assert awaited <= {group.name for group in all_groups()}


def test_a_pass_removes_only_its_own_caveat() -> None:
    assert "(`drill/drbd`)" in coverage_section({"drill/disks"})
    assert "(`drill/disks`)" not in coverage_section({"drill/disks"})
