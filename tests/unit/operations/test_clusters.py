"""The current user's clusters are listed from their state directories."""

from pathlib import Path

from cluster_cli.operations.clusters import clusters_document
from cluster_cli.runs.history import chain


def test_each_cluster_has_its_topology_and_last_run(tmp_path: Path) -> None:
    """The newest run is shown, and a directory without runs is not listed."""
    (tmp_path / "empty").mkdir()
    (tmp_path / "shop").mkdir()
    file = tmp_path / "topology.yml"
    file.write_text("name: shop")
    history = chain.history_path(tmp_path / "shop")
    for run in ("20261128T100001Z-up-0a1b2c", "20261128T110001Z-verify-0a1b2c"):
        chain.append_record(history, "started", {"run": run, "topology": str(file)})
        chain.append_record(history, "ended", {"run": run, "code": 5, "seconds": 1.0})
    (cluster,) = clusters_document(tmp_path)["clusters"]
    assert (cluster["name"], cluster["topology"], cluster["exists"]) == ("shop", str(file), True)
    assert (cluster["last_run"]["verb"], cluster["last_run"]["result"]) == ("verify", "verify failed")


def test_a_machine_without_clusters_has_an_empty_list(tmp_path: Path) -> None:
    """If the state directory does not exist, no cluster is listed."""
    assert clusters_document(tmp_path / "none")["clusters"] == []
