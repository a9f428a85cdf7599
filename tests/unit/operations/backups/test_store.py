"""How the control machine uses S3 buckets: on the recovery sheet, through restic, and to rebuild a lost cluster.

The recovery sheet is the document that lists the keys to the backups.
"""

import json
import os
import stat
import subprocess
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from click.testing import CliRunner

from cluster_cli.base.errors import ClusterError
from cluster_cli.commands.main import cluster
from cluster_cli.commands.session import Session
from cluster_cli.nodes import ssh
from cluster_cli.operations.backups import bundle, rebuild, recovery_sheet, s3, store
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.security.secrets.vault import KEY_FILE_ENV, encrypt
from cluster_node.backup.backup import Backup, backup_tags

PEM = "-----BEGIN CERTIFICATE-----\nMIIB\nENDx\nQUJDRA==\n-----END CERTIFICATE-----\n"
TOPOLOGY = """
name: shop
nodes:
  db1: {address: 192.0.2.21}
  db2: {address: 192.0.2.22}
  bak1: {address: 192.0.2.31}
  bak2: {address: 192.0.2.32}
network: {subnet: 192.0.2.0/24}
databases:
  main: {mode: replication, nodes: [db1, db2]}
backup:
  nodes: [bak1, bak2]
  stores:
    bak2:
      s3:
        endpoint: https://store.example.com:9000
        bucket: backups
        region: here-1
        authority: store.pem
        access_key_id: store_key_id
        secret_access_key: store_key
"""
REPOSITORY = "s3:https://store.example.com:9000/backups/shop/bak2"
CREDENTIALS = s3.Credentials(REPOSITORY, "AKIAEXAMPLE", "wJalrXUtnFEMI/K7MDENG+", "here-1", "path", PEM)


@pytest.fixture
def workspace(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Workspace:
    monkeypatch.delenv(KEY_FILE_ENV, raising=False)
    for kind in ("config", "state", "runtime"):
        monkeypatch.setenv(f"XDG_{kind.upper()}_{'DIR' if kind == 'runtime' else 'HOME'}", str(tmp_path / kind))
    for name in ("shop", "runtime"):
        (tmp_path / name).mkdir()
    (tmp_path / "shop/topology.yml").write_text(TOPOLOGY)
    (tmp_path / "shop/store.pem").write_bytes(f"Our store (Zürich)\n{PEM}".replace("\n", "\r\n").encode())
    secrets = Secrets.open(tmp_path / "shop/secrets.yml", "shop")
    secrets.ensure("store_key_id", lambda: CREDENTIALS.key_id)
    secrets.ensure("store_key", lambda: CREDENTIALS.secret)
    return Workspace.open(tmp_path / "shop")


def test_the_recovery_sheet_has_the_credentials_of_a_bucket(workspace: Workspace) -> None:
    text = recovery_sheet.sheet_text(workspace)
    assert recovery_sheet.sheet_credentials(text, "sheet") == {"bak2": CREDENTIALS}
    assert set(recovery_sheet.sheet_keys(text, "sheet")) == {"bak1", "bak2", recovery_sheet.OWN_FILES_KEY}
    indented = "\n".join(f"  {line}" if line in PEM.split("\n") else line for line in text.split("\n"))
    assert recovery_sheet.sheet_credentials(indented, "sheet") == {"bak2": CREDENTIALS}, (
        "indentation must be ignored"
    )
    with pytest.raises(ClusterError, match="the secret access key does not match its check"):
        recovery_sheet.sheet_credentials(text.replace(CREDENTIALS.secret, f"l{CREDENTIALS.secret[1:]}"), "sheet")


def test_a_recovery_sheet_without_buckets_has_no_credentials(workspace: Workspace) -> None:
    workspace.paths.topology.write_text(TOPOLOGY[: TOPOLOGY.index("  stores:")])
    text = recovery_sheet.sheet_text(Workspace.open(workspace.paths.topology))
    assert "AWS_SHARED_CREDENTIALS_FILE" not in text
    assert recovery_sheet.sheet_credentials(text, "sheet") == {}


def test_an_outdated_recovery_sheet_is_detected(workspace: Workspace, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(recovery_sheet, "fetch_bundle", lambda *_: SimpleNamespace())
    keys = recovery_sheet.current_keys(workspace)
    assert list(recovery_sheet.sheet_problems(workspace, keys, {"bak2": CREDENTIALS})) == []
    assert list(recovery_sheet.sheet_problems(workspace, keys, {})) == [
        "the access key of bak2's bucket is not on the sheet"
    ]
    another = s3.Credentials(REPOSITORY, "AKIAEXAMPLE", "another", "here-1", "path", PEM)
    assert "has changed" in next(recovery_sheet.sheet_problems(workspace, keys, {"bak2": another}))
    elsewhere = s3.typed_credentials("s3:https://s3.example.com/backups/shop/bak2", "a", "b")
    assert "has moved" in next(recovery_sheet.sheet_problems(workspace, keys, {"bak2": elsewhere}))


def test_restic_gets_secrets_only_in_memory(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """A stand-in for restic records its input. No secret is in restic's arguments or environment."""
    record = tmp_path / "commands"
    (tmp_path / "restic").write_text(
        f'#!/bin/sh\nexec >{record}; echo "$@"; env; echo @@\n'
        'cat "$AWS_SHARED_CREDENTIALS_FILE"; echo @@\n'
        'cat /proc/self/fd/$(echo "$@" | sed "s|.*--cacert /proc/self/fd/\\([0-9]*\\).*|\\1|"); echo @@; cat\n'
    )
    (tmp_path / "restic").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    monkeypatch.setenv("AWS_PROFILE", "somebody")
    before = set(Path("/proc/self/fd").iterdir())
    assert store.run_restic(CREDENTIALS, "the-key", "snapshots").returncode == 0
    assert set(Path("/proc/self/fd").iterdir()) == before
    args_and_env, credentials, authority, stdin = record.read_text().split("@@\n")
    assert f"--repo {REPOSITORY} -o s3.region=here-1 -o s3.bucket-lookup=path --cacert" in args_and_env
    assert "AWS_PROFILE" not in args_and_env
    for secret in (CREDENTIALS.secret, CREDENTIALS.key_id, "the-key"):
        assert secret not in args_and_env
    assert credentials == s3.CREDENTIALS_TEMPLATE.format(CREDENTIALS.key_id, CREDENTIALS.secret)
    assert (authority, stdin) == (PEM, "the-key\n")


def completed_process(code: int, error: str = "", out: bytes = b"") -> "subprocess.CompletedProcess[bytes]":
    return subprocess.CompletedProcess([], code, out, error.encode())


@pytest.mark.parametrize(
    ("error", "what", "hint"),
    [
        (
            "Stat: The request signature we calculated does not match",
            "cannot be read",
            "of the secret access key",
        ),
        ("Stat: The Access Key Id you provided does not exist", "cannot be read", "of the access key id"),
        ("Stat: The specified bucket does not exist.", "cannot be read", "compare the bucket"),
        (
            'Stat: Get "https://s": x509: certificate signed by unknown authority',
            "cannot be read",
            "the sheet as a file",
        ),
        (
            "Stat: Get: dial tcp 192.0.2.1:443: connect: connection refused",
            "cannot be read",
            "check that the store exists",
        ),
        ("Stat: Get: net/http: TLS handshake timeout", "cannot be read", "check that the store exists"),
        ("wrong password or no key found", "no key on the sheet opens", "that it is a copy of"),
    ],
)
def test_an_unreachable_bucket_and_a_wrong_key_have_different_errors(
    monkeypatch: pytest.MonkeyPatch, error: str, what: str, hint: str
) -> None:
    stderr = f"Fatal: {error}\nIs there a repository at the following location?\n{REPOSITORY}\n"
    monkeypatch.setattr(store, "run_restic", lambda *_: completed_process(1, stderr))
    with pytest.raises(ClusterError, match=what) as raised:
        store.open_repository(CREDENTIALS, {"bak2": "k", recovery_sheet.OWN_FILES_KEY: "r"})
    assert raised.value.why == error
    assert hint in raised.value.hint
    assert raised.value.where == REPOSITORY


def test_an_unresponsive_store_is_an_error(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    (tmp_path / "restic").write_text("#!/bin/sh\nexec sleep 60\n")
    (tmp_path / "restic").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)
    monkeypatch.setattr(store, "LIST_SECONDS", 0.2)
    with pytest.raises(ClusterError, match="cannot be read") as raised:
        store.open_repository(CREDENTIALS, {"bak2": "k", recovery_sheet.OWN_FILES_KEY: "r"})
    assert raised.value.where == REPOSITORY


@pytest.mark.parametrize(
    "where",
    [
        "s3:store.example.com/b",
        "s3:https://s:70000/b",
        "s3:http://store/b/p",
        "s3:https://store",
        "s3:https://s/b/",
    ],
)
def test_an_invalid_repository_address_is_refused(where: str, tmp_path: Path) -> None:
    """The address is refused before the user is asked for any key."""
    args = [str(tmp_path / "new"), "--restore-from", where]
    result = CliRunner().invoke(cluster, ["up", *args], input="", obj=Session())
    assert isinstance(result.exception, ClusterError)
    assert result.exception.what == f"{where} is not a repository address"


class LostCluster:
    """A lost cluster with its bucket. `commands` records the commands that are sent to the new nodes."""

    def __init__(self, workspace: Workspace, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self.keys = recovery_sheet.current_keys(workspace)
        packed = bundle.collect_bundle(workspace).to_tar()
        encrypted = encrypt(bundle.compress_archive(packed), self.keys[recovery_sheet.OWN_FILES_KEY].encode())
        backup = Backup("cluster-new", "", "cluster", 200.0, "bak2", plain=bundle.digest(packed))
        self.rows = [{"id": backup.id, "tags": backup_tags(backup)}]
        self.sealed, self.sources, self.commands = encrypted, [], []  # type: ignore[var-annotated]
        self.answer, self.config = "", completed_process(0)
        monkeypatch.setattr(store, "run_restic", self.restic)
        monkeypatch.setattr(rebuild, "run_restic", self.restic)
        monkeypatch.setattr(rebuild.ssh, "run", self.run)
        for kind in ("CONFIG", "STATE"):
            monkeypatch.setenv(f"XDG_{kind}_HOME", str(tmp_path / f"new-{kind}"))

    def restic(self, source: Any, key: str, *args: str) -> "subprocess.CompletedProcess[bytes]":
        """Return restic's output about a repository of bak2."""
        self.sources.append(source)
        if key != self.keys["bak2"]:
            return completed_process(1, "Fatal: wrong password or no key found\n")
        if args[0] == "cat":
            return self.config
        return completed_process(0, out=json.dumps(self.rows).encode() if args[0] == "snapshots" else self.sealed)

    def run(self, _host: Any, command: str, **_: Any) -> ssh.CommandResult:
        """Run a command in place of SSH."""
        self.commands.append(command)
        return ssh.CommandResult("bak2", 0, self.answer, "")


@pytest.fixture
def lost(workspace: Workspace, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> LostCluster:
    return LostCluster(workspace, tmp_path, monkeypatch)


class FakeRun:
    """A run that writes no files."""

    def __init__(self) -> None:
        self.messages: list[str] = []

    def stage(self, *_: str) -> Any:
        """Return a context manager that does nothing."""
        return pytest.MonkeyPatch.context()

    def emit(self, step: Any) -> None:
        """Record the text of an event."""
        self.messages.append(step.text)


def test_a_cluster_is_rebuilt_from_its_bucket(lost: LostCluster, tmp_path: Path) -> None:
    """The repository stays in the bucket. A new backup node makes no backups until the database is restored."""
    rebuilt = rebuild.restore_own_files(tmp_path / "new", REPOSITORY, lost.keys, CREDENTIALS)
    assert PEM in (tmp_path / "new/store.pem").read_text()
    assert stat.S_IMODE((tmp_path / "new/secrets.yml").stat().st_mode) == 0o600
    assert rebuilt.store.node == "bak2"
    assert lost.sources == [CREDENTIALS] * len(lost.sources)
    run = FakeRun()
    rebuild.install_repository(rebuilt, run, ["bak2"])  # type: ignore[arg-type]
    assert run.messages == [f"the repository is in {REPOSITORY}"]
    assert lost.sources[-1] == CREDENTIALS, "the credentials come from the restored secrets"
    marker = tmp_path / "lib/repository"
    script = lost.commands[-1].replace("/var/lib/cluster-backup", str(marker.parent))
    marker.parent.mkdir()
    assert subprocess.run(["sh", "-c", script], capture_output=True, check=True).stdout == b""
    assert [path.name for path in (marker.parent / "waiting").iterdir()] == ["main"]
    (marker.parent / "waiting/main").unlink()
    marker.touch()
    assert subprocess.run(["sh", "-c", script], capture_output=True, check=True).stdout == b"known\n"
    assert list((marker.parent / "waiting").iterdir()) == [], "backups are not paused on a node in use"
    lost.answer = "known\n"
    rebuild.install_repository(rebuilt, run, ["bak2"])  # type: ignore[arg-type]
    assert run.messages[-1] == f"the repository is in {REPOSITORY} already"


def test_a_missing_repository_in_a_bucket_is_an_error(lost: LostCluster, tmp_path: Path) -> None:
    rebuilt = rebuild.restore_own_files(tmp_path / "new", REPOSITORY, lost.keys, CREDENTIALS)
    lost.config = completed_process(
        1, "Fatal: unable to open config file: Stat: The specified key does not exist.\n"
    )
    with pytest.raises(ClusterError, match="no repository of bak2 can be read") as raised:
        rebuild.install_repository(rebuilt, FakeRun(), ["bak2"])  # type: ignore[arg-type]
    assert "specified key does not exist" in raised.value.why
    assert lost.commands == []


def test_a_bucket_is_not_copied_to_a_directory(lost: LostCluster, tmp_path: Path) -> None:
    rebuilt = rebuild.restore_own_files(tmp_path / "new", REPOSITORY, lost.keys, CREDENTIALS)
    text = (tmp_path / "new/topology.yml").read_text()
    (tmp_path / "new/topology.yml").write_text(text[: text.index("  stores:")])
    changed = rebuild.RebuiltCluster(Workspace.open(tmp_path / "new"), rebuilt.store)
    with pytest.raises(ClusterError, match="the repository is in a bucket, but bak2 needs it in /srv"):
        rebuild.install_repository(changed, FakeRun(), ["bak2"])  # type: ignore[arg-type]


@pytest.mark.parametrize("saved", [True, False])
def test_keys_come_from_the_sheet_or_from_a_prompt(
    workspace: Workspace, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, saved: bool
) -> None:
    received: list[Any] = []

    def describe(_target: Path, _store: str, _keys: recovery_sheet.Keys, access: s3.Credentials) -> None:
        received.append(access)
        raise ClusterError("that is all")

    monkeypatch.setattr(rebuild, "restore_own_files", describe)
    recovery_sheet.write_sheet(recovery_sheet.sheet_text(workspace), tmp_path / "sheet")
    args = [str(tmp_path / "new"), "--restore-from", REPOSITORY]
    args += ["--recovery-sheet", str(tmp_path / "sheet")] if saved else []
    typed = "" if saved else f"k\nr\n{CREDENTIALS.key_id}\n{CREDENTIALS.secret}\n"
    result = CliRunner().invoke(cluster, ["up", *args], input=typed, obj=Session())
    assert received == [
        CREDENTIALS if saved else s3.typed_credentials(REPOSITORY, CREDENTIALS.key_id, CREDENTIALS.secret)
    ]
    assert CREDENTIALS.secret not in result.output
