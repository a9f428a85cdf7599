"""The entries of a mount point are replaced. An interruption loses neither version, and other mounts stay."""

import os
import shutil
from contextlib import suppress
from pathlib import Path

import pytest

from cluster_node.backup_files import contents, mount_table, replacement
from cluster_node.base.errors import RefusedError
from tests.unit.cluster_node.backup_files.test_replacement import KilledError, kill_after

STAYING = {"state/job": "live", "lost+found/x": "live", "deep/cache/item": "live", "way/mounted/x": "live"}
LIVE = {"page": "live", "deep/page": "live", "added": "live", "way/page": "live", **STAYING}
BACKUP = {"page": "old", "deep/page": "old", "deleted": "old", "way/page": "old"}
EXCLUDES = ("state", "*/cache")


def write(folder: Path, files: dict[str, str]) -> None:
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


def read(folder: Path) -> dict[str, str]:
    paths = (path for path in folder.rglob("*") if path.is_file() and ".cluster-restore" not in path.parts)
    return {str(path.relative_to(folder)): path.read_text() for path in paths}


@pytest.fixture
def share(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Return a mount point with another file system below it. The backup has been received."""
    share, real_stat = tmp_path / "share", os.stat
    write(share, LIVE)
    write(Path(f"{tmp_path}/stage{share}"), BACKUP)
    Path(f"{tmp_path}/stage{share}").chmod(0o2770)
    share.chmod(0o755)
    (tmp_path / "mounts").write_text(f"x {share} fuse rw\nx {share}/way/mounted nfs rw\n")
    monkeypatch.setattr(mount_table, "MOUNTS_FILE", str(tmp_path / "mounts"))
    monkeypatch.setattr(contents, "is_mount_point", lambda path: path == str(share))
    other = f"{share}/way/mounted"
    monkeypatch.setattr(os, "stat", lambda path, **more: real_stat("/proc" if path == other else path, **more))
    return share


def put(share: Path) -> None:
    replacement.replace_files(f"{share.parent}/stage", [str(share)], EXCLUDES)


def undo(share: Path) -> None:
    replacement.undo([str(share)], EXCLUDES)


def forget(share: Path) -> None:
    replacement.delete_kept_files(f"{share.parent}/stage", [str(share)])


def test_a_restore_its_undo_and_the_cleanup(share: Path) -> None:
    put(share)
    assert (read(share), share.stat().st_mode & 0o7777) == (BACKUP | STAYING, 0o2770)
    with pytest.raises(RefusedError, match="kept aside"):
        replacement.refuse_restore("", [str(share)])
    undo(share)
    assert (read(share), share.stat().st_mode & 0o7777) == (LIVE, 0o755)
    forget(share)
    assert read(share) == LIVE
    assert not list(share.rglob(".cluster-restore"))


@pytest.mark.parametrize("left", range(0, 26))
@pytest.mark.parametrize("then", [put, undo])
def test_an_interrupted_restore_is_repeated_or_undone(share: Path, left: int, then: object) -> None:
    with pytest.MonkeyPatch.context() as patch, suppress(KilledError):
        kill_after(patch, left)
        put(share)
    (put if then is put else undo)(share)
    assert read(share) == (BACKUP | STAYING if then is put else LIVE)


@pytest.mark.parametrize("left", range(0, 14))
def test_an_interrupted_undo_is_repeated(share: Path, left: int) -> None:
    put(share)
    with pytest.MonkeyPatch.context() as patch, suppress(KilledError):
        kill_after(patch, left)
        undo(share)
    undo(share)
    assert read(share) == LIVE


def test_a_second_node_does_not_restore_a_share_again(share: Path) -> None:
    shutil.copytree(share.parent / "stage", share.parent / "second")
    put(share)
    replacement.replace_files(f"{share.parent}/second", [str(share)], EXCLUDES)
    undo(share)
    assert read(share) == LIVE


def test_files_for_a_directory_that_is_now_a_mount_are_refused(share: Path) -> None:
    write(Path(f"{share.parent}/stage{share}"), {"way/mounted/x": "old"})
    with pytest.raises(RefusedError, match="mount point now"):
        replacement.refuse_files_below_mounts(f"{share.parent}/stage", [str(share)])


def test_a_link_in_place_of_the_work_folder_is_refused(share: Path) -> None:
    (share / ".cluster-restore").symlink_to(share.parent)
    for step in (put, undo, forget):
        with pytest.raises(RefusedError, match="not made by a restore"):
            step(share)
