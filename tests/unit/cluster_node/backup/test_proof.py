"""The restore test of a backup compares the restored tables with the tables of the live database."""

from types import SimpleNamespace
from typing import Any

import pytest

from cluster_node.backup.proof import compare_tables, refuse_left_out
from cluster_node.base.errors import RefusedError

TABLES = {"shop.orders": {"statement": "SELECT ...", "rows": 3, "digest": "a.ff"}}


def restored_server(*row: str) -> Any:
    """Return a fake server whose queries return `row`: the row count and both parts of the digest."""
    return SimpleNamespace(engine=SimpleNamespace(session_sql=""), query=lambda _: [list(row)])


def test_equal_tables_are_counted() -> None:
    assert compare_tables(restored_server("3", "10", "255"), TABLES) == 3


@pytest.mark.parametrize("row", [("2", "10", "255"), ("3", "11", "255"), ("0", "NULL", "NULL")])
def test_different_tables_are_an_error(row: tuple[str, ...]) -> None:
    with pytest.raises(RefusedError, match=r"differs from the database: shop\.orders"):
        compare_tables(restored_server(*row), TABLES)


def test_tables_that_were_not_compared_are_an_error() -> None:
    refuse_left_out([])
    with pytest.raises(RefusedError, match=r"do not use InnoDB: shop\.visits"):
        refuse_left_out(["shop.visits"])
