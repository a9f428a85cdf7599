"""The programs for operators validate their arguments, and run no command if the arguments are invalid."""

import json
import os
import sys
from pathlib import Path
from types import ModuleType

import pytest

from cluster_node.access import haproxy, observe, operate, services

HAPROXY_STATS = (
    "# pxname,svname,scur,status,weight,check_status,lastchg\n"
    "shop,FRONTEND,1,OPEN,,,\nshop,web1,1,UP,1,L7OK,3\nshop,web2,0,UP,1,L7OK,3\nshop,BACKEND,1,UP,2,,3\n"
)
Calls = list[list[str]]


@pytest.fixture
def commands(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Calls:
    """Fake the programs' environment, and return a list that records the commands that they run."""
    calls: Calls = []
    rows = [{"name": "haproxy", "check": ["haproxy", "-c"]}, {"name": "chrony", "check": []}]
    (tmp_path / "services.json").write_text(json.dumps({"services": rows}))

    def run(*args: str) -> int:
        calls.append(list(args))
        return int(args[0] == "broken")

    def ask(command: str) -> str:
        calls.append([command])
        return HAPROXY_STATS if command == "show stat" else "\n"

    monkeypatch.setattr(services, "SETTINGS_FILE", str(tmp_path / "services.json"))
    monkeypatch.setattr(observe, "run", run)
    monkeypatch.setattr(operate, "run", run)
    monkeypatch.setattr(haproxy, "send_command", ask)
    monkeypatch.setattr(operate, "log_command", lambda *_: None)
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    return calls


def exit_code(program: ModuleType, args: list[str], monkeypatch: pytest.MonkeyPatch) -> int:
    """Run a program with these arguments, and return its exit code."""
    monkeypatch.setattr(sys, "argv", ["program", *args])
    return int(program.main())


REFUSED_BY_OBSERVE = [
    ["status", "ssh"],
    ["status", "haproxy; sh"],
    ["status", "--help"],
    ["status", "../haproxy"],
    ["status", "haproxy", "chrony"],
    ["logs", "haproxy", "-f"],
    ["logs", "haproxy", "0"],
    ["logs", "haproxy", "99999999"],
    ["logs", "haproxy", "10", "--since=now"],
    ["logs"],
    ["restart", "haproxy"],
    ["sh"],
    [],
]


@pytest.mark.parametrize("words", REFUSED_BY_OBSERVE, ids=" ".join)
def test_observe_refuses_invalid_commands(
    commands: Calls, monkeypatch: pytest.MonkeyPatch, words: list[str]
) -> None:
    assert exit_code(observe, words, monkeypatch) == 2
    assert commands == []


def test_observe_runs_commands(commands: Calls, monkeypatch: pytest.MonkeyPatch) -> None:
    assert exit_code(observe, ["logs", "haproxy", "7"], monkeypatch) == 0
    assert exit_code(observe, ["status"], monkeypatch) == 0
    assert commands == [
        ["journalctl", "--no-pager", "-o", "short-iso", "-n", "7", "-u", "haproxy"],
        ["systemctl", "--no-pager", "--all", "--plain", "list-units", "chrony.service", "haproxy.service"],
    ]


@pytest.mark.usefixtures("commands")
def test_backends_are_shown(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    assert exit_code(observe, ["backends"], monkeypatch) == 0
    assert [line.split()[0] for line in capsys.readouterr().out.splitlines()] == ["shop/web1", "shop/web2"]


REFUSED_BY_OPERATE = [
    ["restart"],
    ["restart", "ssh"],
    ["restart", "haproxy", "chrony"],
    ["stop", "haproxy"],
    ["restart", "haproxy.service"],
    ["drain", "shop"],
    ["drain", "shop/web9"],
    ["drain", "shop/web1; shutdown"],
    ["status", "haproxy"],
    [],
]


@pytest.mark.parametrize("words", REFUSED_BY_OPERATE, ids=" ".join)
def test_operate_refuses_invalid_commands(
    commands: Calls, monkeypatch: pytest.MonkeyPatch, words: list[str]
) -> None:
    assert exit_code(operate, words, monkeypatch) == 2
    assert commands in ([], [["show stat"]])  # `drain` first asks haproxy for its servers


def test_operate_checks_the_configuration_first(commands: Calls, monkeypatch: pytest.MonkeyPatch) -> None:
    assert exit_code(operate, ["reload", "haproxy"], monkeypatch) == 0
    assert commands == [["haproxy", "-c"], ["systemctl", "--no-ask-password", "reload", "haproxy.service"]]


def test_a_service_with_a_broken_configuration_is_not_restarted(
    commands: Calls, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(services, "services_on_node", lambda: {"haproxy": ["broken"]})
    assert exit_code(operate, ["restart", "haproxy"], monkeypatch) == 2
    assert commands == [["broken"]]


def test_drain_sets_the_state_of_the_server(commands: Calls, monkeypatch: pytest.MonkeyPatch) -> None:
    assert exit_code(operate, ["drain", "shop/web1"], monkeypatch) == 0
    assert commands[-1] == ["set server shop/web1 state drain"]
