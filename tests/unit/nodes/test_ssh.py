"""Tests for the ssh command line that `cluster` builds. The tests let the real ssh program parse it."""

import subprocess
from pathlib import Path

import pytest

from cluster_cli.nodes import ssh
from cluster_cli.render.workspace import Workspace


@pytest.mark.parametrize("folder", ["plain", "Ann Lee", "O'Neil", 'a "b"'])
def test_paths_may_contain_spaces_and_quotes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, folder: str) -> None:
    home = tmp_path / folder
    home.mkdir()
    monkeypatch.setenv("XDG_STATE_HOME", str(home))
    monkeypatch.setenv("XDG_RUNTIME_DIR", str(home))
    (home / "topology.yml").write_text("name: shop\nprovider: podman\nnodes: {a: {}}\n")
    workspace = Workspace.open(home)
    args = ssh.argv(workspace.host("a"))[1:]
    output = subprocess.run(["ssh", "-F", "none", "-G", *args], capture_output=True, text=True, check=True).stdout
    settings = dict(line.split(" ", 1) for line in output.splitlines())
    assert settings["userknownhostsfile"] == str(workspace.paths.known_hosts)
    assert Path(settings["controlpath"]).parent == workspace.paths.sockets
