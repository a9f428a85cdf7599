"""Snapshots of a cache, and the sampled values that a restore test compares."""

import os
import pwd
from pathlib import Path
from typing import Any

from cluster_node.redis.samples import sample_values
from cluster_node.redis.snapshot_proof import is_mismatch
from cluster_node.redis.snapshots import install_snapshot, unchanged_entries
from tests.unit.cluster_node.redis.test_state_files import SETTINGS

ACCOUNT = pwd.getpwuid(os.getuid()).pw_name


class FakeServer:
    """A server whose `values` all have the type `kind`. Keys that contain the letter x expire in ten seconds."""

    def __init__(self, kind: str, values: dict[str, Any]) -> None:
        self.kind, self.values = kind, values

    def call(self, command: str, key: str, *_: object) -> Any:
        if command == "TYPE":
            return self.kind if key in self.values else "none"
        return (10_000 if "x" in key else -1) if command == "PTTL" else self.values[key]


def digest(kind: str, value: Any) -> str:
    return sample_values(FakeServer(kind, {"a": value}), ["a", "gone"])["a"][0]  # type: ignore[arg-type]


def test_the_order_in_memory_does_not_matter() -> None:
    assert digest("set", ["1", "2"]) == digest("set", ["2", "1"]) != digest("set", ["1"])
    assert digest("hash", ["f", "1", "g", "2"]) == digest("hash", ["g", "2", "f", "1"])
    assert digest("hash", ["f", "1", "g", "2"]) != digest("hash", ["f", "2", "g", "1"])
    assert digest("zset", ["f", "0.1"]) == digest("zset", ["f", "0.10000000000000001"])
    assert digest("list", ["1", "2"]) != digest("list", ["2", "1"])
    assert digest("string", "\udcff") != digest("string", "\udcfe")  # bytes that are not UTF-8


def test_only_values_that_did_not_change_are_compared() -> None:
    before = {"same": ("d", 0.0), "new": ("d", 0.0), "gone": ("d", 0.0), "longer": ("d", 100.0), "x": ("d", 100.0)}
    after = {"same": ("d", 0.0), "new": ("e", 0.0), "longer": ("d", 160.0), "x": ("d", 100.1)}
    assert unchanged_entries(before, after) == {"same": ("d", 0.0), "x": ("d", 100.0)}


def test_a_missing_value_is_wrong_unless_it_expired() -> None:
    assert not is_mismatch(("d", 0), ("d", 0), now=50)
    assert is_mismatch(("d", 0), ("e", 0), now=50)
    assert is_mismatch(("d", 0), None, now=50)
    assert is_mismatch(("d", 60), None, now=50)
    assert not is_mismatch(("d", 40), None, now=50)


def test_a_restored_server_starts_a_new_append_only_file(tmp_path: Path) -> None:
    (tmp_path / "snapshot").mkdir()
    (tmp_path / "snapshot/dump.rdb").write_text("data")
    install_snapshot(
        SETTINGS._replace(engine=ACCOUNT, state="/data"), str(tmp_path / "snapshot"), str(tmp_path / "new")
    )
    assert (tmp_path / "new/data/dump.rdb").read_text() == "data"
    assert list((tmp_path / "new/data/appendonlydir").iterdir()) == []
