"""Tests for restore requests in a cluster that has both MariaDB and MySQL databases."""

from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.backups import in_place, one_node, restoring
from cluster_cli.operations.backups.restoring import RestoreRequest
from cluster_cli.render.load import parse
from cluster_cli.topology.database_copies import backup_nodes_of, databases_backed_up_by
from tests.paths import ROOT

GOLDEN = ROOT / "tests" / "golden/inventories/backup.yml"
A, B = "3e11fa47-71ca-11e1-9e33-c80aa9429562", "99999999-2222-3333-4444-555555555555"


@pytest.mark.parametrize(
    "text", [f"{A}:1-5", f"{A}:1-5:7,\n{B}:1", f"{A.upper()}:1-3:tag:1-2", "9-7-1749", "9-7-1,8-1-2"]
)
def test_gtids_of_both_engines_are_accepted(text: str) -> None:
    assert restoring.node_request(RestoreRequest("main", at=text)) == {
        "backup": "",
        "gtid": "".join(text.split()),
        "at": "",
    }


@pytest.mark.parametrize("text", [A, f"{A}:", f"{A}:1-", f"{A}1-5", f"{A}:1-5;x", "9-7"])
def test_an_invalid_point_in_time_is_refused(text: str) -> None:
    with pytest.raises(ClusterError, match="not a point in time"):
        restoring.node_request(RestoreRequest("main", at=text))


@pytest.fixture
def workspace() -> Any:
    topology = parse(GOLDEN.read_text(encoding="utf-8"))
    inventory = SimpleNamespace(host=lambda name: SimpleNamespace(name=name))
    return SimpleNamespace(topology=topology, inventory=inventory)


def test_each_engine_has_its_own_backup_nodes(workspace: Any) -> None:
    topology = workspace.topology
    assert backup_nodes_of(topology, "main") == ("bak1", "bak2")
    assert list(databases_backed_up_by(topology, "bak3")) == ["books"]
    assert restoring.source_node(workspace, RestoreRequest("books")).name == "bak3"
    with pytest.raises(ClusterError, match="bak1 has no backups of books"):
        restoring.source_node(workspace, RestoreRequest("books", node="bak1"))


def test_a_database_of_either_engine_can_be_restored_in_place(workspace: Any) -> None:
    for name in ("books", "main"):
        assert in_place.selected_database(workspace, RestoreRequest(name)).name == name


def test_single_nodes_of_both_engines_can_be_restored(workspace: Any) -> None:
    topology = workspace.topology
    for name in ("books", "main"):
        node = topology.databases[name].nodes[-1]
        for database in (name, None):
            live, selected = one_node.selected_node(workspace, RestoreRequest(database, target=node))
            assert (live.name, selected) == (name, node)
    with pytest.raises(ClusterError, match="not a node of database main"):
        one_node.selected_node(workspace, RestoreRequest("main", target=topology.databases["books"].nodes[0]))
