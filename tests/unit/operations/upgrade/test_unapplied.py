"""A command that changes nodes warns if it would also apply pending edits of the topology file."""

from pathlib import Path

import pytest

from cluster_cli.operations.upgrade.unapplied import has_unapplied_changes
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.history import chain
from tests.paths import ROOT


def record_run(workspace: Workspace, name: str, *, code: int = 0, **arguments: list[str]) -> None:
    path = chain.history_path(workspace.paths.state)
    facts = {"run": name, "verb": "up", "topology_sha256": workspace.sha256, "args": arguments}
    chain.append_record(path, "started", facts)
    chain.append_record(path, "ended", {"run": name, "code": code})


def test_only_a_complete_run_applies_all_edits(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    file = tmp_path / "topology.yml"
    file.write_text((ROOT / "inventories/lab/topology.yml").read_text())
    workspace = Workspace.open(tmp_path)
    assert not has_unapplied_changes(workspace)  # there is no earlier run to compare with
    record_run(workspace, "1")
    assert not has_unapplied_changes(workspace)
    file.write_text(file.read_text() + "# edited\n")
    record_run(workspace, "2", only=["load_balancer"])
    record_run(workspace, "3", code=1)
    assert has_unapplied_changes(workspace)
    record_run(workspace, "4", only=[], nodes=[])
    assert not has_unapplied_changes(workspace)
