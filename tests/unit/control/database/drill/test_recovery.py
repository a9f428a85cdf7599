"""A drill restarts a MySQL group only if the group has lost its majority."""

from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.database.drill import recovery
from tests.unit.control.database.group_replication.test_recover import (
    GROUP,
    OTHER,
    UUIDS,
    FakeDatabase,
    healthy_group,
    offline,
)

DOWN = {node: offline(node) for node in UUIDS}


def bootstrap_nodes(
    monkeypatch: pytest.MonkeyPatch, first: dict, later: dict | None = None, failed: int = 2
) -> list[str]:
    """Return the nodes on which a drill starts the group.

    The nodes first report the states in `first`. After a pause, they report the states in `later`.
    """
    live: Any = FakeDatabase(dict(first))
    nodes: list[str] = []
    live.report = lambda *_: None
    monkeypatch.setattr(recovery.time, "sleep", lambda _: live.answers.update(later or {}))
    monkeypatch.setattr(recovery.recover, "start_group", lambda _, plan: nodes.append(plan.node))
    recovery.restart_group(live, failed)
    return nodes


def test_the_group_starts_on_the_node_that_has_all_writes(monkeypatch: pytest.MonkeyPatch) -> None:
    assert bootstrap_nodes(monkeypatch, DOWN | {"db2": offline("db2", f"{GROUP}:1-12")}) == ["db2"]


def test_a_working_group_is_not_touched(monkeypatch: pytest.MonkeyPatch) -> None:
    assert bootstrap_nodes(monkeypatch, healthy_group(), DOWN) == []
    assert bootstrap_nodes(monkeypatch, DOWN, healthy_group()) == []


def test_the_drill_waits_for_a_server_that_may_have_later_writes(monkeypatch: pytest.MonkeyPatch) -> None:
    assert bootstrap_nodes(monkeypatch, DOWN | {"db3": None}) == []


def test_a_group_that_should_have_survived_is_left_to_an_operator(monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(ClusterError, match="main needs an operator"):
        bootstrap_nodes(monkeypatch, DOWN, failed=1)


def test_the_drill_never_chooses_writes_to_discard(monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(ClusterError, match="no node has all writes"):
        bootstrap_nodes(monkeypatch, DOWN | {"db2": offline("db2", f"{OTHER}:1")})
