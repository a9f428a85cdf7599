"""A backup node runs the request that was just sent, not a leftover request or one from another command."""

import json
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.control import backup_nodes
from cluster_cli.control.database.restore import requests
from cluster_cli.nodes import ssh

HOST: Any = type("Host", (), {"name": "bak1"})()
OLD, NEW = {"at": "2026-10-27 12:00:00"}, {"at": "2026-11-27 13:03:27"}


class BackupNode:
    """A backup node that still has an earlier request. Its next `failures` connections are lost."""

    def __init__(self, failures: int = 0, running: list[dict[str, str]] | None = None, full: bool = False) -> None:
        self.file, self.failures, self.running, self.full = json.dumps(OLD), failures, running or [], full

    def run(self, _host: Any, _command: str, *, stdin: str = "", **_: Any) -> ssh.CommandResult:
        """Store a request, and return what was stored."""
        if self.failures:
            self.failures -= 1
            return ssh.CommandResult("bak1", 255, "", "Connection reset")
        if self.full:
            return ssh.CommandResult("bak1", 1, "No space left on device", "")
        self.file = stdin
        return ssh.CommandResult("bak1", 0, self.file, "")

    def run_unit(self, *_: Any) -> dict[str, Any]:
        """Wait for a job that is already running, or start a job with the stored request."""
        request = self.running.pop(0) if self.running else json.loads(self.file)
        return {"ok": True, "why": "", "result": {"to": request["at"], "request": request}}


def run_restore(node: BackupNode, monkeypatch: pytest.MonkeyPatch) -> dict[str, Any]:
    monkeypatch.setattr(ssh, "run", node.run)
    monkeypatch.setattr(backup_nodes.time, "sleep", lambda _: None)
    monkeypatch.setattr(requests, "run_unit", node.run_unit)
    return requests.run_request(HOST, "restore", "main", NEW, lambda *_: None)


@pytest.mark.parametrize("node", [BackupNode(), BackupNode(failures=2), BackupNode(running=[OLD])])
def test_the_sent_request_is_used(node: BackupNode, monkeypatch: pytest.MonkeyPatch) -> None:
    assert run_restore(node, monkeypatch)["result"] == {"to": NEW["at"]}


def test_a_request_that_cannot_be_stored_is_an_error(monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(ClusterError, match="did not accept") as caught:
        run_restore(BackupNode(full=True), monkeypatch)
    assert "No space left" in caught.value.why


def test_the_result_of_another_request_is_an_error(monkeypatch: pytest.MonkeyPatch) -> None:
    reply = run_restore(BackupNode(running=[OLD, OLD]), monkeypatch)
    assert not reply["ok"]
    assert "another request" in reply["why"]
