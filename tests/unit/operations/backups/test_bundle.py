"""The cluster's topology, secrets and other configuration files are backed up as one archive.

Identical files produce an identical archive. Backup nodes cannot read the archive.
"""

import stat
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest
from click.testing import CliRunner

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.files import write_private
from cluster_cli.commands.backup import keys
from cluster_cli.operations.backups import bundle, recovery_sheet
from cluster_cli.operations.backups.own_files import decrypt_bundle
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.rekey import rekey
from cluster_cli.security.secrets.secret import Secret
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.security.secrets.vault import KEY_FILE_ENV, encrypt

TOPOLOGY = """
name: shop
nodes:
  db1: {address: 192.0.2.21}
  db2: {address: 192.0.2.22}
  web1: {address: 192.0.2.23}
  bak1: {address: 192.0.2.31}
network: {subnet: 192.0.2.0/24}
databases:
  main: {mode: replication, nodes: [db1, db2]}
web:
  shop: {nodes: [web1], site: pages}
  other: {nodes: [web1], port: 81, site: ../elsewhere}
backup: {nodes: [bak1]}
"""
KEY = "k" * 43


@pytest.fixture
def workspace(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Workspace:
    for kind in ("config", "state", "runtime"):
        monkeypatch.setenv(f"XDG_{kind.upper()}_{'DIR' if kind == 'runtime' else 'HOME'}", str(tmp_path / kind))
    monkeypatch.delenv(KEY_FILE_ENV, raising=False)
    for name in ("shop/pages/deep", "elsewhere", "runtime"):
        (tmp_path / name).mkdir(parents=True)
    (tmp_path / "elsewhere/index.html").write_text("not ours")
    (tmp_path / "shop/pages/deep/index.html").write_bytes(b"\0hello")
    (tmp_path / "shop/topology.yml").write_text(TOPOLOGY)
    opened = Workspace.open(tmp_path / "shop")
    Secrets.open(opened.paths.secrets, "shop").ensure_all({"ntp_key": lambda: "abc"})
    opened.paths.grants.write_text("{}\n")
    opened.paths.known_hosts.write_text("192.0.2.21 ssh-ed25519 AAAA\n")
    return opened


def test_collected_files_are_restored(workspace: Workspace, tmp_path: Path) -> None:
    original = bundle.collect_bundle(workspace)
    assert sorted(original.files) == ["access.jsonl", "pages/deep/index.html", "topology.yml"]
    assert bundle.collect_bundle(workspace).to_tar() == original.to_tar()
    reread = bundle.read_bundle(bundle.compress_archive(original.to_tar()), "here")
    assert reread == original
    folder = tmp_path / "new"
    (tmp_path / ".new.coming").mkdir()
    (tmp_path / ".new.coming/of-one-that-was-killed").touch()
    assert bundle.restore_bundle(reread, folder) == folder / "topology.yml"
    assert (folder / "pages/deep/index.html").read_bytes() == b"\0hello"
    assert not (folder / "of-one-that-was-killed").exists()
    before, after = (Secrets.open(directory / "secrets.yml", "shop") for directory in (tmp_path / "shop", folder))
    assert after.entries() == before.entries()
    assert b"abc" not in (folder / "secrets.yml").read_bytes()
    assert stat.S_IMODE((folder / "secrets.yml").stat().st_mode) == 0o600


def test_another_machine_can_read_the_restored_secrets(
    workspace: Workspace, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    archive = bundle.collect_bundle(workspace)
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "another"))
    bundle.restore_bundle(archive, tmp_path / "new")
    assert Secrets.open(tmp_path / "new/secrets.yml", "shop").get("ntp_key") == "abc"


@pytest.mark.parametrize("key_there", ["", "the other machine has a key"])
@pytest.mark.parametrize("managed", [True, False])
def test_encrypted_files_can_be_read_after_a_restore(
    workspace: Workspace, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, key_there: str, managed: bool
) -> None:
    if not managed:
        (tmp_path / "key").write_text("my own key")
        monkeypatch.setenv(KEY_FILE_ENV, str(tmp_path / "key"))
        workspace.paths.secrets.unlink()
    secrets = Secrets.open(workspace.paths.secrets, "shop")
    secrets.ensure("db", lambda: "the value")
    pages = tmp_path / "shop/pages"
    (pages / "old.key").write_bytes(secrets.encryptor.encrypt(b"old", Path("none")))
    rekey(secrets)
    (pages / "new.key").write_bytes(secrets.encryptor.encrypt(b"new", Path("none")))
    archive = bundle.read_bundle(bundle.compress_archive(bundle.collect_bundle(workspace).to_tar()), "here")
    monkeypatch.delenv(KEY_FILE_ENV, raising=False)
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "another"))
    if key_there:
        (tmp_path / "another/cluster/shop").mkdir(parents=True)
        write_private(tmp_path / "another/cluster/shop/vault-key", key_there)
    bundle.restore_bundle(archive, tmp_path / "new")
    restored = Secrets.open(tmp_path / "new/secrets.yml", "shop")
    assert restored.get("db") == "the value"
    for name in ("old", "new"):
        path = tmp_path / f"new/pages/{name}.key"
        assert restored.encryptor.decrypt(path.read_bytes(), path) == name.encode()


def test_existing_files_are_not_replaced(workspace: Workspace, tmp_path: Path) -> None:
    with pytest.raises(ClusterError, match="the directory is not empty"):
        bundle.restore_bundle(bundle.collect_bundle(workspace), tmp_path / "shop")


def test_an_archive_cannot_write_outside_its_directory(workspace: Workspace, tmp_path: Path) -> None:
    bad = replace(bundle.collect_bundle(workspace), files={"../out": b"", "topology.yml": b""})
    with pytest.raises(ClusterError, match="outside of the directory"):
        bundle.restore_bundle(bad, tmp_path / "new")
    assert not (tmp_path / "out").exists()
    assert not (tmp_path / "new").exists()


def test_files_outside_of_the_directory_are_reported(workspace: Workspace, tmp_path: Path) -> None:
    outside = bundle.files_outside(workspace.topology, workspace.paths.topology)
    assert [Path(path).resolve() for path in outside] == [tmp_path / "elsewhere"]


def test_files_that_are_too_large_are_refused(workspace: Workspace, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(bundle, "MAX_BYTES", 10)
    with pytest.raises(ClusterError, match="too large"):
        bundle.collect_bundle(workspace)


def test_only_the_recovery_key_opens_the_files(workspace: Workspace) -> None:
    packed = bundle.collect_bundle(workspace).to_tar()
    encrypted = encrypt(bundle.compress_archive(packed), KEY.encode())
    assert decrypt_bundle(encrypted, KEY, bundle.digest(packed), "here") == bundle.collect_bundle(workspace)
    with pytest.raises(ClusterError, match="does not open"):
        decrypt_bundle(encrypted, "x" * 43, bundle.digest(packed), "here")
    with pytest.raises(ClusterError, match="does not open"):
        decrypt_bundle(encrypted[:-200] + b"3" * 200, KEY, bundle.digest(packed), "here")
    with pytest.raises(ClusterError, match="differ from the backup"):
        decrypt_bundle(encrypted, KEY, "0" * 64, "here")


def test_the_recovery_sheet_reveals_typing_errors(workspace: Workspace, tmp_path: Path) -> None:
    text = recovery_sheet.sheet_text(workspace)
    valid_keys = recovery_sheet.current_keys(workspace)
    assert recovery_sheet.sheet_keys(text, "sheet") == valid_keys
    assert set(valid_keys) == {"bak1", recovery_sheet.OWN_FILES_KEY}
    assert "tr -d '\\n' < FILE" in text
    key = valid_keys["bak1"]
    mistyped = ("A" if key[0] != "A" else "B") + key[1:]
    with pytest.raises(ClusterError, match="the key does not match its check"):
        recovery_sheet.sheet_keys(text.replace(key, mistyped), "sheet")
    with pytest.raises(ClusterError, match="not a complete recovery sheet"):
        recovery_sheet.sheet_keys(text.replace("recovery key", ""), "sheet")
    recovery_sheet.write_sheet(text, tmp_path / "sheet")
    assert stat.S_IMODE((tmp_path / "sheet").stat().st_mode) == 0o600
    with pytest.raises(ClusterError, match="the file already exists"):
        recovery_sheet.write_sheet(text, tmp_path / "sheet")


def test_an_outdated_recovery_sheet_is_detected(workspace: Workspace, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(recovery_sheet, "fetch_bundle", lambda *_: SimpleNamespace())
    valid_keys = recovery_sheet.current_keys(workspace)
    assert list(recovery_sheet.sheet_problems(workspace, valid_keys, {})) == []
    assert list(recovery_sheet.sheet_problems(workspace, {**valid_keys, "bak1": "old"}, {})) == [
        "the key of bak1's repository has changed"
    ]
    assert list(
        recovery_sheet.sheet_problems(
            workspace, {recovery_sheet.OWN_FILES_KEY: valid_keys[recovery_sheet.OWN_FILES_KEY]}, {}
        )
    ) == ["the key of bak1's repository is not on the sheet"]


def test_keys_are_not_printed_to_a_pipe(workspace: Workspace, tmp_path: Path) -> None:
    args, session = ["--print", "-C", str(workspace.paths.topology)], SimpleNamespace(json=False)
    refused = CliRunner().invoke(keys, args, obj=session)
    assert refused.exit_code == 2
    valid_keys = recovery_sheet.current_keys(workspace)
    assert not any(key in refused.output for key in valid_keys.values())
    result = CliRunner().invoke(keys, [*args, "--write", str(tmp_path / "sheet")], obj=session)
    assert result.exit_code == 0, result.output
    assert not any(key in result.output for key in valid_keys.values())
    assert recovery_sheet.sheet_keys((tmp_path / "sheet").read_text(), "sheet") == valid_keys
    for path in workspace.paths.state.rglob("*"):
        if path.is_file():
            assert not any(key.encode() in path.read_bytes() for key in valid_keys.values()), path


def test_an_unfinished_rotation_is_backed_up(workspace: Workspace, tmp_path: Path) -> None:
    secrets = Secrets.open(workspace.paths.secrets, "shop")
    secrets.advance("ntp_key", lambda: "def")
    bundle.restore_bundle(bundle.collect_bundle(workspace), tmp_path / "new")
    entry = Secrets.open(tmp_path / "new/secrets.yml", "shop").entry("ntp_key")
    assert entry == secrets.entry("ntp_key")
    assert isinstance(entry, Secret)
    assert entry.step == "accept"
