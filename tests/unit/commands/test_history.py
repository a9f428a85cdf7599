"""`cluster history --verify` prints one JSON document, and counts only the nodes whose journal was read."""

import json
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from cluster_cli.base.outcome import Outcome
from cluster_cli.commands.main import cluster
from cluster_cli.commands.session import Session
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.history import chain, past_runs


@pytest.fixture
def shop(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    (tmp_path / "topology.yml").write_text("name: shop\nprovider: podman\nnodes: {a: {}, b: {}}\n")
    return tmp_path


def verify(shop: Path, *args: str) -> Result:
    return CliRunner().invoke(cluster, ["history", str(shop), "--verify", "-o", "json", *args], obj=Session())


def test_a_changed_history_gives_one_document(shop: Path) -> None:
    chain.history_path(Workspace.open(shop).paths.state).write_text("edited\n")
    result = verify(shop)
    assert result.exit_code == 5, "a raised error would be printed as a second document"
    assert json.loads(result.stdout)["fault"]["n"] == 1
    assert "record 1 does not match" in result.stderr


def test_an_unreadable_journal_is_not_treated_as_empty(shop: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    outcomes = {"a": {"heads": Outcome(0, "", "")}, "b": {"heads": Outcome(124, "", "no answer within 60 s")}}
    monkeypatch.setattr(past_runs, "collect_all", lambda _: outcomes)
    result = verify(shop, "--nodes")
    assert result.exit_code == 4
    document = json.loads(result.stdout)
    assert (document["nodes"], document["silent"]) == ({"a": 0}, {"b": "no answer within 60 s"})
