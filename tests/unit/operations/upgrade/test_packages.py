"""A lost connection does not fail an installation. The node keeps installing, and the request is repeated."""

from types import SimpleNamespace
from typing import Any, cast

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.operations.upgrade import packages

HOST = cast(Host, SimpleNamespace(name="web1"))


def set_exit_codes(monkeypatch: pytest.MonkeyPatch, *codes: int) -> list[str]:
    """Make SSH return these exit codes. Return a list that records the commands."""
    remaining, commands = iter(codes), []

    def run(_: Host, command: str, **__: Any) -> ssh.CommandResult:
        commands.append(command)
        return ssh.CommandResult("web1", next(remaining), '{"reboot": false}', "apt-get failed")

    monkeypatch.setattr(ssh, "run", run)
    monkeypatch.setattr(packages, "RETRY_SECONDS", 0)
    return commands


def test_a_request_is_repeated_after_a_lost_connection(monkeypatch: pytest.MonkeyPatch) -> None:
    commands = set_exit_codes(monkeypatch, 255, 255, 0, 0)
    assert packages.install(HOST, {"nginx": "1.2"}) is False
    assert len(commands) == 4  # the last command restarts services
    assert commands[0] == commands[2]


def test_a_failed_installation_is_not_repeated(monkeypatch: pytest.MonkeyPatch) -> None:
    commands = set_exit_codes(monkeypatch, 1)
    with pytest.raises(ClusterError, match="the installation failed"):
        packages.install(HOST, {"nginx": "1.2"})
    assert len(commands) == 1
