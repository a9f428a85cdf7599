"""The progress of `cluster backup run`."""

from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.base.events import Step
from cluster_cli.operations.backups import runs


def test_a_job_for_files_is_reported_in_the_running_stage(monkeypatch: pytest.MonkeyPatch) -> None:
    """Otherwise the display would end with a stage that seems to be waiting."""
    events: list[Step] = []
    run: Any = SimpleNamespace(workspace=None, emit=events.append)
    monkeypatch.setattr(runs, "backup_nodes", lambda *_: (SimpleNamespace(name="bak1"),))
    monkeypatch.setattr(runs, "run_unit", lambda host, step, _name, tell: tell(host.name, step) or {"ok": True})
    [row] = runs.run_step(run, "full", "files", ["web"])
    assert ([event.stage for event in events], row["step"]) == (["full"], "files")
