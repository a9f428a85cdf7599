"""A standby stops if the sequence numbers of its Galera group jump, which means that writes are missing."""

from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.mariadb.gtid import GAP
from cluster_node.standby import follow
from cluster_node.standby.divergence import has_diverged, record_positions
from cluster_node.standby.source_choice import SourceHistory
from tests.unit.cluster_node.standby.test_follow import RUNNING, Server

JUMP = f"7-1-{2 * GAP + 9}"


@pytest.fixture(autouse=True)
def data(home: Path) -> None:
    (home / "data").mkdir()


def test_numbers_that_grow_over_the_years_are_no_jump() -> None:
    for number in range(1, 4 * GAP, GAP // 4):
        record_positions("main", f"7-1-{number}", [f"7-1-{number + 1000}"])
    assert not has_diverged("main")


def test_a_jump_that_was_applied_between_two_checks_is_found() -> None:
    record_positions("main", "7-1-9", [])
    for _ in range(2):
        record_positions("main", JUMP, [JUMP])
        assert has_diverged("main")


@pytest.mark.parametrize(
    ("changes", "node_position", "statements"),
    [
        ({"received": JUMP}, "7-1-9", ["STOP SLAVE SQL_THREAD"]),
        ({"io": "No", "sql": "No", "received": ""}, JUMP, ["START SLAVE IO_THREAD"]),  # it was down at the time
    ],
)
def test_a_diverged_standby_applies_nothing(
    monkeypatch: pytest.MonkeyPatch, changes: dict[str, Any], node_position: str, statements: list[str]
) -> None:
    monkeypatch.setattr(follow, "replica_status", lambda _: replace(RUNNING, **changes))
    monkeypatch.setattr(follow, "query_states", lambda *_: ({"db1": {"position": node_position}}, []))
    server: Any = Server("7-1-4")
    with pytest.raises(RefusedError, match="diverged"):
        follow.check(server, {}, {"name": "main", "domain": 7, "delay": 60}, SourceHistory())
    assert server.executed == statements
