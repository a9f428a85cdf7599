"""A restored Galera node can catch up incrementally only if another node's cache has all transactions it lacks."""

import re

import pytest

from cluster_cli.base.outcome import Outcome
from cluster_cli.control.database.galera.incremental_transfer import (
    Cache,
    parse_cache,
    refusal_reason,
    required_seqno,
)
from cluster_cli.control.database.restored_position import RestoredPosition

GROUP, OTHER = "11111111-2222-3333-4444-555555555555", "99999999-2222-3333-4444-555555555555"
STATUS_OUTPUT = "wsrep_cluster_state_uuid\t{}\nwsrep_last_committed\t{}\nwsrep_local_cached_downto\t{}\n"


def cache(first: int, last: int, **fields: object) -> Cache:
    return Cache(GROUP, first, last, **fields)  # type: ignore[arg-type]


def test_the_cache_of_a_node_is_parsed() -> None:
    expected = STATUS_OUTPUT.format(GROUP, 900, 4) + "fragments\t0\nhistory\t1-7-12\n"
    assert parse_cache(Outcome(0, expected, "")) == cache(4, 900, history="1-7-12")
    assert parse_cache(Outcome(0, expected.replace("fragments\t0", "fragments\t100"), "")) == cache(
        4, 900, fragments=True, history="1-7-12"
    )
    empty = parse_cache(Outcome(0, STATUS_OUTPUT.format(GROUP, 900, 18446744073709551615), ""))
    assert empty == cache(0, 900)
    assert parse_cache(Outcome(1, "", "cannot connect")) is None
    assert parse_cache(None) is None


def test_a_part_of_the_cache_is_reserved() -> None:
    """The oldest transactions in Galera's cache do not count as available, because they are a safety margin.

    A node that needs one of those transactions gets a full copy of the data.
    """
    assert required_seqno({"db1": cache(1, 50), "db2": cache(3, 51)}) == 1
    assert required_seqno({"db1": cache(1000, 65000)}) == 2000
    assert required_seqno({"db1": cache(1, 2_000_000_000)}) == 1 + (2 << 20)
    assert required_seqno({"db1": cache(0, 50)}) is None
    assert required_seqno({"db1": cache(0, 50), "db2": cache(7, 50)}) == 7


@pytest.mark.parametrize(
    ("restored", "caches", "expected"),
    [
        (RestoredPosition("1-7-9", GROUP, 2000), [cache(1000, 65000)], ""),
        (
            RestoredPosition("1-7-9", GROUP, 1999),
            [cache(1000, 65000)],
            "at change 1999, .* have only changes after 2000",
        ),
        (RestoredPosition("1-7-9", "", 0), [cache(1000, 65000)], ""),  # position still unknown
        (RestoredPosition("1-7-9", OTHER, 2000), [cache(1000, 65000)], f"from group {OTHER}"),
        (
            RestoredPosition("1-7-9", GROUP, 65001),
            [cache(1000, 65000)],
            "changes up to 65001, and the other nodes only up to 65000",
        ),
        (RestoredPosition("1-7-9", GROUP, 65000), [cache(0, 65000)], "the other nodes have nothing"),
        (RestoredPosition("1-7-9", "", 0), [cache(0, 65000)], "the other nodes have nothing"),
        (
            RestoredPosition("1-7-9", GROUP, 65000),
            [cache(1, 65000, fragments=True)],
            "db1 replicates transactions in fragments",
        ),
        (RestoredPosition("1-7-9", GROUP, 65001), [cache(1, 65000), cache(1, 65001)], ""),
        (RestoredPosition("1-7-9", GROUP, 7), [Cache(GROUP, 1, 9), Cache(OTHER, 1, 9)], "the other nodes are in"),
    ],
)
def test_a_node_is_refused_if_no_cache_can_supply_its_next_transactions(
    restored: RestoredPosition, caches: list[Cache], expected: str
) -> None:
    reason = refusal_reason(restored, {f"db{number}": node_cache for number, node_cache in enumerate(caches, 1)})
    assert re.search(expected, reason) if expected else not reason
