"""Backups do not continue over writes that a Galera group logged outside its GTID domain."""

import pytest

from cluster_node.backup.binlogs import GapError, refuse_other_numbering
from cluster_node.base.errors import RefusedError
from cluster_node.mariadb.gtid import GAP

UUID = "e17933a0-eb61-11f1-88da-abb6e7012816"


def test_the_wrong_domain_is_an_error_but_starts_no_full_copy() -> None:
    """A copy would get the position of the crash, and so would the next one."""
    nodes = {"db1": {"position": "7-11-50"}, "db2": {"position": "7-11-50", "wrong_domain": True}}
    with pytest.raises(RefusedError, match="wrong GTID domain on db2") as caught:
        refuse_other_numbering("main", nodes, "7-11-50")
    assert not isinstance(caught.value, GapError)


def test_a_jump_of_the_numbers_is_a_gap() -> None:
    with pytest.raises(GapError):
        refuse_other_numbering("main", {"db1": {"position": f"7-11-{2 * GAP}"}}, "7-11-50")


@pytest.mark.parametrize(
    ("position", "after"),
    [
        ("7-11-3000000", "7-11-50"),
        (f"7-11-{2 * GAP + 9}", f"7-11-{2 * GAP}"),
        (f"{UUID}:1-{2 * GAP}", f"{UUID}:1-5"),
    ],
)
def test_ordinary_progress_is_no_gap(position: str, after: str) -> None:
    assert refuse_other_numbering("main", {"db1": {"position": position}}, after) is None
