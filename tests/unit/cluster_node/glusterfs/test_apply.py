"""A brick is moved only after healing, which may take as long as it makes progress."""

from types import SimpleNamespace

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.glusterfs import apply
from cluster_node.glusterfs.settings import Settings, Share
from cluster_node.glusterfs.volumes import Volume


def wait(monkeypatch: pytest.MonkeyPatch, counts: list[int], *, healing: bool = False) -> None:
    """Wait for a volume that has these numbers of unhealed files, one minute apart."""
    clock, reasons = SimpleNamespace(now=0), iter([*(f"{count} files are not yet healed" for count in counts), ""])
    clock.monotonic, clock.sleep = lambda: clock.now, lambda _: setattr(clock, "now", clock.now + 60)
    monkeypatch.setattr(apply, "time", clock)
    monkeypatch.setattr(apply, "offline_obstacle", lambda *_: next(reasons))
    monkeypatch.setattr(apply, "is_healing", lambda _: healing)
    apply.wait_until_healed("uploads", "a:/brick")


def test_healing_may_take_long(monkeypatch: pytest.MonkeyPatch) -> None:
    wait(monkeypatch, [1, 8, 24, 1828, 900, 2])
    wait(monkeypatch, [1] * 100, healing=True)


def test_the_wait_ends_without_progress(monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(RefusedError, match="1 files are not yet healed, and nothing changed"):
        wait(monkeypatch, [1] * 100)


def test_a_new_node_leaves_the_changes_to_a_member_of_the_pool(monkeypatch: pytest.MonkeyPatch) -> None:
    settings = Settings("new", ["new", "b", "c"], [Share("uploads", "/uploads", ["new", "b", "c"], False, {})])
    volumes = {"b": {"uploads": Volume(True, ("a:/brick", "b:/brick", "c:/brick"), {})}}
    monkeypatch.setattr(apply, "list_members", dict)
    monkeypatch.setattr(apply, "is_reachable", lambda _: True)
    monkeypatch.setattr(apply, "list_volumes", lambda host="": volumes.get(host, {}))
    assert apply.pending_changes(settings) == []
    volumes.clear()
    assert "create share uploads" in dict(apply.pending_changes(settings))
