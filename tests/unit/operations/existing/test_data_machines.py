"""A database does not silently start empty after all its machines (`provider: existing`) were replaced."""

from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.paths import ClusterPaths
from cluster_cli.operations.existing import data_machines
from cluster_cli.operations.existing.inspection import check_databases
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.model import Topology

EMPTY: dict[str, Any] = {"free": 10**11}
JOINED = EMPTY | {"engine": "mariadb", "joined": True}
OLD, NEW = ("db1", "db2", "db3"), ("db4", "db5", "db6")


def make_workspace(nodes: Sequence[str], first: int) -> Workspace:
    """Return a cluster with one database. The addresses of its nodes are consecutive and begin at `first`."""
    document = {
        "name": "shop",
        "provider": "existing",
        "network": {"subnet": "10.0.0.0/24"},
        "nodes": {node: {"address": f"10.0.0.{number}"} for number, node in enumerate(nodes, first)},
        "databases": {"main": {"nodes": list(nodes)}},
    }
    return Workspace(Topology.model_validate(document), ClusterPaths(Path("topology.yml"), "shop"))


@pytest.fixture(autouse=True)
def running_database(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    check_databases(make_workspace(OLD, 1), dict.fromkeys(OLD, JOINED))


@pytest.mark.parametrize("nodes", [NEW, OLD], ids=["other names", "only other addresses"])
def test_new_machines_do_not_start_empty(nodes: Sequence[str]) -> None:
    for _ in range(2):
        with pytest.raises(ClusterError, match="would start empty") as caught:
            check_databases(make_workspace(nodes, 4), dict.fromkeys(nodes, EMPTY))
    assert "db1 (10.0.0.1), db2 (10.0.0.2) and db3 (10.0.0.3)" in caught.value.why
    assert "--start-empty main" in caught.value.hint


def test_an_unreachable_new_machine_does_not_allow_an_empty_start() -> None:
    with pytest.raises(ClusterError, match="would start empty"):
        data_machines.check_and_record(make_workspace(NEW, 4), dict.fromkeys(NEW[:2], EMPTY))


def test_unreachable_machines_stay_in_the_record() -> None:
    old = make_workspace(OLD, 1)
    data_machines.check_and_record(old, {"db1": JOINED})
    data_machines.check_and_record(old, {"db1": EMPTY})
    assert list(data_machines.load_record(old)["main"]) == list(OLD)


def test_the_user_can_allow_an_empty_start() -> None:
    data_machines.forget_databases(make_workspace(NEW, 4), ["main"])
    assert check_databases(make_workspace(NEW, 4), dict.fromkeys(NEW, EMPTY)) == ()


def test_the_record_of_machines_with_data_is_updated_when_nodes_change() -> None:
    nodes = ("db3", "db4", "db5")
    check_databases(make_workspace(nodes, 3), {"db3": JOINED, "db4": EMPTY, "db5": EMPTY})
    data_machines.record_data_nodes(make_workspace(nodes, 3), nodes)
    assert list(data_machines.load_record(make_workspace(nodes, 3))["main"]) == list(nodes)


def test_reinstalled_machines_have_left_no_data_behind() -> None:
    assert check_databases(make_workspace(OLD, 1), dict.fromkeys(OLD, EMPTY)) == ()


def test_a_damaged_record_stops_the_run() -> None:
    new = make_workspace(NEW, 4)
    (new.paths.state / data_machines.FILE).write_text('{"main": {"db1"')
    with pytest.raises(ClusterError, match="cannot be read") as caught:
        check_databases(new, dict.fromkeys(NEW, EMPTY))
    assert data_machines.FILE in caught.value.where
