"""Snapshots of ZooKeeper: the files that a snapshot needs, and the leader epoch after a restore."""

import json
from pathlib import Path

import pytest

from cluster_node.zookeeper import snapshots
from cluster_node.zookeeper.reporter import samples


def test_the_last_two_snapshots_and_their_logs_are_needed() -> None:
    names = [
        "acceptedEpoch",
        "log.1",
        "log.a0",
        "log.300000001",
        "snapshot.0",
        "snapshot.9f",
        "snapshot.200000005",
    ]
    assert snapshots.required_files(names) == [
        "snapshot.9f",
        "snapshot.200000005",
        "log.1",
        "log.a0",
        "log.300000001",
    ]
    assert snapshots.required_files(["snapshot.0", "log.100000001"]) == ["snapshot.0", "log.100000001"]


@pytest.mark.parametrize(("stored", "now"), [(3, 7), (7, 3)])
def test_a_restored_member_gets_an_epoch_above_all_known_ones(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, stored: int, now: int
) -> None:
    data, folder = tmp_path / "data", tmp_path / "snapshot"
    (data / "version-2").mkdir(parents=True)
    (data / "version-2/currentEpoch").write_text(f"{now}")
    (folder / "version-2").mkdir(parents=True)
    (folder / "version-2/snapshot.0").touch()
    (folder / "about.json").write_text(json.dumps({"epoch": stored}))
    monkeypatch.setattr(snapshots, "DATA", data)
    monkeypatch.setattr(
        snapshots, "settings_of_node", lambda: {"node": "b", "addresses": {"a": "::1", "b": "::2"}}
    )
    snapshots.install_snapshot(str(folder), str(tmp_path / "target"))
    restored = Path(f"{tmp_path}/target{data}")
    assert (restored / "myid").read_text() == "2\n"
    assert (restored / "version-2/snapshot.0").exists()
    assert {(restored / "version-2" / name).read_text() for name in snapshots.EPOCH_FILES} == {"17"}


def test_metrics_show_leadership_memory_use_and_majority() -> None:
    stats = {"zk_server_state": "leader", "zk_znode_count": "10", "zk_approximate_data_size": str(63 * 2**20)}
    found, labels = list(samples("flags", 256, stats)), {"service": "flags"}
    assert ("leader", labels, 1) in found
    assert ("memory_share", labels, 0.4922) in found
    assert next(samples("flags", 256, {})) == ("majority", labels, 0)
