"""Objects are backed up through their program, tested, restored, and put back as they were before."""

import sys
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from cluster_node.backup import file_sets, snapshot_proof
from cluster_node.base import snapshots
from cluster_node.base.errors import RefusedError
from cluster_node.base.restore_suffixes import PREVIOUS
from tests.unit.cluster_node.backup import folder_objects
from tests.unit.cluster_node.backup.data_node import FILE_SET, NAME, DataNode, data_node, last_archive
from tests.unit.cluster_node.backup.fake_repository import FakeRepository
from tests.unit.cluster_node.backup.folder_objects import FolderStore

KEYS = ("a", "a/b", "a/", "/a", "../up", "a//b", "%", "%/x", "é\n", "k" * 900)


@pytest.fixture
def store(tmp_path: Path) -> FolderStore:
    (tmp_path / "objects").mkdir()
    store = FolderStore(str(tmp_path / "objects"))
    for key in KEYS:
        store.put(key, f"text of {len(key)}")
    store.put("large", "x" * 3_000_000)
    return store


@pytest.fixture
def node(store: FolderStore, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[DataNode]:
    with data_node(tmp_path / "node", []) as node:
        program = f"import sys\nsys.path[:] = {sys.path!r}\nfrom {folder_objects.__name__} import main\nmain()"
        (node.folder / "test-objects").write_text(program)
        monkeypatch.setattr(snapshots, "PROGRAMS_DIR", str(node.folder))
        node.settings["objects"][NAME] = {"program": "test.objects", "arguments": [str(store.folder)]}
        yield node


def test_a_restore_and_its_undo(node: DataNode, store: FolderStore, repository: FakeRepository) -> None:
    file_sets.fetch(node.client, FILE_SET, repository)
    store.put("a/b", "second")
    store.path("%").unlink()
    backed_up = store.state()
    assert file_sets.fetch(node.client, FILE_SET, repository)["bytes"] < 10_000
    assert snapshot_proof.run_restore_test(node.client, FILE_SET, repository)["compared"] > 4
    store.put("large", "spoiled")
    store.put("added", "later")
    store.path("../up").unlink()
    before = store.state()
    kept_at = file_sets.set_aside(node.client, FILE_SET, repository, PREVIOUS)["at"]
    store.put("during", "no backup has this")
    node.step("receive", stdin=last_archive(repository))
    assert node.step("look")["coming"]
    assert not node.step("put", kept_at)["coming"]
    assert store.state() == {**backed_up, "during": ({"type": "of during"}, b"no backup has this")}
    node.step("receive", stdin=last_archive(repository, NAME + PREVIOUS))
    node.step("put", time.time())
    assert store.state() == before
    assert len(file_sets.forget_aside(node.client, FILE_SET, repository)["gone"]) == 1


def test_nothing_is_deleted_after_half_an_archive(
    node: DataNode, store: FolderStore, repository: FakeRepository
) -> None:
    file_sets.fetch(node.client, FILE_SET, repository)
    before = store.state()
    with pytest.raises(RefusedError):
        node.step("receive", stdin=last_archive(repository)[:1_000_000])
    with pytest.raises(RefusedError):
        node.step("put", time.time())
    assert store.state() == before


def test_a_damaged_object_keeps_its_backup(node: DataNode, store: FolderStore, repository: FakeRepository) -> None:
    file_sets.fetch(node.client, FILE_SET, repository)
    before = store.state()
    store.put("a", "lost", damaged=True)
    store.put("new", "lost", damaged=True)
    with pytest.raises(RefusedError, match="without damaged objects: new$"):
        file_sets.fetch(node.client, FILE_SET, repository)
    node.step("receive", stdin=last_archive(repository))
    node.step("put", time.time())
    assert store.state() == before


def test_a_store_is_lost_if_it_has_nothing_from_before_the_backup(node: DataNode) -> None:
    assert node.step("count") == {"entries": len(KEYS) + 1}
    assert [node.step("lost", time.time() + seconds)["lost"] for seconds in (0, -3600)] == [False, True]


def test_the_error_of_the_program_is_reported(node: DataNode, repository: FakeRepository) -> None:
    node.settings["objects"][NAME]["arguments"] = ["/missing"]
    with pytest.raises(RefusedError, match="n1: .*No such file or directory: '/missing'"):
        file_sets.fetch(node.client, FILE_SET, repository)


def test_an_empty_store(node: DataNode, store: FolderStore, repository: FakeRepository) -> None:
    for path in store.folder.iterdir():
        path.unlink()
    for _ in range(2):
        file_sets.fetch(node.client, FILE_SET, repository)
    assert snapshot_proof.run_restore_test(node.client, FILE_SET, repository)["entries"] == 0
    store.put("later", "text")
    node.step("receive", stdin=last_archive(repository))
    node.step("put", time.time())
    assert not store.state()
