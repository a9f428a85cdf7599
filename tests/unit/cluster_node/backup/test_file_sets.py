"""Backups of files from the nodes."""

import io
import json
import tarfile
from pathlib import Path
from typing import Any

import pytest

from cluster_node.backup import file_copies, file_sets
from cluster_node.base.copy_source import SourceError
from cluster_node.base.errors import RefusedError
from tests.unit.cluster_node.backup.fake_repository import FakeRepository

FILE_SET = {"name": "web", "nodes": [{"name": "web1", "address": "a"}, {"name": "web2", "address": "b"}]}
SETTINGS = {"node": "bak1", "files_port": 9202, "port": 9201, "keep": {}}


def archive(text: str) -> bytes:
    target = io.BytesIO()
    with tarfile.open(fileobj=target, mode="w") as tar:
        info = tarfile.TarInfo("srv/www/page")
        info.size = len(text)
        tar.addfile(info, io.BytesIO(text.encode()))
    return target.getvalue()


def fake_nodes(monkeypatch: pytest.MonkeyPatch, replies: dict[str, bytes | str], **retry_replies: bytes) -> None:
    """Replace the nodes with fakes.

    Args:
        replies: Maps each node to the bytes that it sends, or to the message of the error that it raises.
        retry_replies: Maps a node to the bytes that it sends at the next request after a failure.
    """

    class Source:
        def __init__(self, settings: dict[str, Any], node: dict[str, str]) -> None:
            assert settings["port"] == 9202
            self.name = node["name"]

        def stream(self, _path: str, _seconds: float, **params: str) -> Any:
            assert params["set"] == "web"
            reply = replies[self.name]
            yield b"x" if isinstance(reply, str) else reply
            if isinstance(reply, str):
                replies[self.name] = retry_replies.get(self.name, reply)
                raise SourceError(reply)

        def post(self, path: str, _document: object, **params: str) -> Any:
            return self.stream(path, 0, **params)

        def get_json(self, *_: object, **_params: str) -> dict[str, Any]:
            return {"entries": 1, "size": 3, "versions": {}}

    monkeypatch.setattr(file_sets, "CopySource", Source)
    monkeypatch.setattr(file_copies, "FULL_COPY_SECONDS", -1)


def test_each_node_has_its_own_copies(
    repository: FakeRepository, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    fake_nodes(monkeypatch, {"web1": archive("one"), "web2": archive("two")})
    message = file_sets.fetch(SETTINGS, FILE_SET, repository)
    backups, others = repository.snapshots()
    assert [backup.node for backup in backups] == ["web1", "web2"]
    assert message["ids"] == [backup.id for backup in backups]
    assert others == []
    assert file_sets.verify(SETTINGS, FILE_SET, repository) == {"files": {"web1": 1, "web2": 1}}
    out = io.BytesIO()
    file_sets.send(repository, "web", "web2", out)
    assert out.getvalue().rstrip(b"\0") == archive("two").rstrip(b"\0")
    assert json.loads((tmp_path / "STATE_FILE").read_text())["databases"]["web"]["files"]["good"]["bytes"]
    assert 'kind="files"' in (tmp_path / "METRICS_FILE").read_text()


def test_interrupted_copy_is_not_a_backup(repository: FakeRepository, monkeypatch: pytest.MonkeyPatch) -> None:
    fake_nodes(monkeypatch, {"web1": "the stream from web1 was interrupted", "web2": archive("two")})
    with pytest.raises(RefusedError, match="web1 was interrupted"):
        file_sets.fetch(SETTINGS, FILE_SET, repository)
    assert [backup.node for backup in repository.snapshots()[0]] == ["web2"]
    fake_nodes(monkeypatch, {"web1": archive("one"), "web2": archive("two")})
    file_sets.fetch(SETTINGS, FILE_SET, repository)
    backups, others = repository.snapshots()
    assert [backup.node for backup in backups] == ["web2", "web1", "web2"]
    assert others == []
    repository.kept_snapshots = {backups[1].snapshot, backups[2].snapshot}
    assert file_sets.select_expired(SETTINGS, FILE_SET, repository) == [backups[0]]


def test_interrupted_copy_is_retried(repository: FakeRepository, monkeypatch: pytest.MonkeyPatch) -> None:
    fake_nodes(monkeypatch, {"web1": "it was compacted", "web2": archive("two")}, web1=archive("one"))
    file_sets.fetch(SETTINGS, FILE_SET, repository)
    backups, others = repository.snapshots()
    assert [backup.node for backup in backups] == ["web1", "web2"]
    assert others == []


def test_damaged_tar_is_reported(repository: FakeRepository, monkeypatch: pytest.MonkeyPatch) -> None:
    fake_nodes(monkeypatch, {"web1": archive("one"), "web2": b"no tar" * 200})
    file_sets.fetch(SETTINGS, FILE_SET, repository)
    with pytest.raises(RefusedError, match="cannot be unpacked"):
        file_sets.verify(SETTINGS, FILE_SET, repository)


def test_a_snapshot_comes_from_the_first_node_that_can_write_one(
    repository: FakeRepository, monkeypatch: pytest.MonkeyPatch
) -> None:
    snapshots = {**FILE_SET, "program": "redis.snapshots"}
    fake_nodes(monkeypatch, {"web1": "it has not copied the data yet", "web2": archive("two")})
    file_sets.fetch(SETTINGS, snapshots, repository)
    fake_nodes(monkeypatch, {"web1": archive("one"), "web2": archive("two")})
    file_sets.fetch(SETTINGS, snapshots, repository)
    assert [backup.node for backup in repository.snapshots()[0]] == ["web2", "web1"]
    assert file_sets.verify(SETTINGS, snapshots, repository) == {"files": {"web1": 1}}
    fake_nodes(monkeypatch, {"web1": "it is full", "web2": "it does not answer"})
    with pytest.raises(RefusedError, match="it is full; it does not answer"):
        file_sets.fetch(SETTINGS, snapshots, repository)


def test_files_that_move_have_one_history(repository: FakeRepository, monkeypatch: pytest.MonkeyPatch) -> None:
    moving = {**FILE_SET, "moves": True}
    fake_nodes(monkeypatch, {"web1": "/srv/www is not mounted here", "web2": archive("two")})
    file_sets.fetch(SETTINGS, moving, repository)
    fake_nodes(monkeypatch, {"web1": archive("one"), "web2": "/srv/www is not mounted here"})
    file_sets.fetch(SETTINGS, moving, repository)
    assert file_sets.verify(SETTINGS, moving, repository) == {"files": {"web1": 1}}
