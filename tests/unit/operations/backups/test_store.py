"""How the control machine uses buckets: on the recovery sheet, through restic, and to rebuild a lost cluster."""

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
from cluster_cli.commands.up import command as up
from cluster_cli.nodes import ssh
from cluster_cli.operations.backups import bundle, rebuild, recovery_sheet, s3, store
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.security.secrets.vault import KEY_FILE_ENV, encrypt
from cluster_node.backup.backup import Backup, tags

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
WHERE = "s3:https://store.example.com:9000/backups/shop/bak2"
ACCESS = s3.Credentials(WHERE, "AKIAEXAMPLE", "wJalrXUtnFEMI/K7MDENG+", "here-1", "path", PEM)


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
    secrets.ensure("store_key_id", lambda: ACCESS.key_id)
    secrets.ensure("store_key", lambda: ACCESS.secret)
    return Workspace.open(tmp_path / "shop")


def test_the_recovery_sheet_has_the_credentials_of_a_bucket(workspace: Workspace) -> None:
    text = recovery_sheet.sheet(workspace)
    assert recovery_sheet.sheet_credentials(text, "sheet") == {"bak2": ACCESS}
    assert set(recovery_sheet.sheet_keys(text, "sheet")) == {"bak1", "bak2", recovery_sheet.OWN_FILES_KEY}
    indented = "\n".join(f"  {line}" if line in PEM.split("\n") else line for line in text.split("\n"))
    assert recovery_sheet.sheet_credentials(indented, "sheet") == {"bak2": ACCESS}, "as somebody typed it"
    with pytest.raises(ClusterError, match="the secret access key does not match its check"):
        recovery_sheet.sheet_credentials(text.replace(ACCESS.secret, f"l{ACCESS.secret[1:]}"), "sheet")


def test_a_recovery_sheet_without_buckets_has_no_credentials(workspace: Workspace) -> None:
    workspace.paths.topology.write_text(TOPOLOGY[: TOPOLOGY.index("  stores:")])
    text = recovery_sheet.sheet(Workspace.open(workspace.paths.topology))
    assert "AWS_SHARED_CREDENTIALS_FILE" not in text
    assert recovery_sheet.sheet_credentials(text, "sheet") == {}


def test_an_outdated_recovery_sheet_is_found(workspace: Workspace, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(recovery_sheet, "fetch", lambda *_: SimpleNamespace())
    keys = recovery_sheet.keys(workspace)
    assert list(recovery_sheet.faults(workspace, keys, {"bak2": ACCESS})) == []
    assert list(recovery_sheet.faults(workspace, keys, {})) == [
        "the access key of bak2's bucket is not on the sheet"
    ]
    another = s3.Credentials(WHERE, "AKIAEXAMPLE", "another", "here-1", "path", PEM)
    assert "has changed" in next(recovery_sheet.faults(workspace, keys, {"bak2": another}))
    elsewhere = s3.typed_credentials("s3:https://s3.example.com/backups/shop/bak2", "a", "b")
    assert "has moved" in next(recovery_sheet.faults(workspace, keys, {"bak2": elsewhere}))


def test_restic_gets_secrets_only_in_memory(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """A stand-in for restic records its input. No secret is in its arguments or its environment."""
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
    assert store.restic(ACCESS, "the-key", "snapshots").returncode == 0
    assert set(Path("/proc/self/fd").iterdir()) == before
    seen, credentials, authority, stdin = record.read_text().split("@@\n")
    assert f"--repo {WHERE} -o s3.region=here-1 -o s3.bucket-lookup=path --cacert" in seen
    assert "AWS_PROFILE" not in seen
    for secret in (ACCESS.secret, ACCESS.key_id, "the-key"):
        assert secret not in seen
    assert credentials == s3.CREDENTIALS.format(ACCESS.key_id, ACCESS.secret)
    assert (authority, stdin) == (PEM, "the-key\n")


def ended(code: int, error: str = "", out: bytes = b"") -> "subprocess.CompletedProcess[bytes]":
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
        ("wrong password or no key found", "no key of the sheet opens", "that it is a copy of"),
    ],
)
def test_an_unreachable_bucket_and_a_wrong_key_have_different_errors(
    monkeypatch: pytest.MonkeyPatch, error: str, what: str, hint: str
) -> None:
    words = f"Fatal: {error}\nIs there a repository at the following location?\n{WHERE}\n"
    monkeypatch.setattr(store, "restic", lambda *_: ended(1, words))
    with pytest.raises(ClusterError, match=what) as raised:
        store.read(ACCESS, {"bak2": "k", recovery_sheet.OWN_FILES_KEY: "r"})
    assert raised.value.why == error
    assert hint in raised.value.hint
    assert raised.value.where == WHERE


def test_a_store_without_an_answer_is_an_error(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    (tmp_path / "restic").write_text("#!/bin/sh\nexec sleep 60\n")
    (tmp_path / "restic").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)
    monkeypatch.setattr(store, "LIST_SECONDS", 0.2)
    with pytest.raises(ClusterError, match="cannot be read") as raised:
        store.read(ACCESS, {"bak2": "k", recovery_sheet.OWN_FILES_KEY: "r"})
    assert raised.value.where == WHERE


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
    """The error comes before any other request."""
    words = [str(tmp_path / "new"), "--restore-from", where]
    done = CliRunner().invoke(up, words, input="", obj=SimpleNamespace(json=False, debug=False))
    assert isinstance(done.exception, ClusterError)
    assert done.exception.what == f"{where} is not a repository"


class Lost:
    """A lost cluster with its bucket. `commands` records the commands that are sent to the new nodes."""

    def __init__(self, workspace: Workspace, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self.keys = recovery_sheet.keys(workspace)
        packed = bundle.gather(workspace).packed()
        sealed = encrypt(bundle.compressed(packed), self.keys[recovery_sheet.OWN_FILES_KEY].encode())
        kept = Backup("cluster-new", "", "cluster", 200.0, "bak2", plain=bundle.digest(packed))
        self.rows = [{"id": kept.id, "tags": tags(kept)}]
        self.sealed, self.sources, self.commands = sealed, [], []  # type: ignore[var-annotated]
        self.answer, self.config = "", ended(0)
        monkeypatch.setattr(store, "restic", self.restic)
        monkeypatch.setattr(rebuild, "restic", self.restic)
        monkeypatch.setattr(rebuild.ssh, "run", self.run)
        for kind in ("CONFIG", "STATE"):
            monkeypatch.setenv(f"XDG_{kind}_HOME", str(tmp_path / f"new-{kind}"))

    def restic(self, source: Any, key: str, *words: str) -> "subprocess.CompletedProcess[bytes]":
        """Return restic's output about a repository of bak2."""
        self.sources.append(source)
        if key != self.keys["bak2"]:
            return ended(1, "Fatal: wrong password or no key found\n")
        if words[0] == "cat":
            return self.config
        return ended(0, out=json.dumps(self.rows).encode() if words[0] == "snapshots" else self.sealed)

    def run(self, _host: Any, command: str, **_: Any) -> ssh.Answer:
        """Run a command in place of SSH."""
        self.commands.append(command)
        return ssh.Answer("bak2", 0, self.answer, "")


@pytest.fixture
def lost(workspace: Workspace, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Lost:
    return Lost(workspace, tmp_path, monkeypatch)


class Run:
    """A run that writes no files."""

    def __init__(self) -> None:
        self.messages: list[str] = []

    def stage(self, *_: str) -> Any:
        """Run a stage."""
        return pytest.MonkeyPatch.context()

    def emit(self, step: Any) -> None:
        """Record the text of an event."""
        self.messages.append(step.text)


def test_a_cluster_is_rebuilt_from_its_bucket(lost: Lost, tmp_path: Path) -> None:
    """The repository stays in the bucket. On a new node, its backups wait for the restore."""
    found = rebuild.restore_description(tmp_path / "new", WHERE, lost.keys, ACCESS)
    assert PEM in (tmp_path / "new/store.pem").read_text()
    assert stat.S_IMODE((tmp_path / "new/secrets.yml").stat().st_mode) == 0o600
    assert found.store.node == "bak2"
    assert lost.sources == [ACCESS] * len(lost.sources)
    run = Run()
    rebuild.install_repository(found, run, ["bak2"])  # type: ignore[arg-type]
    assert run.messages == [f"the repository is in {WHERE}"]
    assert lost.sources[-1] == ACCESS, "with what the secrets say"
    known = tmp_path / "lib/repository"
    script = lost.commands[-1].replace("/var/lib/cluster-backup", str(known.parent))
    known.parent.mkdir()
    assert subprocess.run(["sh", "-c", script], capture_output=True, check=True).stdout == b""
    assert [each.name for each in (known.parent / "waiting").iterdir()] == ["main"]
    (known.parent / "waiting/main").unlink()
    known.touch()
    assert subprocess.run(["sh", "-c", script], capture_output=True, check=True).stdout == b"known\n"
    assert list((known.parent / "waiting").iterdir()) == [], "a node that is in order goes on"
    lost.answer = "known\n"
    rebuild.install_repository(found, run, ["bak2"])  # type: ignore[arg-type]
    assert run.messages[-1] == f"the repository is in {WHERE} already"


def test_a_missing_repository_in_a_bucket_is_an_error(lost: Lost, tmp_path: Path) -> None:
    found = rebuild.restore_description(tmp_path / "new", WHERE, lost.keys, ACCESS)
    lost.config = ended(1, "Fatal: unable to open config file: Stat: The specified key does not exist.\n")
    with pytest.raises(ClusterError, match="no repository of bak2 can be read") as raised:
        rebuild.install_repository(found, Run(), ["bak2"])  # type: ignore[arg-type]
    assert "specified key does not exist" in raised.value.why
    assert lost.commands == []


def test_a_bucket_is_not_copied_to_a_directory(lost: Lost, tmp_path: Path) -> None:
    found = rebuild.restore_description(tmp_path / "new", WHERE, lost.keys, ACCESS)
    text = (tmp_path / "new/topology.yml").read_text()
    (tmp_path / "new/topology.yml").write_text(text[: text.index("  stores:")])
    changed = rebuild.Rebuilt(Workspace.open(tmp_path / "new"), found.store)
    with pytest.raises(ClusterError, match="the repository is in a bucket, but bak2 needs it in /srv"):
        rebuild.install_repository(changed, Run(), ["bak2"])  # type: ignore[arg-type]


@pytest.mark.parametrize("saved", [True, False])
def test_keys_come_from_the_sheet_or_are_asked_for(
    workspace: Workspace, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, saved: bool
) -> None:
    seen: list[Any] = []

    def describe(_target: Path, _store: str, _keys: recovery_sheet.Keys, access: s3.Credentials) -> None:
        seen.append(access)
        raise ClusterError("that is all")

    monkeypatch.setattr(rebuild, "restore_description", describe)
    recovery_sheet.write(recovery_sheet.sheet(workspace), tmp_path / "sheet")
    words = [str(tmp_path / "new"), "--restore-from", WHERE]
    words += ["--recovery-sheet", str(tmp_path / "sheet")] if saved else []
    typed = "" if saved else f"k\nr\n{ACCESS.key_id}\n{ACCESS.secret}\n"
    done = CliRunner().invoke(up, words, input=typed, obj=SimpleNamespace(json=False, debug=False))
    assert seen == [ACCESS if saved else s3.typed_credentials(WHERE, ACCESS.key_id, ACCESS.secret)]
    assert ACCESS.secret not in done.output
