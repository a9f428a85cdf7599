"""If a service is not healthy with a new configuration, the previous configuration is restored."""

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.cluster.core.plugins.module_utils import (
    file_digests,
    ledger,
    previous_files,
    service_health,
)
from ansible_collections.cluster.core.plugins.modules import service_config

pytestmark = pytest.mark.usefixtures("unit")


class Failed(Exception):  # noqa: N818
    """The module called `fail_json`."""


class Node:
    """A node with one service. The service is healthy if its loaded configuration contains `good`."""

    def __init__(self, folder: Path, healthy: str = "health") -> None:
        self.config, self.calls = folder / "etc/web.conf", list[str]()
        self.config.parent.mkdir()
        self.config.write_text("good 1")
        self.config.chmod(0o640)
        self.used = "good 1"
        self.params = {
            "service": "web", "config": [str(self.config)], "restart_config": [], "helpers": [], "check": "check",
            "healthy": healthy, "parts": "parts", "timeout": 0, "reload": True, "enabled": True, "roll_back": True,
            "restart_existing": True,
        }  # fmt: skip

    def run_command(self, command: str | list[str], **_: Any) -> tuple[int, str, str]:
        prefix = command if isinstance(command, str) else " ".join(command[:2])
        if prefix in ("systemctl reload", "systemctl restart"):
            self.calls.append(prefix.split()[1])
            self.used = self.config.read_text()
        if prefix.startswith("hand over"):
            self.calls.append(prefix)
            return int("in vain" in prefix), "", "refused"
        if prefix == "check":
            return int("invalid" in self.config.read_text()), "", "syntax error"
        if prefix == "parts":
            return 0, f"{'down' if 'lost' in self.used else 'up'} servers of shop/web1\n", ""
        return int("good" not in self.used) if "health" in prefix or "is-active" in prefix else 0, "", "no answer"

    def fail_json(self, msg: str, **_: Any) -> None:
        raise Failed(msg)

    def change(self, text: str) -> str:
        """Write and apply a configuration, like `managed_files` and `service_config`. Return the error, or ""."""
        previous_files.back_up([str(self.config)])
        self.config.write_text(text)
        try:
            service_config.Service(self).change("reload")
        except Failed as error:
            return str(error)
        return ""


@pytest.fixture
def node(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Node:
    monkeypatch.setattr(previous_files, "FOLDER", str(tmp_path / "run/previous"))
    monkeypatch.setattr(service_config, "RECORDS", str(tmp_path / "run/applied"))
    monkeypatch.setattr(ledger, "FOLDER", str(tmp_path / "lib"))
    monkeypatch.setattr(file_digests, "DIGESTS", str(tmp_path / "lib/files.json"))
    monkeypatch.setattr(service_health, "COMMANDS", str(tmp_path / "lib/health.json"))
    monkeypatch.setattr(service_config, "BEFORE_SECONDS", 0)
    monkeypatch.setattr(service_config, "OLD_PROCESS_SECONDS", 0)
    monkeypatch.setattr(service_config.ledger, "read", lambda: {"services": ["web"], "taken_over": []})
    return Node(tmp_path)


def saved_files(node: Node) -> list[str]:
    return previous_files.list_backed_up([str(node.config.parent)])


def test_the_previous_configuration_is_restored_after_each_failed_change(node: Node) -> None:
    for _ in range(2):
        error = node.change("bad")
        assert "web is not healthy 0 s after `systemctl reload`: no answer" in error
        assert f"The change of {node.config} was undone, and web is healthy" in error
        assert (node.config.read_text(), node.used) == ("good 1", "good 1")
        assert node.config.stat().st_mode & 0o777 == 0o640
        assert saved_files(node) == []
    assert node.calls == ["reload", "reload"] * 2


def test_a_healthy_configuration_remains(node: Node) -> None:
    assert node.change("good 2") == ""
    assert (node.used, saved_files(node)) == ("good 2", [])


def test_a_load_balancer_that_loses_all_servers_is_not_healthy(node: Node) -> None:
    error = node.change("good but lost")
    assert "all servers of shop are down" in error
    assert node.used == "good 1"


def test_a_change_is_not_undone_if_the_service_was_already_unhealthy(node: Node) -> None:
    node.used = "broken"
    error = node.change("bad")
    assert "was not undone, because web was not healthy before either: no answer" in error
    assert node.used == "bad"
    assert node.change("good 3") == ""
    assert saved_files(node) == []


def test_an_invalid_previous_configuration_is_not_restored(node: Node) -> None:
    """The previous file is invalid although the service is healthy, because it was edited without a reload."""
    node.config.write_text("invalid")
    assert "the previous configuration is invalid: syntax error" in node.change("bad")
    assert node.config.read_text() == "bad"


def test_a_new_file_is_removed_again(node: Node) -> None:
    new = node.config.with_name("new.conf")
    node.params["config"] = [str(node.config.parent)]
    previous_files.back_up([str(new)])
    new.write_text("secret")
    assert f"{new}, {node.config} was undone" in node.change("bad")
    assert not new.exists()


def test_kept_files_are_private(node: Node) -> None:
    previous_files.back_up([str(node.config)])
    assert Path(previous_files.FOLDER).stat().st_mode & 0o777 == 0o700
    assert Path(previous_files.backup_path("replaced", str(node.config))).stat().st_mode & 0o777 == 0o640


@pytest.mark.parametrize(
    ("states", "expired", "expected"),
    [
        ({"a/1": "down", "a/2": "up"}, False, ""),
        ({"a/1": "down", "a/2": "down"}, False, "all a are down"),
        ({"a/1": "starting"}, False, "all a are down"),  # the server has not been checked yet
        ({"a/1": "starting"}, True, ""),
        ({"a/3": "down"}, True, ""),  # a new server, which a later stage might set up
        ({"b/1": "down"}, True, ""),
        ({}, True, ""),
    ],
)
def test_a_backend_needs_one_working_server(states: dict[str, str], expired: bool, expected: str) -> None:
    assert service_health.check_groups({"a/1", "a/2"}, states, expired) == expected


def test_services_without_roll_back_keep_the_new_files(node: Node) -> None:
    node.params["roll_back"] = False
    assert "undone" not in node.change("bad")
    assert node.config.read_text() == "bad"


def test_a_response_from_the_old_process_does_not_count(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    """Right after a reload, a web server's old processes still pass the health check with the old configuration.

    The check must wait for the new processes, so that the bad configuration is detected and undone.
    """
    run = node.run_command

    def slow(command: str | list[str], **options: Any) -> tuple[int, str, str]:
        used = node.used
        result = run(command, **options)
        if command[1:2] == ["reload"] and "bad" in node.used:
            node.used = used
        return result

    def sleep(_: float) -> None:
        node.used = node.config.read_text()

    monkeypatch.setattr(node, "run_command", slow)
    monkeypatch.setattr(service_config.time, "sleep", sleep)
    assert "was undone" in node.change("bad")


def test_there_is_no_wait_for_old_processes_if_they_fail_the_check(
    node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    """If the old processes fail the health check, only the new processes can pass it, so no wait is needed.

    This applies to load balancers, whose health checks look for a marker that only the new configuration has.
    """
    pauses: list[float] = []
    monkeypatch.setattr(service_config.time, "sleep", pauses.append)
    node.used = "another mark"
    assert (node.change("good 2"), pauses) == ("", [])


@pytest.mark.parametrize(("action", "calls"), [("restart", ["hand over", "restart"]), ("reload", ["reload"])])
def test_another_node_takes_over_before_a_restart(node: Node, action: str, calls: list[str]) -> None:
    node.params["before_restart"] = "hand over"
    service = service_config.Service(node)
    service.change(action)
    assert (node.calls, service.note) == (calls, "")


def test_a_failed_handover_is_reported_and_does_not_prevent_the_restart(node: Node) -> None:
    node.params["before_restart"] = "hand over in vain"
    service = service_config.Service(node)
    service.change("restart")
    assert node.calls[-1] == "restart"
    assert service.note == "web was restarted although no other node took over: refused"


def test_a_failure_has_the_error_line_of_the_log(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    lines = ["open ca.pem: permission denied", *(f"reading {letter}" for letter in "abcdefghijklmnopqrstuvwxyz")]
    run_command, failures = node.run_command, []

    def with_journal(command: str | list[str], **_: Any) -> tuple[int, str, str]:
        if command[0] != "journalctl":
            return run_command(command)
        return 0, "\n".join(lines[-int(command[command.index("-n") + 1]) :]), ""

    monkeypatch.setattr(node, "run_command", with_journal)
    monkeypatch.setattr(node, "fail_json", lambda **result: failures.append(result))
    node.change("bad")
    assert lines[0] in failures[0]["journal"]
