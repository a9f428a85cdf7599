"""Data from another node replaces the contents of a data directory that is a mount point.

The previous data survives an interruption at any step.
"""

import os
import shutil
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_node.replication import old_data, paths
from cluster_node.replication.mariadb import put_in_place

OWNER: Any = SimpleNamespace(pw_uid=0, pw_gid=0)
OLD = {"ibdata1": "old", "mysql/user": "old", "shop/only_here.ibd": "old"}
NEW = {"ibdata1": "new", "mysql/user": "new", "shop/row.ibd": "new", "cluster-copy.json": "{}"}


class KilledError(BaseException):
    """Simulates that the program is killed."""


@pytest.fixture
def data(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Return a data directory that is a mount point, with the previous data and the fully received new data."""
    monkeypatch.setattr(paths, "DATA", str(tmp_path))
    monkeypatch.setattr(os.path, "ismount", lambda path: path == str(tmp_path))
    monkeypatch.setattr(os, "chown", lambda *_: None)
    (tmp_path / "lost+found").mkdir()
    write(tmp_path, OLD)
    write(Path(put_in_place.incoming_folder()), NEW)
    return tmp_path


def write(folder: Path, files: dict[str, str]) -> None:
    """Write files below a directory."""
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


def contents(folder: Path, name: str) -> list[str]:
    """Return the content of all files with this name."""
    return [path.read_text() for path in folder.rglob(name)]


def has_exactly(folder: Path, files: dict[str, str]) -> bool:
    """Return whether a server would find just these files."""
    return {
        str(path.relative_to(folder)): path.read_text()
        for path in folder.rglob("*")
        if path.is_file() and "cluster-aside" not in path.parts
    } == files


def test_the_previous_data_is_kept(data: Path) -> None:
    kept = Path(put_in_place.replace_in_mount_point(disposable=False, owner=OWNER))
    assert has_exactly(data, NEW)
    assert has_exactly(kept.rename(data.parent / "kept"), OLD)
    assert (data / "lost+found").is_dir()


def test_disposable_data_is_deleted(data: Path) -> None:
    assert put_in_place.replace_in_mount_point(disposable=True, owner=OWNER) == ""
    assert has_exactly(data, NEW)
    assert list((data / "cluster-aside").iterdir()) == []


def interrupt(steps: int, monkeypatch: pytest.MonkeyPatch) -> None:
    """Replace the data, and kill the program after `steps` renames, or at the latest before its last step."""
    remaining, rename = iter(range(steps)), os.rename

    def limited(source: str, target: str) -> None:
        if next(remaining, None) is None:
            raise KilledError
        rename(source, target)

    def killed(_: str) -> None:
        raise KilledError

    with monkeypatch.context() as patched:
        patched.setattr(os, "rename", limited)
        patched.setattr(os, "rmdir", killed)
        with pytest.raises(KilledError):
            put_in_place.replace_in_mount_point(disposable=False, owner=OWNER)


@pytest.mark.parametrize("steps", range(9))
def test_an_interruption_loses_no_data_and_no_server_can_start_from_partial_data(
    data: Path, monkeypatch: pytest.MonkeyPatch, steps: int
) -> None:
    interrupt(steps, monkeypatch)
    assert contents(data, "only_here.ibd") == ["old"]
    assert has_exactly(data, OLD) or has_exactly(data, NEW) or not (data / "mysql").is_dir()


@pytest.mark.parametrize("steps", range(9))
def test_the_next_attempt_keeps_previous_data(data: Path, monkeypatch: pytest.MonkeyPatch, steps: int) -> None:
    interrupt(steps, monkeypatch)
    shutil.rmtree(put_in_place.incoming_folder())
    write(Path(put_in_place.incoming_folder()), NEW)
    monkeypatch.setattr(put_in_place.time, "strftime", lambda _: "later")
    disposable = not (data / "mysql").is_dir() or (data / "cluster-copy.json").exists()
    put_in_place.replace_in_mount_point(disposable, OWNER)
    assert has_exactly(data, NEW)
    [table] = data.rglob("only_here.ibd")
    assert has_exactly(table.parents[1].rename(data.parent / f"kept-{steps}"), OLD)


def test_the_next_attempt_overwrites_no_file_of_the_first(data: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    interrupt(3, monkeypatch)
    write(data, {"ibdata1": "created since"})
    monkeypatch.setattr(put_in_place.time, "strftime", lambda _: "later")
    put_in_place.replace_in_mount_point(disposable=True, owner=OWNER)
    assert sorted(contents(data, "ibdata1")) == ["created since", "new", "old"]


def test_the_size_excludes_replaced_data(data: Path) -> None:
    assert old_data.directory_size(str(data)) == sum(map(len, OLD.values()))
