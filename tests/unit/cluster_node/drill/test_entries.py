"""Each test client notices a write that its service forgets, and removes only its own entries."""

import base64
import json
import shutil
from collections.abc import Callable
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.base.attempts import attempts
from cluster_node.base.errors import RefusedError
from cluster_node.drill.clients import run_step
from cluster_node.drill.entries import EntryWriters
from cluster_node.etcd import drill as etcd
from cluster_node.redis import drill as redis
from cluster_node.share_mounts import drill as share
from cluster_node.zookeeper import drill as zookeeper
from cluster_node.zookeeper.client import NO_KEY, ZooKeeperError

MEMBER = {"node": "a", "addresses": {"a": "", "b": ""}, "password": "p"}
SETTINGS = {"name": "client", "mark": "run", "prefix": "/cluster-drill", "node": "a"}
CACHE = {"addresses": ["replica", "primary"], "port": 1, "user": "u", "password": "p", "replicas": 1}
FOREIGN = {"/cluster-drills": "", "/shop/key": ""}
KEYS: dict[str, str] = {}  # the data of the fake servers


class Redis:
    def __init__(self, _login: object, address: str, *_: object) -> None:
        self.is_primary, self.close = address == "primary", lambda: None

    def info(self, _section: str) -> dict[str, str]:
        return {"role": "master" if self.is_primary else "slave"}

    def call(self, command: str, *args: str) -> object:
        if command == "MGET":
            return [KEYS.get(key) if self.is_primary else None for key in args]
        if not self.is_primary:
            raise RefusedError("READONLY")
        if command == "SET":
            KEYS[args[0]] = args[1]
        return 1 if command == "WAIT" else [KEYS.pop(key, "") for key in args if command == "DEL"]


class Etcd:
    def __init__(self, *_: object) -> None:
        """Connect to nothing."""

    def call(self, path: str, _seconds: float, key: str = "", range_end: str = "", **_: str) -> dict[str, Any]:
        first, end = (base64.b64decode(text).decode() for text in (key, range_end))
        if path == "kv/put":
            KEYS[first] = key
        read = KEYS.pop if path == "kv/deleterange" else KEYS.get
        return {"token": "t", "kvs": [{"key": read(name)} for name in list(KEYS) if first <= name < end]}


class ZooKeeper:
    def __init__(self, *_: object) -> None:
        self.socket = SimpleNamespace(settimeout=id)
        self.log_in = self.__exit__ = lambda *_: None
        self.delete = lambda path: KEYS.pop(path, "")

    def create(self, path: str, *_: object) -> None:
        if path in KEYS:
            raise ZooKeeperError("exists", zookeeper.KEY_EXISTS)
        KEYS[path] = ""

    def children(self, path: str) -> list[str]:
        if path not in KEYS:
            raise ZooKeeperError("missing", NO_KEY)
        return [key.removeprefix(f"{path}/") for key in KEYS if key.startswith(f"{path}/")]


def write_entries(store: Any, settings: dict[str, Any]) -> list[int]:
    """Return the numbers of a few acknowledged writes."""
    results: list[tuple[str, str, int, str]] = []
    with EntryWriters(store, [settings], lambda *result: results.append(result)):
        next(_ for _ in attempts(30, interval=0.02) if sum(row[1] == "ok" for row in results) >= 4)
    return sorted(row[2] for row in results if row[1] == "ok")


@pytest.fixture
def step(capsys: pytest.CaptureFixture[str]) -> Callable[..., list[int]]:
    return lambda *args: run_step(*args) or json.loads(capsys.readouterr().out)


@pytest.mark.parametrize(
    ("module", "name", "server"),
    [(redis, "Connection", Redis), (etcd, "Client", Etcd), (zookeeper, "Client", ZooKeeper)],
)
def test_a_forgotten_key_is_noticed(
    module: Any, name: str, server: type, step: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(module, name, server)
    monkeypatch.setattr(module, "read_json", lambda _: MEMBER, raising=False)
    KEYS.clear()
    KEYS.update(FOREIGN)
    settings = SETTINGS | CACHE | {"program": module.__name__.partition(".")[2], "authority": ""}
    lost, *kept = numbers = write_entries(module.Entries, settings)
    del KEYS[next(key for key in KEYS if key.endswith(str(lost)))]
    assert step("read", settings, numbers) == kept
    for _ in range(2):
        step("remove", settings, numbers)
    assert KEYS == FOREIGN


def test_a_cache_without_a_primary_cannot_be_read(step: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(redis, "Connection", Redis)
    settings = SETTINGS | CACHE | {"program": "redis.drill", "authority": "", "addresses": ["replica"]}
    with pytest.raises(SystemExit, match="no primary answers"):
        step("read", settings, [1])


def share_settings(folder: Path) -> dict[str, Any]:
    (folder / "mount").mkdir()
    own = {"mount": str(folder / "mount"), "folder": ".drill", "bricks": {"b": str(folder / "brick")}}
    return SETTINGS | own | {"program": "share_mounts.drill"}


def test_a_file_that_a_brick_lacks_or_has_not_healed_is_noticed(
    tmp_path: Path, step: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(share, "is_mount_point", lambda _: True)
    settings = share_settings(tmp_path)
    missing, empty, *kept = numbers = write_entries(share.Entries, settings)
    shutil.copytree(tmp_path / "mount", tmp_path / "brick")
    (tmp_path / f"brick/.drill/run-{missing}").unlink()
    (tmp_path / f"brick/.drill/run-{empty}").write_text("")
    assert step("read", settings, numbers) == numbers
    assert step("read", settings | {"node": "b"}, numbers) == kept
    (tmp_path / "mount/photo").touch()
    step("remove", settings, [])
    assert [path.name for path in (tmp_path / "mount").iterdir()] == ["photo"]


def test_nothing_is_written_where_the_share_is_not_mounted(tmp_path: Path) -> None:
    with pytest.raises(RefusedError, match="is not mounted"):
        share.Entries(share_settings(tmp_path), 0).write(1)
    assert list((tmp_path / "mount").iterdir()) == []
