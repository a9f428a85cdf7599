"""The GTIDs that are assigned after a restore never reuse a transaction number."""

from cluster_cli.control.database.restore import gtid_numbers
from cluster_node.mysql.gtid_sets import GtidSet

A, B = "3e11fa47-71ca-11e1-9e33-c80aa9429562", "99999999-2222-3333-4444-555555555555"


def test_new_gtids_start_at_a_multiple_of_a_million_after_a_large_gap() -> None:
    assert [gtid_numbers.next_free_number(highest) for highest in (0, 1, 999_999, 1_000_000)] == [
        2_000_000, 2_000_000, 2_000_000, 3_000_000,
    ]  # fmt: skip


def test_only_sequence_numbers_of_the_given_domain_are_returned() -> None:
    assert gtid_numbers.sequence_numbers("1-1-42, 7-1-9", 1) == [42]
    assert gtid_numbers.sequence_numbers("7-1-3,9-2-12", 9) == [12]
    assert gtid_numbers.sequence_numbers("put back to 1-1-42", 1) == []
    assert gtid_numbers.sequence_numbers("2026-11-27 14:03:27 UTC", 2026) == []


def test_all_used_numbers_are_excluded() -> None:
    """The excluded range also covers gaps in a GTID set, and the GTIDs of servers that no longer write."""
    gtid_sets = (f"{A}:1-1200:1000001-1000007", f"{A}:1300,{B}:5", "")
    assert gtid_numbers.used_range(gtid_sets).compact() == f"{A}:1-3000000,{B}:1-2000000"


def test_each_tag_is_numbered_separately() -> None:
    assert gtid_numbers.used_range((f"{A}:1-3:load:1-9",)).compact() == f"{A}:1-2000000,{A}:load:1-2000000"


def test_a_second_restore_uses_higher_numbers() -> None:
    """If a restore is undone, all numbers that the restored database could have assigned are excluded too."""
    first_range = gtid_numbers.used_range((f"{A}:1-1200",))
    second_range = gtid_numbers.used_range((first_range.compact(), f"{A}:2000001-2000009,{B}:1-4")) - first_range
    assert second_range.compact() == f"{A}:2000001-4000000,{B}:1-2000000"
    assert not (second_range - GtidSet.parse(f"{A}:2000001-4000000,{B}:1-2000000")).parts
