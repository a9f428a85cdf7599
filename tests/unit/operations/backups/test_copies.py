"""Nodes without a backup repository store encrypted copies of the cluster's configuration files."""

import json
from pathlib import Path
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.nodes.ssh import CommandResult
from cluster_cli.operations.backups import copies, new_control_machine, recovery_sheet
from cluster_cli.operations.backups.bundle import Bundle, compress_archive, digest
from cluster_cli.security.secrets.vault import encrypt
from cluster_node.sent import copies as copies_program

ENCRYPTED = "$ANSIBLE_VAULT;1.1;AES256\n00\n"
KEY = "recovery-key"


@pytest.fixture
def ask(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> Any:
    def request(action: str, **fields: str) -> dict[str, str]:
        copies_program.main({"action": action, **fields}, tmp_path / "own")
        return dict(json.loads(capsys.readouterr().out))

    return request


def test_a_node_keeps_the_latest_versions(ask: Any, tmp_path: Path) -> None:
    assert ask("last") == {"id": "", "digest": ""}
    ids = [ask("store", digest=f"d{i}", sealed=f"{ENCRYPTED}{i}")["id"] for i in range(7)]
    assert ask("last") == {"id": ids[-1], "digest": "d6"}
    assert ask("give")["sealed"] == f"{ENCRYPTED}6"
    assert ask("give", chosen=ids[3])["digest"] == "d3"
    with pytest.raises(SystemExit, match="no such copy"):
        ask("give", chosen=ids[0])
    files = list((tmp_path / "own").iterdir())
    assert len(files) == copies_program.MAX_COPIES
    assert {path.stat().st_mode & 0o777 for path in files} == {0o600}
    assert ask("remove")["id"] == ""


def test_plain_text_is_refused(ask: Any) -> None:
    with pytest.raises(SystemExit, match="not encrypted"):
        ask("store", digest="d", sealed="password: x")


def test_the_node_program_compiles_with_special_characters() -> None:
    compile(copies.request_program("store", digest="d", sealed="'\"\\\n"), "program", "exec")


@pytest.fixture
def node(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Path:
    """Fake a node that returns the files of a cluster. Return the directory of the new control machine."""
    for name in ("XDG_STATE_HOME", "XDG_CONFIG_HOME"):
        monkeypatch.setenv(name, str(tmp_path / name))
    topology = b"name: far\nnetwork: {subnet: 10.0.0.0/24}\nnodes: {n1: {address: 10.0.0.11}}\n"
    bundle = Bundle("far", "topology.yml", {"topology.yml": topology}, b"a: b\n", b"10.0.0.11 ssh-ed25519 AAAA\n")
    packed = bundle.to_tar()
    reply = {
        "id": "c-1",
        "digest": digest(packed),
        "sealed": encrypt(compress_archive(packed), KEY.encode()).decode(),
    }
    monkeypatch.setattr(
        new_control_machine, "fetch_own_files", lambda *_: CommandResult("n1", 0, json.dumps(reply), "")
    )
    return tmp_path / "new"


def test_a_new_control_machine_gets_topology_secrets_and_host_keys(node: Path) -> None:
    workspace = new_control_machine.restore_from_node(node, "admin@10.0.0.11", KEY, None)
    assert workspace.topology.name == "far"
    assert workspace.paths.known_hosts.read_text() == "10.0.0.11 ssh-ed25519 AAAA\n"
    assert (node / "secrets.yml").read_text().startswith("$ANSIBLE_VAULT")
    with pytest.raises(ClusterError, match="not empty"):
        new_control_machine.restore_from_node(node, "admin@10.0.0.11", KEY, None)


def test_a_wrong_key_restores_nothing(node: Path) -> None:
    with pytest.raises(ClusterError, match="recovery key does not open"):
        new_control_machine.restore_from_node(node, "admin@10.0.0.11", "other", None)
    assert not node.exists()


def test_a_destination_cannot_be_an_ssh_option() -> None:
    with pytest.raises(ClusterError, match="is not a node"):
        new_control_machine.fetch_own_files("-oProxyCommand=true", None)


def test_a_sheet_without_repositories_has_the_recovery_key() -> None:
    text = f"  recovery key   {recovery_sheet.with_check_value(KEY)}\n"
    assert recovery_sheet.sheet_recovery_key(text, "sheet") == KEY
    with pytest.raises(ClusterError, match="no recovery key"):
        recovery_sheet.sheet_recovery_key("", "sheet")
    with pytest.raises(ClusterError, match="does not match its check"):
        recovery_sheet.sheet_recovery_key(text.replace("recovery-key", "recovery-kee"), "sheet")
