"""`cluster report` shows a past run with the nodes that the cluster had at that time."""

import json
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from cluster_cli.base.errors import ClusterError
from cluster_cli.commands.main import cluster
from cluster_cli.commands.session import Session
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.history import rundir

TOPOLOGY = "name: shop\nprovider: podman\nnodes: {old: {}}\n"


@pytest.fixture
def shop(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    (tmp_path / "topology.yml").write_text(TOPOLOGY)
    workspace = Workspace.open(tmp_path)
    run = rundir.create(workspace.paths.state, "up")
    run.journal.touch()
    (run.path / "run.json").write_text(json.dumps({"topology_sha256": workspace.sha256}))
    return tmp_path


def report(shop: Path, *args: str) -> Result:
    return CliRunner().invoke(cluster, ["report", str(shop), *args], obj=Session())


def test_a_changed_topology_does_not_change_a_past_report(shop: Path) -> None:
    before = json.loads(report(shop, "-o", "json").stdout)
    (shop / "topology.yml").write_text(TOPOLOGY.replace("old", "new"))
    assert json.loads(report(shop, "-o", "json").stdout) == before


def test_a_copy_that_cannot_be_written_is_reported(shop: Path) -> None:
    error = report(shop, "-w", str(shop / "missing" / "report.html")).exception
    assert isinstance(error, ClusterError)
    assert "report.html cannot be written" in error.what
