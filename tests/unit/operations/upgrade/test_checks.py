"""An upgrade waits for a changed node to become healthy, and does not time out while the node makes progress."""

from itertools import chain, repeat
from types import SimpleNamespace
from typing import Any, cast

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.upgrade import checks
from cluster_cli.operations.upgrade.activity import Activity
from cluster_cli.render.load import parse
from cluster_cli.runs.run import Run
from tests.paths import ROOT
from tests.unit.operations.status_document import status_document

SHARES = parse((ROOT / "tests/golden/inventories/shares.yml").read_text(encoding="utf-8"))


def wait(monkeypatch: pytest.MonkeyPatch, counts: list[int], busy_polls: int = 0) -> list[str]:
    """Wait for fs1, whose share has these numbers of unhealed files, ten seconds apart. Return the messages."""
    clock, remaining, messages = SimpleNamespace(now=0), iter(counts), []
    busy = chain([True] * busy_polls, repeat(False))
    clock.monotonic, clock.sleep = lambda: clock.now, lambda _: setattr(clock, "now", clock.now + 10)

    def gather(*_: object) -> dict[str, Any]:
        document = status_document(SHARES)
        document["shares"][next(iter(SHARES.shares))]["unhealed"] = next(remaining)
        return document

    monkeypatch.setattr(checks, "time", clock)
    monkeypatch.setattr(checks, "gather", gather)
    monkeypatch.setattr(Activity, "has_moved_data", lambda self: "glusterd" in self.units and next(busy))
    workspace = SimpleNamespace(topology=SHARES, inventory=None, host=lambda _: None)
    run: Any = SimpleNamespace(workspace=workspace, emit=lambda event: messages.append(event.text))
    checks.wait_until_healthy(cast(Run, run), "fs1", seconds=25)
    return messages


def test_a_rising_number_of_files_is_progress(monkeypatch: pytest.MonkeyPatch) -> None:
    messages = wait(monkeypatch, [1, 4, 8, 24, 1828, 900, 2, 0])
    assert messages[4].endswith("not yet in sync (1828 files left)")


def test_copying_one_large_file_is_progress(monkeypatch: pytest.MonkeyPatch) -> None:
    assert len(wait(monkeypatch, [*[1] * 20, 0], busy_polls=20)) == 20


def test_the_wait_ends_without_progress(monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(ClusterError, match="fs1 still has unhealthy services after 25 s without progress"):
        wait(monkeypatch, [3, 2, 1, 1, 1, 1, 1, 1])
