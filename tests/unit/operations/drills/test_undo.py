"""A fault that cannot be undone is reported, together with the next step for the operator.

The guard is a separate process that undoes the faults of a drill if `cluster drill` is killed.
"""

import io
import json
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.nodes import ssh
from cluster_cli.nodes.ssh import CommandResult
from cluster_cli.operations.drills import guard, undo
from cluster_cli.operations.drills.guard import Guard
from cluster_cli.render.workspace import Workspace

WORKSPACE: Any = SimpleNamespace(host=lambda name: SimpleNamespace(name=name))
STEP = {"what": "end", "node": "db1"}


def set_replies(monkeypatch: pytest.MonkeyPatch, stop_reply: CommandResult, end_reply: CommandResult) -> None:
    monkeypatch.setattr(
        ssh, "run", lambda _host, command, **_: stop_reply if command.startswith("systemctl stop") else end_reply
    )


def test_undo_ends_the_fault_again_and_reports_a_failure(monkeypatch: pytest.MonkeyPatch) -> None:
    success, not_loaded = (
        CommandResult("db1", 0, "", ""),
        CommandResult("db1", 5, "", "Unit cluster-drill.service not loaded."),
    )
    set_replies(monkeypatch, not_loaded, success)
    undo.end_fault(WORKSPACE, STEP)
    for stopped in (success, not_loaded):
        set_replies(monkeypatch, stopped, CommandResult("db1", 1, "", "umount failed: busy\n"))
        with pytest.raises(ClusterError, match="the fault did not end"):
            undo.end_fault(WORKSPACE, STEP)


def test_the_guard_prints_what_it_could_not_undo(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(guard, "RETRY_SECONDS", -1)
    monkeypatch.setattr(Workspace, "open", lambda _: WORKSPACE)
    monkeypatch.setattr("sys.stdin", io.StringIO(json.dumps(["db1", STEP]) + "\n"))
    set_replies(monkeypatch, CommandResult("db1", 0, "", ""), CommandResult("db1", 1, "", "umount failed: busy\n"))
    guard.main("topology.yml")
    assert "db1: the fault did not end (umount failed: busy)" in capsys.readouterr().err


def test_a_guard_reports_a_failed_undo_once_with_its_reason(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(guard, "RETRY_SECONDS", -1)
    set_replies(monkeypatch, CommandResult("db1", 0, "", ""), CommandResult("db1", 1, "", "umount failed: busy\n"))
    watcher = Guard(WORKSPACE, tmp_path / "log")
    watcher.undo("db1", STEP)
    assert watcher.new_failures() == [
        "db1: the fault did not end (umount failed: busy); "
        "next: reboot the node to end all faults: cluster ssh db1 -- sudo reboot"
    ]
    assert watcher.new_failures() == []
