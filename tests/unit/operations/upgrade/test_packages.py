"""A lost connection does not fail an installation. The node keeps installing, and the request is repeated."""

from types import SimpleNamespace
from typing import cast

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.operations.upgrade import packages
from cluster_cli.operations.upgrade.activity import STALLED, Activity
from cluster_node.hardening import restart_outdated

HOST = cast(Host, SimpleNamespace(name="web1"))


def set_exit_codes(monkeypatch: pytest.MonkeyPatch, *codes: int, restarts: str = "") -> list[str]:
    """Make commands return these exit codes, each after ten minutes. Return a list that records the commands."""
    remaining, commands, clock = iter(codes), [], SimpleNamespace(now=0, sleep=lambda _: None)
    clock.monotonic = lambda: clock.now

    def run(_: Activity, command: str, *__: object) -> ssh.CommandResult:
        commands.append(command)
        clock.now += 600
        output = '{"reboot": []}' if "step" in command else restarts
        return ssh.CommandResult("web1", next(remaining), output, "apt-get failed")

    monkeypatch.setattr(packages, "run_while_active", run)
    monkeypatch.setattr(packages, "time", clock)
    return commands


def test_a_request_is_repeated_after_each_lost_connection(monkeypatch: pytest.MonkeyPatch) -> None:
    commands = set_exit_codes(monkeypatch, 255, 255, 0, 0)
    assert packages.install(HOST, {"nginx": "1.2"}, print) == []
    assert len(commands) == 4  # the last command restarts services
    assert commands[0] == commands[2]


@pytest.mark.parametrize("code", [1, STALLED])
def test_a_failed_installation_is_not_repeated(monkeypatch: pytest.MonkeyPatch, code: int) -> None:
    commands = set_exit_codes(monkeypatch, code)
    with pytest.raises(ClusterError, match="the installation failed"):
        packages.install(HOST, {"nginx": "1.2"}, print)
    assert len(commands) == 1


def test_services_that_cannot_be_restarted_need_a_reboot(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    for unit in ("dbus.service", restart_outdated.LOGINS, "systemd"):
        restart_outdated.restart(unit)
    set_exit_codes(monkeypatch, 0, 0, restarts=f"nginx.service: restarted\n{capsys.readouterr().out}")
    assert packages.install(HOST, {"libc6": "2"}, print) == ["replaced files are in use by dbus.service, systemd"]
