"""GTID sets in MySQL's format."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from cluster_node.mysql.gtid_sets import GtidSet, union

A, B = "3e11fa47-71ca-11e1-9e33-c80aa9429562", "99999999-2222-3333-4444-555555555555"
numbers = st.sets(st.integers(1, 12))
SETS = st.builds(
    lambda a, b: GtidSet.parse(",".join(f"{key}:{n}" for key, found in ((A, a), (B, b)) for n in found)),
    numbers,
    numbers,
)


def flatten(gtids: GtidSet) -> set[tuple[str, int]]:
    return {(key, n) for key, rows in gtids.parts.items() for first, last in rows for n in range(first, last + 1)}


def test_the_output_of_a_server_is_parsed() -> None:
    gtids = GtidSet.parse(f"{A.upper()}:1-3:11:4-5,\n{B}:7")
    assert str(gtids) == f"{A}:1-5:11, {B}:7"
    assert len(gtids) == 7
    assert not GtidSet.parse("").parts


def test_tagged_gtids_are_counted_separately() -> None:
    gtids = GtidSet.parse(f"{A}:1-3:tag:1-2")
    assert gtids.parts == {A: ((1, 3),), f"{A}:tag": ((1, 2),)}
    assert not gtids <= GtidSet.parse(f"{A}:1-9")


@pytest.mark.parametrize("text", ["nonsense", f"{A}", "1-3", f"{A[:-1]}:1"])
def test_an_invalid_set_is_refused(text: str) -> None:
    with pytest.raises(ValueError, match="not a GTID set"):
        GtidSet.parse(text)


@given(SETS, SETS)
def test_operators_match_those_of_python_sets(one: GtidSet, other: GtidSet) -> None:
    assert flatten(one | other) == flatten(one) | flatten(other)
    assert flatten(one - other) == flatten(one) - flatten(other)
    assert (one <= other) == (flatten(one) <= flatten(other))
    assert len(one) == len(flatten(one))
    assert GtidSet.parse(str(one)) == one


@given(st.lists(SETS, max_size=4))
def test_a_union_includes_all_sets(sets: list[GtidSet]) -> None:
    assert all(gtids <= union(sets) for gtids in sets)
