"""A node raises an error if it receives an incomplete copy of another node's MariaDB data."""

import subprocess
from collections.abc import Iterator
from typing import Any

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.mariadb import receive


class Source:
    """A node that sends a copy in chunks. Keyword arguments override fields of its report about the copy."""

    name = "db2"

    def __init__(self, chunks: list[bytes], **overrides: Any) -> None:
        self.chunks, self.report = chunks, {"whole": True, "position": "7-1-9", **overrides}

    def copy(self, **_: Any) -> Iterator[bytes]:
        return iter(self.chunks)

    def get_json(self, _path: str, **_: Any) -> dict[str, Any]:
        return {"bytes": sum(map(len, self.chunks)), **self.report}


@pytest.mark.parametrize(
    ("source", "unpack", "why"),
    [
        (Source([b"x"], whole=False, why="killed"), "cat >/dev/null", "is incomplete: killed"),
        (Source([b"x"], bytes=9), "cat >/dev/null", "is incomplete: bytes are missing"),
        (Source([b"x"], position=""), "cat >/dev/null", "is incomplete"),
        (Source([b"x"]), "cat >/dev/null; echo no >&2; exit 1", "is incomplete: no"),
        (Source([b"x" * 65536] * 64), "echo no room >&2; exit 1", "could not be written here: no room"),
    ],
)
def test_an_incomplete_copy_is_refused(
    monkeypatch: pytest.MonkeyPatch, source: Any, unpack: str, why: str
) -> None:
    popen = subprocess.Popen
    monkeypatch.setattr(subprocess, "Popen", lambda _, **options: popen(["sh", "-c", unpack], **options))
    with pytest.raises(RefusedError, match=why):
        receive.receive(source, "/", lambda _count: None)


def test_a_copy_stops_before_the_disk_is_full(monkeypatch: pytest.MonkeyPatch) -> None:
    popen = subprocess.Popen
    monkeypatch.setattr(subprocess, "Popen", lambda _, **options: popen(["sh", "-c", "cat >/dev/null"], **options))
    monkeypatch.setattr(receive, "RESERVED_BYTES", 1 << 60)
    with pytest.raises(RefusedError, match="no room for the copy"):
        receive.receive(Source([b"x"]), "/", lambda _count: None)
