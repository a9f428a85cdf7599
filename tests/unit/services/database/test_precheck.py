"""`up` refuses to rename a running database, and names the tables that Galera cannot replicate."""

from pathlib import Path
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.services.database.precheck import PRECHECK
from cluster_cli.topology.model import Topology
from cluster_node.database import existing

EMPTY: dict[str, Any] = {"database": "", "tables": []}
WITH_TABLE = {"database": "main", "tables": [["my-shop", "visits"]]}


def topology(mode: str = "galera") -> Topology:
    nodes: dict[str, Any] = {"db1": {}, "db2": {}, "db3": {}}
    databases = {"main": {"nodes": list(nodes), "mode": mode}}
    return Topology.model_validate({"name": "shop", "provider": "podman", "nodes": nodes, "databases": databases})


def test_a_running_database_is_not_renamed() -> None:
    PRECHECK.check(topology(), {"db1": WITH_TABLE, "db2": EMPTY}, {})
    with pytest.raises(ClusterError, match="db2 runs database `old`, which cannot become database `main`"):
        PRECHECK.check(topology(), {"db2": EMPTY | {"database": "old"}}, {})


def test_the_tables_of_a_single_server_only_need_another_engine() -> None:
    (loss,) = PRECHECK.losses(topology(), {"db1": WITH_TABLE, "db2": EMPTY})
    assert (loss.name, loss.refused) == ("databases.main", False)
    assert loss.text.endswith("my-shop.visits")
    assert loss.advice.endswith("ALTER TABLE `my-shop`.visits ENGINE=InnoDB")


def test_the_rows_of_a_group_must_also_reach_the_other_nodes() -> None:
    (loss,) = PRECHECK.losses(topology(), {"db1": WITH_TABLE, "db2": WITH_TABLE})
    assert "INSERT INTO `my-shop`.visits SELECT * FROM `my-shop`.visits_old" in loss.advice


def test_a_primary_replicates_all_engines() -> None:
    assert not list(PRECHECK.losses(topology("replication"), {"db1": WITH_TABLE}))


def test_a_node_finds_the_engines_in_its_files(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def table(engine: int, of_partitions: int = 0) -> bytes:
        return b"\xfe\x01\x0a" + bytes([engine, *[0] * 57, of_partitions, 0, 0])

    files = {
        "my@002dshop/innodb": table(12),
        "my@002dshop/innodb_parts": table(20, 12),
        "my@002dshop/memory": table(6),
        "my@002dshop/myisam_parts": table(20, 9),
        "my@002dshop/view": b"TYPE=VIEW\n" * 10,
        "mysql/db": table(42),
    }
    for name, content in files.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / f"{name}.frm").write_bytes(content)
    monkeypatch.setattr(existing, "DATA", tmp_path)
    assert list(existing.other_tables()) == [["my-shop", "memory"], ["my-shop", "myisam_parts"]]
