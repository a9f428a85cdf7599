"""A client is stale only if it is disconnected, and waiting cannot help it."""

from pathlib import Path

import pytest

from cluster_node.share_mounts import stale

REFUSAL = "SETVOLUME on remote-host failed [{remote-error=Volume-ID different, possible case of same brick}]\n"


@pytest.mark.parametrize(
    ("servers", "log", "disconnected", "expected"),
    [
        (["10.0.0.1", "10.0.0.9"], REFUSAL, True, True),
        (["10.0.0.8", "10.0.0.9"], "", True, True),
        (["10.0.0.1", "10.0.0.9"], "", True, False),
        (["10.0.0.1", "10.0.0.9"], REFUSAL + "connection refused\n" * 1000, True, False),
        (["10.0.0.8", "10.0.0.9"], REFUSAL, False, False),
        ([], "", True, False),
    ],
    ids=["created again", "on other nodes", "outage", "later outage", "connected", "ceph"],
)
def test_which_client_is_stale(monkeypatch, tmp_path: Path, servers, log, disconnected, expected) -> None:
    (tmp_path / "42").mkdir()
    (tmp_path / "42/cmdline").write_text("/usr/sbin/glusterfs\0--volfile-server=10.0.0.1\0/srv/uploads\0")
    (tmp_path / "srv-uploads.log").write_text(log)
    monkeypatch.setattr(stale, "LOGS", tmp_path)
    monkeypatch.setattr(stale, "PROCESSES", tmp_path)
    monkeypatch.setattr(stale, "is_disconnected", lambda _: disconnected)
    assert stale.is_stale(42, "/srv/uploads", servers) == expected
