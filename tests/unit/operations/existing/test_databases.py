"""If a machine already has a database, its data is never lost: `cluster up` either uses the data or stops."""

from pathlib import Path
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.existing.databases import check_databases
from cluster_cli.topology.model import Topology
from cluster_node.sent.existing import databases as on_node

NODES = {f"db{i}": {"address": f"10.0.0.{i}"} for i in range(1, 5)}
EMPTY_NODE = {"directory": "/var/lib/mysql", "free": 10**11}
GROUP = "11111111-2222-3333-4444-555555555555"


def topology(**database: Any) -> Topology:
    databases = {"main": {"nodes": ["db1", "db2", "db3"], **database}}
    return Topology.model_validate(
        {"name": "shop", "network": {"subnet": "10.0.0.0/24"}, "nodes": NODES, "databases": databases}
    )


def node_in_use(**overrides: Any) -> dict[str, Any]:
    """Return a node whose server is in use."""
    defaults = {"engine": "mariadb", "running": True, "joined": False, "group": "", "problem": "", "local": []}
    return EMPTY_NODE | defaults | {"schemas": {"shop": 17_000_000}, "bytes": 150_000_000} | overrides


def managed_node(**overrides: Any) -> dict[str, Any]:
    """Return a node of a database that `cluster` created."""
    return (
        EMPTY_NODE | {"engine": "mariadb", "running": True, "joined": True, "group": "", "problem": ""} | overrides
    )


def refusal_message(reports: dict[str, dict[str, Any]], **database: Any) -> str:
    with pytest.raises(ClusterError) as caught:
        check_databases(topology(**database), reports)
    assert "nothing was changed" in caught.value.hint
    return str(caught.value)


@pytest.mark.parametrize("node", ["db1", "db2", "db3"])
def test_a_database_starts_with_the_data_of_the_only_node_that_has_some(node: str) -> None:
    """The position of the node in `nodes` does not matter. The user is told that the server will restart."""
    reports = {name: node_in_use() if name == node else EMPTY_NODE for name in NODES}
    (notice,) = check_databases(topology(), reports)
    assert (notice.database, notice.node) == ("main", node)
    assert "shop (17 MB)" in notice.text
    assert "restarted once" in notice.text


def test_new_and_running_databases_need_no_consent() -> None:
    """No confirmation is needed for the first `up` on empty machines, or for any later `up`."""
    assert check_databases(topology(), dict.fromkeys(NODES, EMPTY_NODE)) == []
    assert check_databases(topology(), {"db1": managed_node(), "db2": managed_node(), "db3": EMPTY_NODE}) == []


def test_a_database_does_not_start_empty_while_its_former_nodes_have_its_data() -> None:
    """`cluster up` refuses to start a database on empty nodes while a former node still has the data.

    If it did start, the load balancers would send all writes to the empty database. In a lab, the former nodes
    would also be deleted.
    """
    blank = dict.fromkeys(("db1", "db2", "db3"), EMPTY_NODE)
    assert "db4 has the data" in refusal_message(blank | {"db4": managed_node()}, spares=["db4"])
    assert "old1 has the data" in refusal_message(blank | {"old1": managed_node(group=GROUP)})
    with pytest.raises(ClusterError, match="would start empty") as caught:
        check_databases(topology(), blank, ["old1"])
    assert "old1 is not running" in caught.value.why
    with_data = blank | {"db2": managed_node()}
    assert check_databases(topology(spares=["db4"]), with_data | {"db4": managed_node()}, ["old1"]) == []
    subset = {"db1": EMPTY_NODE, "db4": managed_node()}  # in a partial `up`, other nodes might have the data
    assert check_databases(topology(spares=["db4"]), subset) == []


def test_an_interrupted_first_run_can_continue() -> None:
    """Data on several nodes is accepted if those nodes belong to one Galera group, and so have the same data.

    It does not matter whether `cluster` has already created its accounts on them.
    """
    configured = node_in_use(group=GROUP, configured=True)
    assert len(check_databases(topology(), {"db1": configured, "db2": configured})) == 1
    assert check_databases(topology(), {"db1": managed_node(group=GROUP), "db2": node_in_use(group=GROUP)}) == []


def test_data_on_several_nodes_is_refused_with_names_and_sizes() -> None:
    error = refusal_message({"db1": node_in_use(), "db2": EMPTY_NODE, "db3": node_in_use(schemas={"wiki": 3000})})
    assert "db1: shop (17 MB); db3: wiki (3 kB)" in error
    assert "mv /var/lib/mysql /var/lib/mysql.old" in error


def test_a_node_with_other_data_does_not_join_a_running_database() -> None:
    """The node is refused, because joining the database would overwrite the node's data."""
    assert "db2: shop (17 MB)" in refusal_message({"db1": managed_node(group=GROUP), "db2": node_in_use()})


def test_a_server_in_use_is_not_stopped_on_a_spare_or_backup_node() -> None:
    assert "db4: shop (17 MB)" in refusal_message({"db1": EMPTY_NODE, "db4": node_in_use()}, spares=["db4"])
    error = refusal_message({"db1": EMPTY_NODE, "db4": node_in_use()}, standby={"db4": "0s"})
    assert "db4: shop (17 MB)" in error
    assert "databases.main.standby in the topology" in error
    assert check_databases(topology(spares=["db4"]), {"db4": managed_node()}) == []


def test_data_of_another_engine_or_directory_is_refused() -> None:
    assert "/srv/mysql" in refusal_message({"db1": node_in_use(directory="/srv/mysql")})
    assert "has mysql databases" in refusal_message({"db1": node_in_use(engine="mysql")})
    assert "ERROR 1698" in refusal_message({"db1": node_in_use(problem="ERROR 1698 (28000): Access denied")})


def test_a_full_disk_is_detected_before_anything_is_changed() -> None:
    error = refusal_message({"db1": node_in_use(), "db2": EMPTY_NODE | {"free": 2_000_000}})
    assert "the copy needs 418 MB; db2 has 2 MB free" in error
    assert "Free at least 416 MB on db2" in error
    assert "db3 has 2 MB free" in refusal_message(
        {"db1": managed_node(bytes=10**9), "db3": EMPTY_NODE | {"free": 2_000_000}}
    )


def test_non_innodb_tables_are_refused_because_mysql_does_not_copy_their_rows() -> None:
    reports = {"db1": node_in_use(engine="mysql", local=[f"shop.t{i}" for i in range(7)])}
    error = refusal_message(reports, engine="mysql", mode="group_replication")
    assert "shop.t4 and 2 more" in error


def test_the_program_reads_a_data_directory_without_its_server(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Schema names are decoded from file names. The empty schema `test`, which installers create, is ignored."""
    monkeypatch.setattr(on_node, "data_directory", lambda: tmp_path)
    monkeypatch.setattr(on_node, "is_running", lambda: False)
    assert "engine" not in on_node.report()
    for name in ("mysql/global_priv.MAD", "shop@002dold/page.ibd", "shop@002dold/log.MYI", "test/db.opt"):
        path = tmp_path / name
        path.parent.mkdir(exist_ok=True)
        path.write_text("12345")
    report = on_node.report()
    assert (report["schemas"], report["local"]) == ({"shop-old": 10}, ["shop-old.log"])
    (tmp_path / "test/page.ibd").write_text("12345")
    assert on_node.report()["schemas"] == {"shop-old": 10, "test": 10}
    (tmp_path / "mysql/global_priv.MAD").write_text("... cluster-doorbell ...")
    assert on_node.report()["joined"]


def test_the_space_of_an_incomplete_copy_counts_as_free(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(on_node, "data_directory", lambda: tmp_path)
    monkeypatch.setattr(on_node, "free_bytes", lambda _: 100)
    (tmp_path / "ibdata1").write_text("12345")
    assert on_node.report()["free"] == 100
    (tmp_path / "cluster-copy.json").write_text("{}")
    assert on_node.report()["free"] == 107


def test_a_foreign_galera_group_is_refused_while_it_runs() -> None:
    """A Galera group that `cluster` did not create is refused only while it is running.

    Stopped servers are accepted, because they can form their group again with the new settings.
    """
    error = refusal_message({name: node_in_use(group=GROUP) for name in ("db1", "db2", "db3")})
    assert "db1, db2 and db3 are a Galera group in use" in error
    stopped = node_in_use(group=GROUP, running=False)
    assert len(check_databases(topology(), dict.fromkeys(("db1", "db2", "db3"), stopped))) == 1
