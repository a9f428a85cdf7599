"""When the clients of a cache stop, they report lost keys and delete all other keys that they wrote."""

import time

import pytest

from cluster_node.drill import caches
from cluster_node.drill.caches import CacheWriters

CACHE = {"name": "cache a", "addresses": ["replica", "primary"], "port": 1, "user": "u", "passwords": ["p"]}
KEYS: dict[str, str] = {}


class Server:
    """A connection to an in-memory server. The replica refuses writes."""

    def __init__(self, _login: object, address: str, _port: int, _seconds: float) -> None:
        self.address = address

    def __enter__(self) -> "Server":
        return self

    def __exit__(self, *_: object) -> None:
        """Close nothing."""

    def info(self, _section: str) -> dict[str, str]:
        return {"role": "master" if self.address == "primary" else "slave"}

    def call(self, command: str, *args: str) -> object:
        if self.address != "primary":
            raise caches.RefusedError("READONLY")
        if command == "SET":
            KEYS[args[0]] = args[1]
        if command == "MGET":
            return [KEYS.get(key) for key in args]
        return 1 if command == "WAIT" else [KEYS.pop(key) for key in args if command == "DEL"]


def test_a_lost_key_is_reported_and_the_others_are_deleted(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(caches, "Connection", Server)
    events: list[tuple[str, int]] = []
    record = lambda _name, kind, number, _reason: events.append((kind, number))  # noqa: E731
    with CacheWriters([{**CACHE, "root_certificate": "", "replicas": 1}], record) as writers:
        deadline = time.monotonic() + 10
        while sum(kind == "ok" for kind, _ in events) < 20:
            assert time.monotonic() < deadline, events
            time.sleep(0.01)
        lost = next(number for kind, number in events if kind == "ok")
        del KEYS[caches.make_key(lost, writers.run_id)]
    assert [number for kind, number in events if kind == "lost"] == [lost]
    assert any(kind == "refused" for kind, _ in events)
    assert KEYS == {}


def test_no_write_counts_as_lost_if_no_primary_responds(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(caches, "Connection", Server)
    monkeypatch.setattr(caches, "CHECK_TIMEOUT", 0.2)
    events: list[str] = []

    def lose_the_primary() -> None:
        with CacheWriters([{**CACHE, "root_certificate": "", "replicas": 1}], lambda *row: events.append(row[1])):
            deadline = time.monotonic() + 10
            while "ok" not in events:
                assert time.monotonic() < deadline
                time.sleep(0.01)
            monkeypatch.setattr(Server, "info", lambda *_: {"role": "slave"})

    with pytest.raises(caches.RefusedError, match="unknown whether writes were lost"):
        lose_the_primary()
    assert "lost" not in events
