"""Words and fields in the files, when the index is trusted, and how the shipper fills it."""

import json
import time
from pathlib import Path
from typing import Any

import pytest

from cluster_node.base.log_index import ENDPOINT, INDEX_FORMAT
from cluster_node.logs import index, reader
from cluster_node.logs.query import Query
from cluster_node.logs.shipper import elasticsearch
from cluster_node.logs.shipper.endpoint import Endpoint, NotAcceptedError
from cluster_node.logs.shipper.filling import IndexShipper
from cluster_node.logs.shipper.progress import Progress
from cluster_node.logs.shipper.stored_logs import StoredLogs

SETTINGS = {
    **{"name": ENDPOINT, "cluster": "shop", "url": "http://a.invalid", "hosts": ["a.invalid", "b.invalid"]},
    **{"index": INDEX_FORMAT, "authorization": "", "user": "", "keep_days": 2},
}


def line(message: str, age: float = 0) -> str:
    return f"{reader.format_timestamp(time.time() - age)} web1 nginx err 0 worker[7]: {message}\n"


@pytest.mark.parametrize(
    ("asked", "matches"),
    [
        ({"words": ["refused"]}, True),
        ({"words": ["refuse"]}, False),
        ({"words": ["connection refused", "10.0.0.1"]}, True),
        ({"words": ["refused connection"]}, False),
        ({"words": ["refused", "absent"]}, False),
        ({"words": ["ÜBER"]}, True),
        ({"words": ["worker"]}, False),
        ({"fields": [("severity", "err"), ("pid", "7")]}, True),
        ({"fields": [("speaker", "work")]}, False),
    ],
)
def test_words_are_whole_and_in_the_message(asked: dict[str, Any], matches: bool) -> None:
    assert Query(**asked).matches(line("Connection: REFUSED by über_1 (10.0.0.1)")) == matches


class Server(Endpoint):
    """Has an index template if `generation` is set, and collects the messages that it gets."""

    def __init__(self) -> None:
        super().__init__(SETTINGS, "", {})
        self.generation, self.messages = "", list[str]()

    def request(self, path: str, body: bytes, content_type: str, method: str) -> tuple[int, str]:  # noqa: ARG002
        if method == "GET":
            found = {"index_templates": [{"index_template": {"_meta": {"generation": self.generation}}}]}
            return (200, json.dumps(found)) if self.generation else (404, "")
        rows = [json.loads(row) for row in body.splitlines()[1::2]]
        self.messages += [row["message"] for row in rows]
        return 200, json.dumps({"items": [{"create": {"status": 201}}] * len(rows)})


@pytest.fixture
def folders(tmp_path: Path) -> dict[str, Path]:
    (tmp_path / "logs/web1").mkdir(parents=True)
    (tmp_path / "logs/web1/nginx.log").write_text(line("old", 3 * 86400) + line("new", 60))
    return {"logs": tmp_path / "logs", "security": tmp_path / "security"}


def test_the_shipper_waits_for_the_template_and_repeats_each_generation(folders: dict[str, Path]) -> None:
    server = Server()

    def run(generation: str) -> list[str]:
        server.generation, server.messages = generation, []
        stored = StoredLogs(str(folders["logs"]), str(folders["security"]))
        progress = Progress(str(folders["logs"].with_name("state")))
        shipper = IndexShipper(SETTINGS, server, elasticsearch, stored, progress, print)
        shipper.skip_existing_logs()
        shipper.send_batch()
        progress.save(force=True)
        return server.messages

    assert (run(""), server.host) == ([], "b.invalid")
    assert [run("first"), run("first"), run("second")] == [["new"], [], ["new"]]


def prepare(folder: Path, monkeypatch: pytest.MonkeyPatch, lag: float, error: str = "") -> None:
    status = {"generation": "a", "until": time.time() - lag, "error": error}
    files = {"settings": {"endpoints": [SETTINGS]}, "secrets": {ENDPOINT: ""}, "status": {ENDPOINT: status}}
    for name, content in files.items():
        (folder / f"{name}.json").write_text(json.dumps(content))
    monkeypatch.setattr(index, "FOLDER", str(folder))
    monkeypatch.setattr(index, "STATUS", str(folder / "status.json"))


@pytest.mark.parametrize(
    ("lag", "error", "age", "reason"),
    [(60, "", 90, "does not have all records"), (60, "it is full", 90, "it is full"), (0, "", 250000, "only 2d")],
)
def test_the_files_answer_if_the_index_may_lack_records(
    *,
    folders: dict[str, Path],
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
    lag: float,
    error: str,
    age: float,
    reason: str,
) -> None:
    prepare(folders["logs"].parent, monkeypatch, lag, error)
    monkeypatch.setattr(reader, "LOG_DIRS", folders)
    assert reader.answer(Query(words=["new"]), time.time() - age, count=True, use_index=True) == ["web1 nginx 1\n"]
    assert reason in capsys.readouterr().err


def test_a_partial_answer_is_dropped_and_the_next_server_is_asked(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def search(endpoint: Endpoint, _: Query) -> Any:
        yield endpoint.host
        index.complete({"timed_out": False, "_shards": {"total": 2, "successful": next(shards)}})

    prepare(tmp_path, monkeypatch, 0)
    shards = iter([1, 2, 1, 1])
    assert index.ask(search, Query(), time.time()) == ["b.invalid"]
    with pytest.raises(NotAcceptedError, match="a part of it is missing"):
        index.ask(search, Query(), time.time())
