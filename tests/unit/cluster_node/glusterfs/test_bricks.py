"""A brick that exits after glusterd has started it is started again."""

from types import SimpleNamespace

import pytest

from cluster_node.glusterfs import bricks
from cluster_node.glusterfs.settings import Settings, Share


def test_only_the_missing_brick_is_started_and_only_after_a_peer_has_connected(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    shares = [Share(name, f"/{name}", ["a", "b", "c"], False, {}) for name in ("uploads", "thumbs")]
    peers, pids, commands = iter([False, False, True]), {"uploads": 10}, []

    def gluster(*args: str) -> None:
        assert next(peers, None) is None
        commands.append(args)
        pids[args[2]] = 11

    copies = SimpleNamespace(active_shares=lambda _: shares, brick_pid=pids.get, process_age=lambda _: 60)
    monkeypatch.setattr(bricks, "copies", copies)
    monkeypatch.setattr(bricks, "gluster", gluster)
    monkeypatch.setattr(bricks, "has_peer", lambda: next(peers))
    monkeypatch.setattr(bricks, "PAUSE_SECONDS", 0)
    bricks.start_missing(Settings("a", ["a", "b", "c"], shares))
    assert commands == [("volume", "start", "thumbs", "force")]
