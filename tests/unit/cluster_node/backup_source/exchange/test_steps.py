"""A node's data is replaced with restored data, and the replacement is undone.

An interruption loses no data, even if the data directory is a mount point.
"""

import io
import json
import os
import pwd
import shutil
from collections.abc import Callable, Iterator
from contextlib import suppress
from itertools import count
from pathlib import Path
from typing import Any

import pytest

from cluster_node.backup_source.exchange import data_directory, service, steps
from cluster_node.backup_source.exchange.data_directory import RECEIVED_FILE, DataDirectory
from cluster_node.backup_source.exchange.main import ENGINES
from cluster_node.backup_source.exchange.steps import Steps
from cluster_node.base.errors import RefusedError

OLD = {"ibdata1": "old", "mysql/user": "old", "shop/only_here.ibd": "old", "grastate.dat": "old"}
NEW = {"ibdata1": "new", "mysql/user": "new", "shop/row.ibd": "new"}


class KilledError(BaseException):
    """Simulates that the program is killed."""


@pytest.fixture(params=["mariadb", "mysql"])
def engine(request: pytest.FixtureRequest) -> str:
    return str(request.param)


@pytest.fixture(params=[False, True], ids=["a folder", "a mount point"])
def node(request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, engine: str) -> Steps:
    """Return a node with old data and a stopped server."""
    monkeypatch.setattr(steps, "NOTE_FILE", str(tmp_path / "restore.json"))
    monkeypatch.setattr(steps, "systemctl", lambda *_: None)
    monkeypatch.setattr(steps, "run", lambda *_: "mariadbd  Ver 10.11.1")
    monkeypatch.setattr(service, "unit_state", lambda _: "inactive")
    for module in (steps, data_directory):
        monkeypatch.setattr(module.pwd, "getpwnam", lambda _: pwd.getpwuid(os.getuid()))
    server = ENGINES[engine](str(tmp_path / "mysql"))
    write(tmp_path / "mysql", OLD)
    if request.param:
        (tmp_path / "mysql/lost+found").mkdir()
    return Steps(server, DataDirectory(server, mounted=request.param))


def write(folder: Path, files: dict[str, str]) -> None:
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


def receive(node: Steps) -> None:
    """Create a complete restored copy."""
    write(Path(node.data.restore_path("incoming")), {**NEW, RECEIVED_FILE: "{}"})


def current_files(node: Steps) -> dict[str, str]:
    """Return the files that the server would use."""
    return read_files(Path(node.data.path), node)


def aside_files(node: Steps, name: str) -> dict[str, str]:
    """Return the files in the named directory beside the data directory."""
    return read_files(Path(node.data.restore_path(name)), node)


def read_files(folder: Path, node: Steps) -> dict[str, str]:
    return {
        str(path.relative_to(folder)): path.read_text()
        for path in folder.rglob("*")
        if path.is_file()
        and path.name != RECEIVED_FILE
        and node.engine.aside not in path.relative_to(folder).parts
    }


def kill_after(renames: int) -> Callable[[str, str], None]:
    """Return a replacement for `os.rename` that raises KilledError after `renames` calls."""
    remaining, rename = [renames], os.rename

    def limited(source: str, target: str) -> None:
        if remaining[0] == 0:
            raise KilledError
        remaining[0] -= 1
        rename(source, target)

    return limited


def kill_at_each_rename(monkeypatch: pytest.MonkeyPatch, step: Callable[[], Any]) -> Iterator[int]:
    """Run a step repeatedly until it completes. Kill it at its first rename, then at its second, and so on."""
    for point in count():
        with monkeypatch.context() as patch:
            patch.setattr(os, "rename", kill_after(point))
            try:
                step()
            except KilledError:
                yield point
                continue
        return


def test_data_is_replaced_and_the_replacement_undone(node: Steps) -> None:
    receive(node)
    assert node.replace_data()["aside"] == node.data.restore_path("before")
    assert (current_files(node), aside_files(node, "before")) == (NEW, OLD)
    node.replace_data()  # a repetition changes nothing
    assert (current_files(node), aside_files(node, "before")) == (NEW, OLD)
    for _ in range(2):
        node.undo_replace()
        assert (current_files(node), aside_files(node, "undone")) == (OLD, NEW)
    node.delete_kept_data()
    assert current_files(node) == OLD
    assert not Path(node.data.restore_path("undone")).exists()


def test_without_a_copy_the_data_directory_is_empty(node: Steps) -> None:
    node.replace_data()
    assert current_files(node) == {}
    write(Path(node.data.path), NEW)  # from another node
    node.undo_replace()
    assert (current_files(node), aside_files(node, "undone")) == (OLD, NEW)


def test_node_without_data_gets_the_copy(node: Steps) -> None:
    """A node that has no data gets the restored data. After the restore is undone, the node again has no data."""
    if node.data.is_mounted:
        for path in Path(node.data.path).iterdir():
            if path.name not in node.engine.never_moved:
                shutil.rmtree(path) if path.is_dir() else path.unlink()
    else:
        shutil.rmtree(node.data.path)
    receive(node)
    assert node.state()["before"] is False
    node.replace_data()
    assert current_files(node) == NEW
    assert node.state()["before"] is True
    assert node.state()["own"] is True
    assert node.state()["version"] == "10.11.1"
    node.undo_replace()
    assert (current_files(node), aside_files(node, "undone")) == ({}, NEW)


@pytest.mark.parametrize("group", ["", "e17933a0-eb61-11f1-88da-abb6e7012816"])
def test_position_of_a_copy_is_stored(
    node: Steps, monkeypatch: pytest.MonkeyPatch, group: str, engine: str
) -> None:
    """The position is written to the files that the engine reads, but only if the restored copy is complete."""
    text = json.dumps({"history": ["9-1-4", "9-7-15"], "group": group, "seqno": 18})
    monkeypatch.setattr(steps.sys, "stdin", io.StringIO(text))
    with pytest.raises(RefusedError, match="no complete restored copy"):
        node.write_position()
    receive(node)
    monkeypatch.setattr(steps.sys, "stdin", io.StringIO(text))
    node.write_position()
    if engine == "mysql":  # MySQL stores the position in the data itself
        assert aside_files(node, "incoming") == NEW
        return
    node.replace_data()
    position = current_files(node)
    assert position["binlog.state"] == "9-1-4\n9-7-15\n"
    if not group:
        assert "grastate.dat" not in position
        return
    rows = dict(line.split(":") for line in position["grastate.dat"].splitlines() if ":" in line)
    assert {name: value.strip() for name, value in rows.items()} == {
        "version": "2.1", "uuid": group, "seqno": "18", "safe_to_bootstrap": "0",
    }  # fmt: skip


def test_unreadable_files_have_no_size(node: Steps, monkeypatch: pytest.MonkeyPatch) -> None:
    """A file that cannot be examined counts as 0 bytes, and causes no error.

    This happens if the disk is damaged, or if the server deletes the file while the sizes are being added up.
    """

    def fail(_path: str) -> None:
        raise OSError(5, "Input/output error")

    assert node.data.size() > 0
    monkeypatch.setattr(os, "lstat", fail)
    assert node.data.size() == 0


def test_killed_steps_can_be_repeated(node: Steps, monkeypatch: pytest.MonkeyPatch) -> None:
    """A step that is killed again and again still completes: each attempt continues the previous attempt."""
    receive(node)
    assert list(kill_at_each_rename(monkeypatch, node.replace_data))
    assert (current_files(node), aside_files(node, "before")) == (NEW, OLD)
    assert list(kill_at_each_rename(monkeypatch, node.undo_replace))
    assert (current_files(node), aside_files(node, "undone")) == (OLD, NEW)


@pytest.mark.parametrize("point", range(9))
def test_killed_replacement_can_be_undone(node: Steps, monkeypatch: pytest.MonkeyPatch, point: int) -> None:
    receive(node)
    with monkeypatch.context() as patch:
        patch.setattr(os, "rename", kill_after(point))
        with suppress(KilledError):
            node.replace_data()
    node.undo_replace()
    assert current_files(node) == OLD


def test_partly_deleted_data_is_not_used_again(node: Steps, monkeypatch: pytest.MonkeyPatch) -> None:
    receive(node)
    node.replace_data()

    def kill(folder: str, **_: object) -> None:
        if Path(folder).is_dir():
            raise KilledError

    with monkeypatch.context() as patch:
        patch.setattr(shutil, "rmtree", kill)
        with pytest.raises(KilledError):
            node.delete_kept_data()
    node.undo_replace()
    assert current_files(node) == NEW
    node.delete_kept_data()
    assert [path.name for path in Path(node.data.path).parent.iterdir() if "deleted" in path.name] == []


def test_data_of_a_running_server_is_not_replaced(node: Steps, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(service, "unit_state", lambda _: "active")
    receive(node)
    for step in (node.replace_data, node.undo_replace):
        with pytest.raises(RefusedError, match="the server is active"):
            step()
    assert current_files(node) == OLD


def test_incomplete_copy_is_not_used(node: Steps) -> None:
    write(Path(node.data.restore_path("incoming")), NEW)
    with pytest.raises(RefusedError, match=r"9 bytes were received, but 10 were sent"):
        node.mark_received("10")
    assert not node.data.is_received(node.data.restore_path("incoming"))


def test_lack_of_space_is_reported_in_advance(node: Steps, monkeypatch: pytest.MonkeyPatch) -> None:
    usage = shutil.disk_usage(node.data.path)
    monkeypatch.setattr(shutil, "disk_usage", lambda _: usage._replace(free=300 << 20))
    node.check_space(str(40 << 20))
    with pytest.raises(RefusedError, match="free another 57 MB"):
        node.check_space(str(100 << 20))


def test_note_is_stored(node: Steps, monkeypatch: pytest.MonkeyPatch) -> None:
    assert node.state()["note"] is None
    monkeypatch.setattr(steps.sys, "stdin", io.StringIO('{"phase": "restoring"}'))
    node.store_note()
    assert node.state()["note"] == {"phase": "restoring"}
