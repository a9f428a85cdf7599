"""The download of binary logs stops if all nodes lag, or if writes were logged in the wrong GTID domain."""

from typing import NamedTuple

import pytest

from cluster_node.backup import binlogs
from cluster_node.backup.binlogs import GapError, check_gtid_numbering
from cluster_node.base.errors import RefusedError
from cluster_node.mariadb.gtid import GAP

UUID = "e17933a0-eb61-11f1-88da-abb6e7012816"


class Source(NamedTuple):
    name: str


def node_state(position: str, **overrides: object) -> dict[str, object]:
    return {"fit": True, "primary": False, "clients": 0, "position": position, "history": position, **overrides}


def check(after: str, **nodes: dict[str, object]) -> None:
    return check_gtid_numbering("main", {Source(name): state for name, state in nodes.items()}, after)


def test_the_wrong_domain_is_an_error_but_starts_no_full_copy() -> None:
    """A wrong GTID domain raises an error, but not a GapError, which would start a full backup ("copy").

    Such a backup would be recorded with an outdated position: the position at which the Galera group crashed.
    """
    with pytest.raises(RefusedError, match="wrong GTID domain on db2") as caught:
        check("7-11-50", db1=node_state("7-11-50"), db2=node_state("7-11-50", wrong_domain=True))
    assert not isinstance(caught.value, GapError)


def test_a_jump_in_the_sequence_numbers_is_a_gap() -> None:
    with pytest.raises(GapError):
        check("7-11-50", db1=node_state(f"7-11-{2 * GAP}"))


def test_higher_sequence_numbers_of_another_server_id_are_not_a_gap() -> None:
    """Much higher sequence numbers are not a gap if they belong to a different server ID.

    If such numbers counted as a gap, every download of binary logs would start a full backup.
    """
    other = node_state(f"7-12-{4 * GAP + 9}", history=f"7-11-{2 * GAP},7-12-{4 * GAP + 9}")
    assert check(f"7-11-{2 * GAP + 5}", db1=node_state(f"7-11-{2 * GAP + 9}"), db2=other) is None


@pytest.mark.parametrize(
    ("position", "after"), [("7-11-3000000", "7-11-50"), (f"{UUID}:1-{2 * GAP}", f"{UUID}:1-5")]
)
def test_ordinary_progress_is_not_a_gap(position: str, after: str) -> None:
    assert check(after, db1=node_state(position)) is None


def test_lagging_nodes_are_not_reported_as_having_another_history(monkeypatch):
    nodes = {Source("db1"): node_state("7-11-60", fit=False)}
    monkeypatch.setattr(binlogs, "query_states", lambda *_: (nodes, []))
    with pytest.raises(RefusedError, match=r"after 7-11-50: db1 lags or is not healthy$") as caught:
        binlogs.fetch_after({}, {"name": "main", "nodes": ["db1"]}, None, "7-11-50", "")
    assert not isinstance(caught.value, GapError)
