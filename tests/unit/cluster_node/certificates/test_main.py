"""When a node renews a certificate, and which services it then reloads or restarts."""

import time
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_node.base import declared_services, turns
from cluster_node.base.declared_services import Service
from cluster_node.base.errors import RefusedError
from cluster_node.certificates import files, main, users

DAY = 86400
SETTINGS = {"successors": ["db"], "ordered": {}, "round_seconds": DAY, "turn": {}, "acme": {}}
CHAIN = f"{files.CHAIN_START}\nnew\n"


@pytest.fixture
def node(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> SimpleNamespace:
    """Return a node whose certificate `db` is due, with 29 of 90 days left."""
    state = SimpleNamespace(services=[], calls=[], peers="", days=29, command=False, cert=tmp_path / "db/cert.pem")
    (tmp_path / "db").mkdir()
    for name in ("cert", "key"):
        (tmp_path / f"db/{name}.pem").write_text("old")
    (tmp_path / "next/db").mkdir(parents=True)
    (tmp_path / "next/db/1000.pem").write_text(f"key\n{CHAIN}")
    for module, name, value in (
        (files, "FOLDER", tmp_path),
        (users, "FOLDER", tmp_path),
        (files, "SUCCESSORS", tmp_path / "next"),
        (users, "RECORDS", tmp_path / "applied"),
        (files, "time_left", lambda *_: (state.days * DAY, 90 * DAY)),
        (turns, "MARK", tmp_path / "mark"),
        (turns, "ask_all", lambda _: {}),
        (main, "running_services", lambda: state.services),
        (main, "peers_objection", lambda _: state.peers),
        (main, "is_command_running", lambda: state.command),
        (declared_services, "run", lambda *argv: state.calls.append(" ".join(argv[1:]))),
    ):
        monkeypatch.setattr(module, name, value)
    return state


def service(node: SimpleNamespace, name: str, option: str, **options: Any) -> None:
    """Start a service that lists the certificate in `option`."""
    defaults = {"service": name, "config": [], "restart_config": [], "reload": True, "canary": False, "timeout": 0}
    node.services.append(Service(defaults | {option: [str(node.cert.parent)]} | options, time.time()))
    time.sleep(0.02)  # the times of files are coarser than the clock


def turn() -> list[str]:
    return main.renew_all(SETTINGS, ["db"])


def test_each_service_that_uses_the_certificate_reads_it_once(node: SimpleNamespace) -> None:
    service(node, "cannot-reload", "config", reload=False)
    service(node, "reloads", "config")
    service(node, "restarts", "restart_config")
    service(node, "unrelated", "helpers")
    assert turn() == turn() == []
    assert node.cert.read_text() == CHAIN
    assert node.calls == ["reload reloads", "restart cannot-reload", "restart restarts"]


@pytest.mark.parametrize(
    ("peers", "check", "command"), [("db2 is down", "", False), ("", "false", False), ("", "", True)]
)
def test_a_restart_waits_until_the_certificate_is_about_to_expire(
    node: SimpleNamespace, peers: str, check: str, command: bool
) -> None:
    service(node, "garb", "restart_config", may_restart=check)
    node.peers, node.command = peers, command
    turn()
    assert (node.cert.read_text(), node.calls) == ("old", [])
    node.days = 11
    turn()
    assert (node.cert.read_text(), node.calls) == (CHAIN, ["restart garb"])


def test_even_an_urgent_restart_waits_for_that_of_a_peer(
    node: SimpleNamespace, monkeypatch: pytest.MonkeyPatch
) -> None:
    answers = ["", turns.RESTARTING]

    def ask_all(_: object) -> dict[str, str]:
        assert turns.MARK.exists()
        assert node.calls == []
        return {"db2": answers.pop()}

    service(node, "garb", "restart_config", healthy=f"test -e {turns.MARK}")
    monkeypatch.setattr(turns, "ask_all", ask_all)
    node.days = 1
    assert turn() == []
    assert (answers, node.calls, turns.MARK.exists()) == ([], ["restart garb"], False)


def test_a_reload_does_not_wait_for_peers(node: SimpleNamespace) -> None:
    service(node, "mariadb", "config")
    node.peers = "db2 is down"
    turn()
    assert node.calls == ["reload mariadb"]


def test_an_invalid_configuration_is_not_loaded_until_it_is_repaired(node: SimpleNamespace) -> None:
    service(node, "haproxy", "config", check="echo line 3 >&2; false")
    service(node, "mariadb", "config")
    assert turn() == ["haproxy: its configuration is invalid: line 3"]
    node.services[0].options["check"] = "true"
    assert turn() == []
    assert node.calls == ["reload mariadb", "reload haproxy"]


def test_an_unhealthy_service_fails_the_turn(node: SimpleNamespace) -> None:
    service(node, "garb", "restart_config", healthy="echo no group; false")
    assert turn() == ["garb: it is not healthy after the restart: no group"]


@pytest.mark.parametrize(("days", "failures"), [(31, []), (29, ["db: rate limit"])])
def test_only_a_due_certificate_is_ordered_and_a_failure_keeps_it(
    node: SimpleNamespace, monkeypatch: pytest.MonkeyPatch, days: int, failures: list[str]
) -> None:
    def refuse(*_: object) -> None:
        raise RefusedError("rate limit")

    monkeypatch.setattr(main.acme, "order", refuse)
    node.days = days
    assert main.renew_all(SETTINGS | {"successors": [], "ordered": {"db": ["www"]}}, ["db"]) == failures
    assert node.cert.read_text() == "old"
