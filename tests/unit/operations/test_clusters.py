"""The current user's clusters are listed from their state directories."""

from pathlib import Path

from cluster_cli.operations.clusters import document
from cluster_cli.runs.history import chain


def test_each_cluster_has_its_topology_and_last_run(tmp_path: Path) -> None:
    """The newest run is shown, and a directory without runs is no cluster."""
    (tmp_path / "empty").mkdir()
    (tmp_path / "shop").mkdir()
    file = tmp_path / "topology.yml"
    file.write_text("name: shop")
    history = chain.history_path(tmp_path / "shop")
    for run in ("20261128T100001Z-up-0a1b2c", "20261128T110001Z-verify-0a1b2c"):
        chain.add(history, "started", {"run": run, "topology": str(file)})
        chain.add(history, "ended", {"run": run, "code": 5, "seconds": 1.0})
    (found,) = document(tmp_path)["clusters"]
    assert (found["name"], found["topology"], found["exists"]) == ("shop", str(file), True)
    assert (found["last_run"]["verb"], found["last_run"]["result"]) == ("verify", "verify failed")


def test_a_machine_without_clusters_has_an_empty_list(tmp_path: Path) -> None:
    """A machine without a state directory has an empty list."""
    assert document(tmp_path / "none")["clusters"] == []
