"""A job on a backup node waits for the jobs that are running there."""

import pytest

from cluster_cli.contract.host import Host
from cluster_cli.control import backup_nodes

RESULT = '{"verb": "full", "id": "new"}'


def run(monkeypatch: pytest.MonkeyPatch, states: list[str], journals: list[str]) -> tuple[object, list[str]]:
    """Return a job's result, and what was started and said, in order."""
    events = []

    def ssh_run(_host: Host, command: str) -> str:
        if "systemctl start" in command:
            events.append("start")
            return "1"
        return journals.pop(0) if "journalctl" in command else (states or ["inactive"]).pop(0)

    monkeypatch.setattr(backup_nodes, "ssh_run", ssh_run)
    monkeypatch.setattr(backup_nodes.time, "sleep", lambda _: None)
    host = Host("bak1", "10.0.0.9", (), {})
    outcome = backup_nodes.run_unit(host, "full", "main", lambda _, text: events.append(text.split()[0]))
    return outcome["result"] and outcome["result"]["id"], events[1:]


def test_a_job_is_repeated_while_another_holds_its_lock(monkeypatch: pytest.MonkeyPatch) -> None:
    busy = "not started: another process holds the lock /var/lib/cluster-backup/locks/main"
    assert run(monkeypatch, [], [busy, RESULT]) == ("new", ["start", "waiting", "start"])


def test_a_running_job_of_the_same_kind_is_not_taken_for_the_new_one(monkeypatch: pytest.MonkeyPatch) -> None:
    assert run(monkeypatch, ["activating", "activating"], [RESULT]) == ("new", ["waiting", "start"])


def test_a_job_does_not_wait_for_a_restore(monkeypatch: pytest.MonkeyPatch) -> None:
    assert run(monkeypatch, [], ["not started: main has not been restored yet"]) == (None, ["start"])
