"""Tests for the ssh command line that `cluster` builds. The tests let the real ssh program parse it."""

import shlex
import subprocess
from pathlib import Path

import pytest

from cluster_cli.contract.host import Host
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


@pytest.mark.parametrize(("tty", "requested"), [(False, "false"), (True, "true")])
def test_the_users_remote_command_and_terminal_are_overridden(tmp_path: Path, tty: bool, requested: str) -> None:  # noqa: FBT001
    (tmp_path / "config").write_text("Host *\n  RequestTTY force\n  RemoteCommand tmux new -A\n")
    (tmp_path / "topology.yml").write_text("name: shop\nprovider: podman\nnodes: {a: {}}\n")
    host = Workspace.open(tmp_path).host("a")
    ansible = [*shlex.split(host.vars["ansible_ssh_common_args"]), *(["-t"] if tty else []), "a"]
    for args in (ssh.argv(host, tty=tty)[1:], ansible):
        command = ["ssh", "-F", str(tmp_path / "config"), "-G", *args, "true"]
        output = subprocess.run(command, capture_output=True, text=True, check=True).stdout
        assert f"requesttty {requested}\n" in output
        assert "tmux" not in output


def test_commands_for_root_do_not_inherit_a_strict_umask() -> None:
    command = ssh.as_root(Host("a", "10.0.0.1", (), {"ansible_become": False}), "umask")
    assert subprocess.check_output(["sh", "-c", command], umask=0o077) == b"0022\n"
