"""Recovery of a cluster from a backup repository and a recovery sheet (the document that lists the keys)."""

import json
import stat
import subprocess
from dataclasses import dataclass, field
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from click.testing import CliRunner

from cluster_cli.base.errors import ClusterError
from cluster_cli.commands.main import cluster
from cluster_cli.commands.session import Session
from cluster_cli.nodes import ssh
from cluster_cli.operations.backups import bundle, rebuild, recovery_sheet, store
from cluster_cli.operations.backups.restoring import RestoreRequest, RestoreResult
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.security.secrets.vault import KEY_FILE_ENV, encrypt
from cluster_cli.services.database import restore_note as notes
from cluster_cli.services.database.restore_note import Note
from cluster_node.backup import moved_repository
from cluster_node.backup.backup import Backup, backup_tags, unfinished_tags
from cluster_node.base.errors import BusyError
from tests.unit.fake_caller import FakeCaller

TOPOLOGY = """
name: shop
nodes:
  db1: {address: 192.0.2.21}
  db2: {address: 192.0.2.22}
  bak1: {address: 192.0.2.31}
  my1: {address: 192.0.2.41}
  my2: {address: 192.0.2.42}
  my3: {address: 192.0.2.43}
  bak2: {address: 192.0.2.32}
  bak3: {address: 192.0.2.33}
network: {subnet: 192.0.2.0/24}
databases:
  main: {mode: replication, nodes: [db1, db2], backup: {nodes: [bak1, bak2]}}
  books: {engine: mysql, mode: group_replication, nodes: [my1, my2, my3], backup: {nodes: [bak3]}}
backup:
  nodes: [bak1, bak2, bak3]
  files: {site: {nodes: [db1], paths: [/srv/site]}}
"""


@pytest.fixture
def lost(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> recovery_sheet.Keys:
    """Simulate a cluster that is lost except for bak2's repository. Return the keys on the recovery sheet."""
    monkeypatch.delenv(KEY_FILE_ENV, raising=False)
    for machine in ("old", "new"):
        (tmp_path / machine / "run").mkdir(parents=True)
    switch_control_machine(tmp_path / "old", monkeypatch)
    (tmp_path / "old/shop").mkdir()
    (tmp_path / "old/shop/topology.yml").write_text(TOPOLOGY)
    workspace = Workspace.open(tmp_path / "old/shop")
    workspace.paths.known_hosts.write_text("192.0.2.21 ssh-ed25519 AAAA\n")
    keys = recovery_sheet.current_keys(workspace)
    packed = bundle.collect_bundle(workspace).to_tar()
    encrypted = encrypt(bundle.compress_archive(packed), keys[recovery_sheet.OWN_FILES_KEY].encode())
    versions = [
        Backup("cluster-new", "", "cluster", 200.0, "bak2", plain=bundle.digest(packed)),
        Backup("cluster-old", "", "cluster", 100.0, "bak2", plain="0"),
    ]
    rows = [{"id": version.id, "tags": backup_tags(version)} for version in versions]
    rows.append({"id": "half", "tags": unfinished_tags(Backup("cluster-half", "", "cluster", 300.0, "bak2"), "r")})

    def restic(_folder: Path, key: str, *args: str) -> "subprocess.CompletedProcess[bytes]":
        if key != keys["bak2"]:
            return subprocess.CompletedProcess([], 1, b"", b"Fatal: wrong password or no key found\n")
        return subprocess.CompletedProcess(
            [],
            0,
            json.dumps(rows).encode() if args[0] == "snapshots" else {"cluster-new": encrypted}[args[1]],
            b"",
        )

    monkeypatch.setattr(store, "run_restic", restic)
    for part in store.REPOSITORY_PARTS:
        (tmp_path / "store" / part).mkdir(parents=True)
    switch_control_machine(tmp_path / "new", monkeypatch)
    return keys


def switch_control_machine(machine: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Switch to another control machine by pointing the XDG directories into `machine`."""
    monkeypatch.setenv("XDG_CONFIG_HOME", str(machine / "config"))
    monkeypatch.setenv("XDG_STATE_HOME", str(machine / "state"))
    monkeypatch.setenv("XDG_RUNTIME_DIR", str(machine / "run"))


def test_topology_secrets_and_host_keys_are_restored(lost: recovery_sheet.Keys, tmp_path: Path) -> None:
    rebuilt = rebuild.restore_own_files(tmp_path / "new/shop", str(tmp_path / "store"), lost)
    assert rebuilt.store.node == "bak2"
    assert (tmp_path / "new/shop/topology.yml").read_text() == TOPOLOGY
    assert rebuilt.workspace.paths.known_hosts.read_text() == "192.0.2.21 ssh-ed25519 AAAA\n"
    assert not (tmp_path / "new/shop/known_hosts").exists()
    old, new = (tmp_path / machine / "config/cluster/shop/vault-key" for machine in ("old", "new"))
    assert old.read_text().strip() == new.read_text().strip()
    assert stat.S_IMODE(new.stat().st_mode) == 0o600
    assert recovery_sheet.current_keys(rebuilt.workspace) == lost
    before = (tmp_path / "new/shop/secrets.yml").read_bytes()
    again = rebuild.restore_own_files(tmp_path / "new/shop", str(tmp_path / "store"), lost)
    assert again.store.node == "bak2"
    assert (tmp_path / "new/shop/secrets.yml").read_bytes() == before


def test_typed_keys_are_enough(lost: recovery_sheet.Keys, tmp_path: Path) -> None:
    keys = recovery_sheet.typed_keys(lost["bak2"], lost[recovery_sheet.OWN_FILES_KEY])
    assert rebuild.restore_own_files(tmp_path / "new/shop", str(tmp_path / "store"), keys).store.node == "bak2"


def test_wrong_keys_restore_nothing(lost: recovery_sheet.Keys, tmp_path: Path) -> None:
    for keys, message in (
        (recovery_sheet.typed_keys("wrong", lost[recovery_sheet.OWN_FILES_KEY]), "no key on the sheet opens"),
        (recovery_sheet.typed_keys(lost["bak2"], "wrong"), "recovery key does not open"),
    ):
        with pytest.raises(ClusterError, match=message):
            rebuild.restore_own_files(tmp_path / "new/shop", str(tmp_path / "store"), keys)
    assert not (tmp_path / "new/shop").exists()


def test_another_cluster_in_the_directory_is_not_replaced(lost: recovery_sheet.Keys, tmp_path: Path) -> None:
    (tmp_path / "new/shop").mkdir()
    (tmp_path / "new/shop/topology.yml").write_text(TOPOLOGY)
    Secrets.open(tmp_path / "new/shop/secrets.yml", "shop").ensure("backup_repository.bak2", lambda: "another")
    with pytest.raises(ClusterError, match="not belong to a backup node of this cluster"):
        rebuild.restore_own_files(tmp_path / "new/shop", str(tmp_path / "store"), lost)


def test_a_directory_without_a_repository_is_an_error(lost: recovery_sheet.Keys, tmp_path: Path) -> None:
    (tmp_path / "store/data").rmdir()
    with pytest.raises(ClusterError, match="there is no repository") as caught:
        rebuild.restore_own_files(tmp_path / "new/shop", str(tmp_path / "store"), lost)
    assert "data" in caught.value.why
    with pytest.raises(ClusterError, match="is not a store"):
        store.fetch_source("sftp:host", tmp_path / "beside")


def shell(text: str, stdin: bytes = b"") -> "subprocess.CompletedProcess[bytes]":
    return subprocess.run(["sh", "-c", text], input=stdin, capture_output=True, check=False)


@pytest.mark.parametrize("moved", range(6))
def test_a_repository_is_copied_completely_or_not_at_all(tmp_path: Path, moved: int) -> None:
    """If moving a received repository into place is interrupted, the move can be finished later.

    The file `config` is moved last, because a directory counts as a repository as soon as it has that file.
    """
    for part in store.REPOSITORY_PARTS[1:]:
        (tmp_path / "copy" / part).mkdir(parents=True)
    (tmp_path / "copy/config").write_text("c")
    tar = shell(f"tar -c -C {tmp_path}/copy {' '.join(store.REPOSITORY_PARTS)}").stdout
    target, waiting = tmp_path / "srv/store", tmp_path / "lib/waiting"
    receive, install = (
        rebuild.RECEIVE_SCRIPT.format(target),
        rebuild.INSTALL_SCRIPT.format(target, waiting, "main site"),
    )
    assert shell(receive, tar[:700]).returncode != 0
    assert shell(rebuild.INSPECT_SCRIPT.format(target)).stdout.split() == [b".coming"]
    assert shell(receive, tar).returncode == 0
    for part in ("snapshots", "keys", "index", "data", "config")[:moved]:
        (target / ".coming" / part).rename(target / part)
    output = shell(rebuild.INSPECT_SCRIPT.format(target)).stdout.split()
    assert output[0] == (b"there" if moved == 5 else b"whole")
    if moved < 5:
        assert shell(install).returncode == 0
        assert sorted(path.name for path in target.iterdir()) == sorted([*store.REPOSITORY_PARTS, "locks"])
        assert sorted(path.name for path in waiting.iterdir()) == ["main", "site"]


@pytest.mark.parametrize("count", range(7))
def test_a_copied_repository_belongs_to_the_backup_account(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, count: int
) -> None:
    """The file `config` gets its new owner only after all other files, even if the change is interrupted.

    The next run looks at the owner of `config` to decide whether the change is complete.
    """
    owners: dict[str, int] = {}
    calls: list[str] = []

    def chown(path: str, uid: int, _gid: int, **_: Any) -> None:
        calls.append(path)
        if len(calls) > count:
            raise KeyboardInterrupt
        owners[path] = uid

    store = tmp_path / "store"
    (store / "data/00").mkdir(parents=True)
    for name in ("config", "data/00/pack", "data/01"):
        (store / name).write_text("")
    monkeypatch.setattr(moved_repository, "WAITING_DIR", str(tmp_path / "none"))
    monkeypatch.setattr(moved_repository.pwd, "getpwnam", lambda _: SimpleNamespace(pw_uid=4242, pw_gid=4242))
    monkeypatch.setattr(moved_repository.os, "chown", chown)
    all_paths = {str(store), *(str(entry) for entry in store.rglob("*"))}
    try:
        moved_repository.take_ownership({"store": str(store)}, "mysql")
    except KeyboardInterrupt:
        assert str(store / "config") not in owners or set(owners) >= all_paths - {str(store)}
    else:
        assert set(owners) == all_paths


def test_no_backup_is_made_while_a_restore_is_pending(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(moved_repository, "WAITING_DIR", str(tmp_path))
    moved_repository.refuse_if_awaiting_restore("main")
    (tmp_path / "main").touch()
    with pytest.raises(BusyError, match="has not been restored yet"):
        moved_repository.refuse_if_awaiting_restore("main")
    moved_repository.allow_backups("main")
    moved_repository.allow_backups("main")
    moved_repository.refuse_if_awaiting_restore("main")


UUID, OTHER = "6f1b6f9a-8f0c-5f6f-9a53-0a4a52f0c0de", "6f1b6f9a-8f0c-5f6f-9a53-0a4a52f0c0df"


def backup_row(name: str, kind: str, at: float, number: int, **fields: Any) -> dict[str, Any]:
    defaults = {"id": name, "database": "main", "kind": kind, "at": at, "position": f"7-1-{number}"}
    return {"history": "", "proven": False, **defaults, **fields}


FULL, INCREMENTAL = backup_row("f", "full", 1, 10, proven=True), backup_row("i", "incremental", 3, 30)
LOG, LAST_LOG = backup_row("b1", "binlogs", 2, 20), backup_row("b2", "binlogs", 4, 40)


def test_the_newest_tested_backup_comes_first_if_positions_are_equal() -> None:
    assert rebuild.restore_points([FULL, LOG, INCREMENTAL, LAST_LOG], "main") == [("f", "7-1-40"), ("i", "7-1-40")]
    assert rebuild.restore_points([FULL, LOG, INCREMENTAL], "main") == [("i", "7-1-30"), ("f", "7-1-20")]
    assert rebuild.restore_points([FULL], "main") == [("f", "7-1-10")]
    assert rebuild.restore_points([FULL], "other") == []
    empty = backup_row("e", "full", 1, 0, position="")
    assert rebuild.restore_points([empty], "main") == [("e", "")], "nothing was written yet"


def test_for_mysql_the_largest_gtid_set_is_first() -> None:
    copies = [
        backup_row("f", "full", 1, 0, position=f"{UUID}:1-9"),
        backup_row("l", "full", 2, 0, position=f"{UUID}:1-12"),
    ]
    assert rebuild.restore_points(copies, "main") == [("l", f"{UUID}:1-12"), ("f", f"{UUID}:1-9")]
    log = backup_row("b", "binlogs", 3, 0, position=f"{UUID}:1-12:14, {OTHER}:1-3")
    assert rebuild.restore_points([*copies, log], "main")[0] == ("l", f"{UUID}:1-12:14, {OTHER}:1-3")


def test_only_the_newest_history_counts() -> None:
    mark = backup_row("m", "restored", 5, 0, position="put back to 12:00")
    after = backup_row("f2", "full", 6, 2_000_010, history="m")
    assert rebuild.restore_points([FULL, LOG, INCREMENTAL, LAST_LOG, mark, after], "main") == [
        ("f2", "7-1-2000010")
    ]
    assert rebuild.restore_points([FULL, LOG, mark], "main") == []


@dataclass
class FakeNodes:
    """Fake nodes of a recovered cluster. They return prepared replies and record the commands they receive."""

    tables: int = 0
    position: str = "7-1-50"
    note: Note | None = None
    rows: list[dict[str, Any]] = field(default_factory=list)
    unusable_backup: str = ""  # the ID of the backup whose later binary logs are missing
    requests: list[RestoreRequest] = field(default_factory=list)
    files: list[tuple[str, bool]] = field(default_factory=list)
    commands: list[str] = field(default_factory=list)

    def run(self, _host: Any, command: str, **_: Any) -> ssh.CommandResult:
        """Run a command in place of SSH."""
        self.commands.append(command)
        return ssh.CommandResult("bak2", 0, "", "")

    def ask(self, _node: str, sql: str) -> list[list[str]]:
        """Reply to a query in place of the database."""
        return [[str(self.tables) if sql == rebuild.COUNT_TABLES else self.position]]

    def plan_on_node(self, _host: Any, _name: str, request: dict[str, str]) -> dict[str, Any]:
        """Return the plan of the backup node for a request."""
        if request["backup"] == self.unusable_backup:
            raise ClusterError("binlogs are missing")
        return {}

    def replace_data(self, _workspace: Any, request: RestoreRequest) -> RestoreResult:
        """Record the restore."""
        self.requests.append(request)
        return RestoreResult("main", "bak2", False, {"to": request.at or "where it was to go"})


@pytest.fixture
def nodes(
    lost: recovery_sheet.Keys, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> tuple[FakeNodes, rebuild.RebuiltCluster]:
    rebuilt = rebuild.restore_own_files(tmp_path / "new/shop", str(tmp_path / "store"), lost)
    fake = FakeNodes()
    monkeypatch.setattr(rebuild, "list_backups", lambda hosts: {hosts[0].name: {"backups": fake.rows}})
    monkeypatch.setattr(rebuild, "data_states", lambda _live: {})
    monkeypatch.setattr(rebuild, "find_note", lambda _states: fake.note)
    monkeypatch.setattr(rebuild.ssh, "run", fake.run)
    monkeypatch.setattr(rebuild, "plan_on_node", fake.plan_on_node)
    monkeypatch.setattr(rebuild.in_place, "replace_data", fake.replace_data)
    monkeypatch.setattr(rebuild.in_place, "choose_seed_node", lambda _live: "db1")
    monkeypatch.setattr(rebuild.LiveDatabase, "query", fake.ask)
    monkeypatch.setattr(
        rebuild.filesets,
        "restore_in_place",
        lambda _workspace, name, request, absent: fake.files.append((name, request.yes and absent)),
    )
    return fake, rebuilt


RESUME_DATABASE, RESUME_FILES = (f"rm -f /var/lib/cluster-backup/waiting/{name}" for name in ("main", "site"))
BOOKS_MESSAGE = "is not in this repository; it is backed up on bak3"


def test_an_empty_database_is_restored_to_the_latest_position(
    nodes: tuple[FakeNodes, rebuild.RebuiltCluster],
) -> None:
    fake, rebuilt = nodes
    fake.rows = [FULL, LOG, INCREMENTAL, LAST_LOG]
    expected = {"main": "was restored to 7-1-40", "books": BOOKS_MESSAGE, "site": "were never backed up"}
    assert rebuild.restore(rebuilt) == expected
    assert fake.requests == [RestoreRequest("main", "7-1-40", "f", "bak2", yes=True)]
    assert fake.commands == [RESUME_FILES], "backups of the database stay paused until its new history is marked"


def test_another_backup_is_used_if_the_best_one_is_unusable(
    nodes: tuple[FakeNodes, rebuild.RebuiltCluster],
) -> None:
    fake, rebuilt = nodes
    fake.rows, fake.unusable_backup = [FULL, LOG, INCREMENTAL, LAST_LOG], "f"
    rebuild.restore(rebuilt)
    assert [request.backup for request in fake.requests] == ["i"]
    fake.rows = [FULL]
    with pytest.raises(ClusterError, match="binlogs are missing"):
        rebuild.restore(rebuilt)


@pytest.mark.parametrize("replaced", [False, True], ids=["no copy since the mark", "copy of a new database"])
def test_an_empty_result_is_refused_if_older_backups_exist(
    nodes: tuple[FakeNodes, rebuild.RebuiltCluster], replaced: bool
) -> None:
    fake, rebuilt = nodes
    newer = [backup_row("empty", "full", 6, 1, history="m")] if replaced else []
    fake.rows = [FULL, LOG, backup_row("m", "restored", 5, 0, replaced=replaced), *newer]
    with pytest.raises(ClusterError, match="unclear which backup"):
        rebuild.restore(rebuilt)
    assert (fake.requests, fake.commands) == ([], [RESUME_FILES])


def test_a_failed_restore_does_not_prevent_the_others(
    nodes: tuple[FakeNodes, rebuild.RebuiltCluster], caller: FakeCaller
) -> None:
    fake, rebuilt = nodes
    fake.rows, fake.unusable_backup = [FULL, {"kind": "files", "files": "site", "database": "", "id": "s"}], "f"
    with pytest.raises(ClusterError, match="binlogs are missing"):
        rebuild.restore(rebuilt)
    assert fake.files == [("site", True)]
    assert fake.commands == [RESUME_FILES], "the backups of the database stay paused"
    output = caller.text
    assert "main was not restored: binlogs are missing" in output
    assert "site were restored where they were missing" in output


def test_only_databases_of_the_repository_are_restored(nodes: tuple[FakeNodes, rebuild.RebuiltCluster]) -> None:
    fake, rebuilt = nodes
    other = rebuild.replace(rebuilt, store=rebuild.replace(rebuilt.store, node="bak3"))
    assert rebuild.repository_databases(rebuilt) == ("main",)
    assert rebuild.repository_databases(other) == ("books",)
    fake.rows = [backup_row("b", "full", 1, 0, position=f"{UUID}:1-7") | {"database": "books"}]
    results = rebuild.restore(other)
    assert results["main"] == "is not in this repository; it is backed up on bak1, bak2"
    assert [(request.database, request.backup, request.at) for request in fake.requests] == [
        ("books", "b", f"{UUID}:1-7")
    ]


def test_a_database_with_tables_is_not_restored(nodes: tuple[FakeNodes, rebuild.RebuiltCluster]) -> None:
    fake, rebuilt = nodes
    fake.rows, fake.tables = [FULL], 3
    assert "was not changed" in rebuild.restore(rebuilt)["main"]
    assert fake.requests == []
    assert fake.commands == [RESUME_DATABASE, RESUME_FILES]


def test_tables_that_an_application_created_are_not_mistaken_for_restored_data(
    nodes: tuple[FakeNodes, rebuild.RebuiltCluster],
) -> None:
    fake, rebuilt = nodes
    fake.rows, fake.tables, fake.position = [FULL, LOG, INCREMENTAL, LAST_LOG], 3, "7-1-5"
    with pytest.raises(ClusterError, match="not the data of its backups") as caught:
        rebuild.restore(rebuilt)
    assert "cluster restore main --to cluster" in caught.value.hint
    assert fake.requests == []
    assert fake.commands == [RESUME_FILES], "the backups of the database stay paused"


def test_a_finished_restore_is_not_repeated(nodes: tuple[FakeNodes, rebuild.RebuiltCluster]) -> None:
    fake, rebuilt = nodes
    fake.rows, fake.note = [FULL], Note("main", notes.RESTORED, "db1", "bak2", "7-1-10")
    assert "was not changed" in rebuild.restore(rebuilt)["main"]
    assert fake.requests == []


def test_a_database_without_backups_stays_empty(nodes: tuple[FakeNodes, rebuild.RebuiltCluster]) -> None:
    fake, rebuilt = nodes
    assert "never backed up" in rebuild.restore(rebuilt)["main"]
    assert fake.requests == []
    assert fake.commands == [RESUME_DATABASE, RESUME_FILES]


def test_an_interrupted_restore_is_finished(nodes: tuple[FakeNodes, rebuild.RebuiltCluster]) -> None:
    fake, rebuilt = nodes
    fake.note, fake.tables = Note("main", notes.JOINING, "db1", "bak2", "7-1-40"), 3
    assert rebuild.finish_restores(rebuilt)["main"] == "was restored to where it was to go"
    assert fake.requests == [RestoreRequest(name, node="bak2", yes=True) for name in ("main", "books")]
    fake.note = None
    assert rebuild.finish_restores(rebuilt) == {}


def test_typed_keys_are_not_shown(
    lost: recovery_sheet.Keys, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    received: list[recovery_sheet.Keys] = []

    def describe(_target: Path, _store: str, keys: recovery_sheet.Keys, _access: None) -> None:
        received.append(keys)
        raise ClusterError("that is all")

    monkeypatch.setattr(rebuild, "restore_own_files", describe)
    args = [str(tmp_path / "new/shop"), "--restore-from", str(tmp_path / "store")]
    typed = f"{lost['bak2']}\n{lost[recovery_sheet.OWN_FILES_KEY]}\n"
    result = CliRunner().invoke(cluster, ["up", *args], input=typed, obj=Session())
    assert received == [recovery_sheet.typed_keys(lost["bak2"], lost[recovery_sheet.OWN_FILES_KEY])]
    assert not any(key in result.output for key in lost.values())
