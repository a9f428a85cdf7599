"""Files are backed up incrementally from the real server, tested, and restored with the real tar."""

import inspect
import io
import os
import re
import shutil
import subprocess
import tarfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from cluster_cli.operations.backups import recovery_sheet
from cluster_node.backup import file_sets, snapshot_proof
from cluster_node.backup.backup import FILES, Backup
from cluster_node.backup_files import main, mount_table
from cluster_node.backup_files.trees import Files
from cluster_node.base.errors import RefusedError
from tests.unit.cluster_node.backup.data_node import FILE_SET, NAME, DataNode, data_node, last_archive
from tests.unit.cluster_node.backup.fake_repository import FakeRepository

ODD = os.fsdecode(b"-caf\xe9 \\t\n")
NAMES = ("a/page", "a/deep/page", "a.b", "b/page", "gone/page", f"{ODD}/page", f"{'long' * 50}/{'n' * 200}")
LONG_AGO = (1e9, 1e9)


@pytest.fixture
def site(tmp_path: Path) -> Path:
    site = tmp_path / "si,t&e"
    for path in map(site.joinpath, NAMES):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(os.urandom(700))
    (site / "large").write_bytes(os.urandom(3_000_000))
    os.utime(site / "large", LONG_AGO)
    with (site / "sparse").open("wb") as file:
        file.seek(5_000_000)
        file.write(b"end")
    (site / "link").symlink_to("./a/page")
    (site / "b/twin").hardlink_to(site / "a/page")
    return site


@pytest.fixture
def node(site: Path, tmp_path: Path) -> Iterator[DataNode]:
    with data_node(tmp_path / "node", [str(site)]) as node:
        yield node


def back_up(node: DataNode, repository: FakeRepository, *, full: bool = False) -> Backup:
    file_sets.fetch(node.client, FILE_SET, repository, full=full)
    return repository.snapshots()[0][-1]


def prove(node: DataNode, repository: FakeRepository) -> dict[str, Any]:
    return snapshot_proof.run_restore_test(node.client, FILE_SET, repository)


def state(site: Path) -> bytes:
    """Return the names, contents, links, modes and times of all files."""
    options = ["--sort=name", "--format=gnu", "--create", "."]
    return subprocess.run(["tar", "-C", site, *options], capture_output=True, check=True).stdout


def change(site: Path) -> None:
    shutil.rmtree(site / "gone")
    (site / "gone").write_text("a file now")
    (site / "a.b").unlink()
    (site / "a.b").mkdir()
    (site / "a").rename(site / "c")  # changes no time of the hard link in it
    (site / ODD / "page").chmod(0o604)
    times = (site / "b/page").stat()
    (site / "b/page").write_bytes(os.urandom(700))
    os.utime(site / "b/page", ns=(times.st_atime_ns, times.st_mtime_ns))


def test_only_changes_are_sent_and_all_is_restored(node: DataNode, site: Path, repository: FakeRepository) -> None:
    full = back_up(node, repository)
    unchanged = back_up(node, repository)
    assert (unchanged.base, unchanged.entries) == (full.id, full.entries)
    assert unchanged.bytes < 2000
    change(site)
    expected, changed = state(site), back_up(node, repository)
    assert (changed.base, changed.bytes < 100_000) == (full.id, True)
    result = prove(node, repository)
    assert result["compared"] == result["files"] == 8
    shutil.rmtree(site)
    node.step("receive", stdin=last_archive(repository))
    node.step("put")
    assert state(site) == expected


def test_a_full_backup_stays_while_another_needs_it(node: DataNode, repository: FakeRepository) -> None:
    _, middle, last = (back_up(node, repository) for _ in range(3))
    repository.kept_snapshots = {last.snapshot}
    assert file_sets.select_expired(node.client, FILE_SET, repository) == [middle]


def test_the_backup_of_an_emptied_store_does_not_displace_the_last_good_one(
    node: DataNode, site: Path, repository: FakeRepository, monkeypatch: pytest.MonkeyPatch
) -> None:
    _, good = (back_up(node, repository) for _ in range(2))
    shutil.rmtree(site)
    site.mkdir()
    empty, last = (back_up(node, repository) for _ in range(2))
    repository.kept_snapshots = {last.snapshot}
    assert file_sets.select_expired(node.client, FILE_SET, repository) == [empty]
    monkeypatch.setattr(file_sets, "LOSS_SECONDS", -60)
    assert file_sets.select_expired(node.client, FILE_SET, repository) == [good, empty]


def test_a_full_backup_follows_many_changes(node: DataNode, site: Path, repository: FakeRepository) -> None:
    back_up(node, repository)
    (site / "large").touch()
    assert [bool(back_up(node, repository).base) for _ in range(3)] == [True, False, True]
    assert not back_up(node, repository, full=True).base


def test_a_file_that_vanishes_during_a_backup_is_not_missed_later(
    node: DataNode, site: Path, repository: FakeRepository
) -> None:
    def versions(files: Files, original: Any = Files.versions) -> Any:
        listed = original(files)
        (site / "gone").rename(site.parent / "away")
        return listed

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Files, "versions", versions)
        back_up(node, repository)
    (site.parent / "away").rename(site / "gone")
    assert back_up(node, repository).base
    assert (site / "gone/page").read_bytes() in last_archive(repository)
    assert prove(node, repository)["compared"] == 9


@pytest.mark.skipif(os.geteuid() == 0, reason="root can read every file")
def test_an_unreadable_file_fails_the_backup(node: DataNode, site: Path, repository: FakeRepository) -> None:
    (site / "b/page").chmod(0)
    with pytest.raises(RefusedError, match="b/page.*Permission denied"):
        back_up(node, repository)
    assert not repository.snapshots()[0]


def test_the_test_notices_wrong_content(node: DataNode, site: Path, repository: FakeRepository) -> None:
    copy = back_up(node, repository)
    (site / "b/page").write_text("changed since")
    assert prove(node, repository)["compared"] == 8
    start = (site / "large").read_bytes()[:100]
    repository.content[copy.snapshot] = repository.content[copy.snapshot].replace(start, bytes(100))
    with pytest.raises(snapshot_proof.RestoreTestError, match="large differs"):
        prove(node, repository)
    assert not back_up(node, repository).base, "a backup builds on one that has failed its test"


def test_a_test_without_the_live_files_fails(node: DataNode, site: Path, repository: FakeRepository) -> None:
    back_up(node, repository)
    node.settings["mounts"][NAME] = str(site)
    with pytest.raises(snapshot_proof.RestoreTestError, match="nothing was compared: .* is not mounted"):
        prove(node, repository)


def test_a_snapshot_is_read_under_the_real_names(
    node: DataNode, site: Path, repository: FakeRepository, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(main, "OUTSIDE_SANDBOX", ("sh", "-c"))
    view, expected = site.parent / "view", state(site)
    create = f"cp -a '{site}' {view} && rm -r '{site}'/*"
    node.settings["views"][NAME] = {"create": create, "remove": f"rm -rf {view}", "path": str(view)}
    back_up(node, repository)
    assert not view.exists()
    node.step("receive", stdin=last_archive(repository))
    node.step("put")
    assert state(site) == expected


def test_a_mount_that_is_left_out_is_named(
    node: DataNode, site: Path, repository: FakeRepository, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(main, "OUTSIDE_SANDBOX", ("sh", "-c"))
    monkeypatch.setattr(mount_table, "MOUNTS_FILE", str(site.parent / "mounts"))
    (site.parent / "mounts").write_text(f"x {site}/a nfs rw\nx {site}/b tmpfs rw\n")
    node.settings["views"][NAME] = {"create": "true", "remove": "true", "path": str(site)}
    for job in (back_up, prove):
        with pytest.raises(RefusedError, match=f"without what is mounted at {site}/a;"):
            job(node, repository)
    node.settings["excludes"][NAME] = ["a"]
    assert not back_up(node, repository).left_out


def test_a_backup_of_an_earlier_release_still_works(
    node: DataNode, site: Path, repository: FakeRepository
) -> None:
    """Those are one archive of GNU tar, and do not know their number of entries."""
    command = ["tar", "--create", "--format=posix", "--sparse", "--xattrs", "-C", "/", str(site)[1:]]
    old = Backup("store-1", "", FILES, 1.5e9, "n1", files=NAME)
    repository.commit(repository.put(old, [subprocess.run(command, capture_output=True, check=True).stdout], "r"))
    assert prove(node, repository)["compared"] == 9
    with tarfile.open(fileobj=io.BytesIO(last_archive(repository))) as tar:
        assert file_sets.verify(node.client, FILE_SET, repository) == {"files": {"n1": len(tar.getnames())}}
    assert not back_up(node, repository).base


def test_the_sheet_restores_with_tar_alone(node: DataNode, site: Path, repository: FakeRepository) -> None:
    full = back_up(node, repository)
    change(site)
    target = site.parent / "by-hand"
    target.mkdir()
    (target / "changes.tar").write_bytes(repository.content[back_up(node, repository).snapshot])
    subprocess.run(["tar", "-x"], input=repository.content[full.snapshot], cwd=target, check=True)
    for line in re.findall(r"(?m)^  (tar -x\S* changes\.tar.*?)(?:   |$)", inspect.getsource(recovery_sheet)):
        subprocess.run(["sh", "-c", line], cwd=target, check=True)
    subprocess.run(["diff", "--recursive", "--no-dereference", f"{target}{site}", site], check=True)
