"""When the clients of a cache stop, they report lost keys and delete all other keys that they wrote."""

import time

import pytest

from cluster_node.drill import caches
from cluster_node.drill.caches import CacheWriters

CACHE = {"name": "cache a", "addresses": ["replica", "primary"], "port": 1, "user": "u", "passwords": ["p"]}
KEYS: dict[str, str] = {}


class Server:
    """The connection to a server in memory. The replica refuses writes."""

    def __init__(self, _login: object, address: str, _port: int, _seconds: float) -> None:
        self.address = address

    def __enter__(self) -> "Server":
        return self

    def __exit__(self, *_: object) -> None:
        """Close nothing."""

    def info(self, _section: str) -> dict[str, str]:
        return {"role": "master" if self.address == "primary" else "slave"}

    def call(self, command: str, *words: str) -> object:
        if self.address != "primary":
            raise caches.RefusedError("READONLY")
        if command == "SET":
            KEYS[words[0]] = words[1]
        if command == "MGET":
            return [KEYS.get(word) for word in words]
        return 1 if command == "WAIT" else [KEYS.pop(word) for word in words if command == "DEL"]


def test_a_lost_key_is_reported_and_the_others_are_deleted(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(caches, "Connection", Server)
    seen: list[tuple[str, int]] = []
    tell = lambda _name, kind, number, _reason: seen.append((kind, number))  # noqa: E731
    with CacheWriters([{**CACHE, "root_certificate": "", "replicas": 1}], tell) as writers:
        end = time.monotonic() + 10
        while sum(kind == "ok" for kind, _ in seen) < 20:
            assert time.monotonic() < end, seen
            time.sleep(0.01)
        lost = next(number for kind, number in seen if kind == "ok")
        del KEYS[caches.key(lost, writers.run)]
    assert [number for kind, number in seen if kind == "lost"] == [lost]
    assert any(kind == "refused" for kind, _ in seen)
    assert KEYS == {}


def test_no_write_counts_as_lost_if_no_primary_answers(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(caches, "Connection", Server)
    monkeypatch.setattr(caches, "CHECK_SECONDS", 0.2)
    seen: list[str] = []

    def lose_the_primary() -> None:
        with CacheWriters([{**CACHE, "root_certificate": "", "replicas": 1}], lambda *row: seen.append(row[1])):
            end = time.monotonic() + 10
            while "ok" not in seen:
                assert time.monotonic() < end
                time.sleep(0.01)
            monkeypatch.setattr(Server, "info", lambda *_: {"role": "slave"})

    with pytest.raises(caches.RefusedError, match="unknown whether writes were lost"):
        lose_the_primary()
    assert "lost" not in seen
