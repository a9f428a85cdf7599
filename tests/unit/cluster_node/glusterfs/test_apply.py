"""A brick is moved only after healing, which may take as long as it makes progress."""

from types import SimpleNamespace

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.glusterfs import apply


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
