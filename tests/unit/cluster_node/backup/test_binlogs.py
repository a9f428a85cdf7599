"""Backups do not continue over writes that a Galera group logged outside its GTID domain."""

from typing import NamedTuple

import pytest

from cluster_node.backup.binlogs import GapError, refuse_other_numbering
from cluster_node.base.errors import RefusedError
from cluster_node.mariadb.gtid import GAP

UUID = "e17933a0-eb61-11f1-88da-abb6e7012816"


class Source(NamedTuple):
    name: str


def node(position: str, **more: object) -> dict[str, object]:
    return {"fit": True, "primary": False, "clients": 0, "position": position, "history": position, **more}


def check(after: str, **nodes: dict[str, object]) -> None:
    return refuse_other_numbering("main", {Source(name): state for name, state in nodes.items()}, after)


def test_the_wrong_domain_is_an_error_but_starts_no_full_copy() -> None:
    """Such a copy would get the position of the crash."""
    with pytest.raises(RefusedError, match="wrong GTID domain on db2") as caught:
        check("7-11-50", db1=node("7-11-50"), db2=node("7-11-50", wrong_domain=True))
    assert not isinstance(caught.value, GapError)


def test_a_jump_of_the_numbers_is_a_gap() -> None:
    with pytest.raises(GapError):
        check("7-11-50", db1=node(f"7-11-{2 * GAP}"))


def test_higher_numbers_under_another_server_id_are_no_gap() -> None:
    """Otherwise, every download would start a full copy."""
    other = node(f"7-12-{4 * GAP + 9}", history=f"7-11-{2 * GAP},7-12-{4 * GAP + 9}")
    assert check(f"7-11-{2 * GAP + 5}", db1=node(f"7-11-{2 * GAP + 9}"), db2=other) is None


@pytest.mark.parametrize(
    ("position", "after"), [("7-11-3000000", "7-11-50"), (f"{UUID}:1-{2 * GAP}", f"{UUID}:1-5")]
)
def test_ordinary_progress_is_no_gap(position: str, after: str) -> None:
    assert check(after, db1=node(position)) is None
