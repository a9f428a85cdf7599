"""An upgrade waits for a changed node to become healthy, and does not time out while the node makes progress."""

from itertools import count
from types import SimpleNamespace
from typing import Any, cast

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.upgrade import checks
from cluster_cli.render.load import parse
from cluster_cli.runs.run import Run
from tests.paths import ROOT

SHARES = parse((ROOT / "tests/golden/inventories/shares.yml").read_text(encoding="utf-8"))


def test_the_timeout_restarts_while_files_are_copied(monkeypatch: pytest.MonkeyPatch) -> None:
    first = next(iter(SHARES.shares))
    clock, remaining, messages = count(0, 10), iter([3, 2, 1, 1, 1, 1, 1, 1]), []
    monkeypatch.setattr(checks, "time", SimpleNamespace(monotonic=lambda: next(clock), sleep=lambda _: None))
    monkeypatch.setattr(
        checks,
        "gather",
        lambda *_: {
            "shares": dict.fromkeys(SHARES.shares, {"unhealed": 0}) | {first: {"unhealed": next(remaining)}}
        },
    )
    monkeypatch.setattr(
        checks, "unhealthy_reasons", lambda *_: ["the replicas of share files are not yet in sync"]
    )
    workspace = SimpleNamespace(topology=SHARES, inventory=None)
    run: Any = SimpleNamespace(workspace=workspace, emit=lambda event: messages.append(event.text))
    with pytest.raises(ClusterError, match="web1 still has unhealthy services"):
        checks.wait_until_healthy(cast(Run, run), "web1", seconds=25)
    assert [text.partition("(")[2] for text in messages] == [
        "3 files left)",
        "2 files left)",
        *["1 file left)"] * 2,
    ]
