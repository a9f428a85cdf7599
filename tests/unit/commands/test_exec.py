"""`cluster exec`, with a local shell instead of ssh."""

import json
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from cluster_cli.commands.main import cluster
from cluster_cli.commands.session import Session
from cluster_cli.nodes import ssh


@pytest.fixture
def shop(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    monkeypatch.setattr(ssh, "argv", lambda *_: ["sh", "-c"])
    (tmp_path / "topology.yml").write_text("name: shop\nprovider: podman\nnodes: {a: {}, b: {}}\n")
    return tmp_path


def execute(shop: Path, *args: str) -> Result:
    return CliRunner().invoke(cluster, ["exec", "-C", str(shop), "--no-sudo", "-o", "json", *args], obj=Session())


def test_output_before_a_timeout_is_shown(shop: Path) -> None:
    result = execute(shop, "--node", "a", "--timeout", "1", "echo begun; printf stuck >&2; exec sleep 30")
    node_result = json.loads(result.stdout)["nodes"]["a"]
    assert (node_result["rc"], node_result["out"], node_result["err"]) == (
        124,
        "begun\n",
        "stuck\nno answer within 1 s",
    )
    assert result.exit_code == 1


def test_a_group_is_ignored_with_a_warning_if_nodes_are_named(shop: Path) -> None:
    result = execute(shop, "--node", "b", "-g", "base", "true")
    assert list(json.loads(result.stdout)["nodes"]) == ["b"]
    assert "--role is ignored" in result.stderr
    assert "ignored" not in execute(shop, "--node", "b", "true").stderr
