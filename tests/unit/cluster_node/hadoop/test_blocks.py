"""The move of blocks between the directories of a DataNode."""

import os
import shutil
from pathlib import Path
from types import SimpleNamespace

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.hadoop import block_files, blocks

POOL = "current/BP-1/current"
DONE = f"{POOL}/finalized/subdir0/subdir1"


def directory(path: Path, datanode: str = "one", cluster: str = "CID-1", **files: str) -> Path:
    (path / DONE).mkdir(parents=True)
    text = f"storageID=DS-{path.name}\nclusterID={cluster}\ndatanodeUuid={datanode}\n"
    (path / "current/VERSION").write_text(text)
    (path / POOL / "VERSION").write_text("blockpoolID=BP-1\n")
    for name, content in files.items():
        put(path, name, content)
    return path


def put(path: Path, name: str, content: str) -> None:
    """Write a block, such as blk_7_1001, and its checksums."""
    for old in (path / DONE).glob(f"{name.rpartition('_')[0]}*"):
        old.unlink()
    (path / DONE / name.rpartition("_")[0]).write_text(content)
    (path / DONE / f"{name}.meta").write_text("sums")


def stored(*folders: Path) -> dict[str, str]:
    return {path.name: path.read_text() for folder in folders for path in (folder / DONE).glob("*")}


@pytest.fixture(params=["same disk", "other disk"])
def old(request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Return the directory that the configuration names."""

    def refuse(*_: object) -> None:
        raise OSError

    if request.param == "other disk":
        monkeypatch.setattr(os, "link", refuse)
    monkeypatch.setattr(blocks, "CONFIG", tmp_path / "hdfs-site.xml")
    monkeypatch.setattr(blocks, "MOVING", tmp_path / "moving.json")
    monkeypatch.setattr(blocks, "SETTINGS", str(tmp_path / "none"))
    blocks.CONFIG.write_text(f"<name>dfs.datanode.data.dir</name><value>file://{tmp_path}/old</value>")
    (tmp_path / "new").mkdir()
    return directory(tmp_path / "old", blk_1_1001="first", blk_2_1001="second")


def test_the_new_directory_gets_the_blocks_as_they_are_at_the_switch(old: Path) -> None:
    new = old.with_name("new")
    assert f"from {old} to {new}" in blocks.copy(str(new))["actions"][0]
    assert not (new / "current").exists()
    put(old, "blk_2_1002", "appended")
    put(old, "blk_3_1001", "third")
    for path in (old / DONE).glob("blk_1*"):
        path.unlink()
    blocks.CONFIG.write_text("")
    expected = stored(old)
    blocks.move([new])
    assert stored(new) == expected
    assert not (old / "current").exists()
    assert blocks.value(new, "datanodeUuid") == "one"
    assert blocks.value(new, "storageID") not in ("", "DS-old")
    assert (new / POOL / "VERSION").exists()


def test_hidden_blocks_are_merged_with_the_later_ones_and_the_newer_generation_stays(old: Path) -> None:
    hidden = directory(old.with_name("hidden"), "former", blk_1_1005="newer", blk_2_1000="older", blk_9_1001="9")
    (hidden / POOL / "replicas").touch()
    blocks.copy(str(hidden))
    blocks.move([hidden])
    assert stored(hidden) == {
        **{"blk_1": "newer", "blk_2": "second", "blk_9": "9"},
        **dict.fromkeys(("blk_1_1005.meta", "blk_2_1001.meta", "blk_9_1001.meta"), "sums"),
    }
    assert (blocks.value(hidden, "datanodeUuid"), blocks.value(hidden, "storageID")) == ("one", "DS-hidden")
    assert not (hidden / POOL / "replicas").exists()


def test_another_name_of_the_same_directory_moves_nothing(old: Path) -> None:
    (link := old.with_name("link")).symlink_to(old)
    assert blocks.copy(str(link))["actions"] == blocks.copy(str(old), str(old.with_name("new")))["actions"] == []


def test_the_blocks_of_another_hdfs_are_not_mixed_in(old: Path) -> None:
    with pytest.raises(RefusedError, match="has the blocks of another HDFS"):
        blocks.copy(str(directory(old.with_name("foreign"), cluster="CID-2")))


def test_a_move_that_does_not_fit_copies_nothing(old: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(free=block_files.RESERVE + 3))
    other_disk = {"BP-1/blk_1": {"BP-1/blk_1": (old, os.stat_result((0, 0, -1, 0, 0, 0, 4, 0, 0, 0)))}}
    monkeypatch.setattr(block_files, "blocks_in", lambda folder, *_: other_disk if folder == old else {})
    with pytest.raises(RefusedError, match="Are the disks mounted"):
        blocks.copy(str(old.with_name("new")))
    assert not any(old.with_name("new").iterdir())
