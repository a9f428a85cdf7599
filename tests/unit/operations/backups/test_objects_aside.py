"""`cluster restore` of objects, with the real programs of the data node and the backup node."""

import json
import shlex
import subprocess
import sys
from collections.abc import Callable
from contextlib import nullcontext
from dataclasses import asdict
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.contract.stores import Objects
from cluster_cli.nodes import ssh
from cluster_cli.operations.backups import file_selection, file_steps, filesets, objects_aside
from cluster_cli.operations.backups.restoring import RestoreRequest
from cluster_node.backup import file_sets
from cluster_node.backup.commands import COMMANDS
from tests.unit.cluster_node.backup.conftest import folders, repository  # noqa: F401
from tests.unit.cluster_node.backup.data_node import FILE_SET, NAME, RUN_STEP, DataNode, last_archive
from tests.unit.cluster_node.backup.folder_objects import FolderStore
from tests.unit.cluster_node.backup.test_objects import node, store  # noqa: F401

PIPE = subprocess.PIPE
Command = Callable[..., Any]


@pytest.fixture
def command(node: DataNode, repository: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Command:  # noqa: F811
    """Make a backup. Return a function that runs an operation of `filesets`, with local processes for SSH."""
    file_sets.fetch(node.client, FILE_SET, repository)
    node.step("look")
    bucket = Objects(name=NAME, place=(), nodes=("n1",), program="test.objects")
    topology = SimpleNamespace(backup=SimpleNamespace(files={NAME: bucket}))
    workspace = SimpleNamespace(topology=topology, host=lambda name: Host(name, "", (), {}))
    run = SimpleNamespace(workspace=workspace, stage=lambda *_: nullcontext())
    exchanger = shlex.join([sys.executable, "-c", RUN_STEP, str(node.folder)])

    def start(_host: Host, text: str, stdin: int | None = None) -> Any:
        if "files-give" in text:
            (tmp_path / "archive").write_bytes(last_archive(repository, text.split()[-2]))
            text = f"cat {tmp_path}/archive"
        text = text.replace(file_steps.EXCHANGE_PROGRAM, exchanger)
        return subprocess.Popen(["sh", "-c", text], stdin=stdin, stdout=PIPE, stderr=PIPE)

    def run_command(host: Host, text: str, **_: object) -> ssh.CommandResult:
        with start(host, text) as process:
            out, err = process.communicate()
        return ssh.CommandResult(host.name, process.returncode, out.decode(), err.decode())

    def run_unit(_host: Host, verb: str, *_: object) -> dict[str, Any]:
        return {"ok": True, "result": json.loads(json.dumps(COMMANDS[verb](node.client, FILE_SET, repository)))}

    fakes = {
        "start_piped": start,
        "run_unit": run_unit,
        "list_backups": lambda _: {"bak1": {"backups": [asdict(row) for row in repository.snapshots()[0]]}},
        "backup_nodes": lambda _: (),
        "source_node": lambda *_: workspace.host("bak1"),
        "record_run": lambda *_, **__: nullcontext(run),
    }
    for module in (file_selection, file_steps, filesets, objects_aside):
        for name in fakes.keys() & vars(module):
            monkeypatch.setattr(module, name, fakes[name])
    monkeypatch.setattr(ssh, "run", run_command)
    return lambda operation, dry=False, **more: operation(
        workspace, NAME, RestoreRequest(NAME, yes=True, dry=dry), **more
    )


def test_a_restore_is_undone_once(command: Command, store: FolderStore) -> None:  # noqa: F811
    backed_up = store.state()
    store.put("a", "changed")
    store.put("added", "later")
    before = store.state()
    command(filesets.restore_in_place, dry=True)
    assert store.state() == before
    command(filesets.restore_in_place)
    assert store.state() == backed_up
    with pytest.raises(ClusterError, match="still kept"):
        command(filesets.restore_in_place, dry=True)
    command(filesets.undo)
    assert store.state() == before
    with pytest.raises(ClusterError, match="already undone"):
        command(filesets.undo)
    command(filesets.delete_previous)
    command(filesets.restore_in_place, dry=True)


def test_a_rebuild_fills_only_a_lost_store(command: Command, store: FolderStore) -> None:  # noqa: F811
    backed_up = store.state()
    assert command(filesets.restore_in_place, absent=True).result["nodes"] == []
    for path in store.folder.iterdir():
        path.unlink()
    for nodes in (["n1"], []):
        assert command(filesets.restore_in_place, absent=True).result["nodes"] == nodes
        assert store.state() == backed_up
