"""The last runs: what monitoring nodes get and store, and what the page shows."""

import json
import subprocess
import sys
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import Event, RunEnded, RunStarted, TaskEnded
from cluster_cli.base.outcome import Outcome
from cluster_cli.base.run_results import FAILED, RECENT_RUNS, WORDS, result, tone
from cluster_cli.contract.host import Host
from cluster_cli.nodes import contact, ssh
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs import run
from cluster_cli.runs.history import chain, rundir
from cluster_cli.runs.history.journal import Journal
from cluster_cli.runs.history.last_runs import last_runs, program, store_on_nodes
from cluster_cli.services.monitoring.last_runs import recent_runs

TEXT = """
name: shop
provider: existing
network: {subnet: 192.0.2.0/24}
nodes: {web1: {address: 192.0.2.1}, mon1: {address: 192.0.2.2}, mon2: {address: 192.0.2.3}}
monitoring: {nodes: [mon1, mon2]}
"""


def past(state: Path, day: int, verb: str, code: int | None, **arguments: object) -> str:
    """Create a run on this day of May, and return its name. If `code` is None, the run never ended."""
    folder = rundir.create(state, verb, datetime(2026, 5, day, tzinfo=UTC))
    who = {"who": "eva@desk", "login": "eva"}
    chain.add(chain.history_path(state), "started", {"run": folder.name, **who, "args": arguments})
    events: list[Event] = [
        RunStarted(folder.name, "shop", verb, (), ()),
        TaskEnded("web", "web", "a", "web1", "changed", 1.0),
        *([] if code is None else [RunEnded(code, 12.5)]),
    ]
    with Journal(folder.journal) as journal:
        for event in events:
            journal(event)
    return folder.name


def kept(place: Path, rows: list[dict[str, Any]], reader: Path) -> list[dict[str, Any]]:
    """Send `rows` to a simulated node, and return the runs that it then has in the file `place`."""
    script = program(rows, str(place), str(reader))
    subprocess.run([sys.executable, "-I", "-"], input=script, text=True, check=True)
    found: list[dict[str, Any]] = json.loads(place.read_text()) if place.exists() else []
    return found


def test_a_row_has_the_displayed_fields_and_omits_all_arguments_except_the_database(tmp_path: Path) -> None:
    name = past(tmp_path, 4, "restore", 0, database="main", pattern="delete from accounts where mail = 'x'")
    chain.add(
        chain.history_path(tmp_path), "started", {"run": "20260505T000000Z-secrets-show-abcdef"}
    )  # has no stages
    assert last_runs(tmp_path) == [
        {
            "run": name,
            "verb": "restore",
            "about": "main",
            "started": "2026-05-04T00:00:00+00:00",
            "seconds": 12.5,
            "code": 0,
            "result": "ok",
            "changed": 1,
            "who": "eva@desk",
        }
    ]


def test_a_run_that_was_killed_has_no_end(tmp_path: Path) -> None:
    past(tmp_path, 4, "up", None)
    (row,) = last_runs(tmp_path)
    assert (row["result"], row["seconds"], row["about"]) == ("no end", None, "")


@pytest.mark.parametrize("code", list(Exit))
def test_every_exit_code_has_a_text_and_a_colour(code: Exit) -> None:
    assert result(int(code)) == WORDS.get(code, FAILED)
    good = code in (Exit.OK, Exit.CHANGES_PENDING)
    assert tone(result(code)) == ("ok" if good else "warn" if code == Exit.INTERRUPTED else "bad")


def test_a_node_keeps_the_newest_runs_from_all_control_machines(tmp_path: Path) -> None:
    place, reader = tmp_path / "runs.json", tmp_path / "reader"
    rows = [{"run": f"202605{day:02d}T000000Z-up-000000", "n": 1} for day in range(1, 31)]
    assert kept(place, rows[:3], reader) == []  # no program there would read it
    reader.touch()
    assert kept(place, rows[10:3:-1], reader) == rows[4:11]
    assert kept(place, rows[:2], reader) == [*rows[:2], *rows[4:11]]
    assert kept(place, [rows[0] | {"n": 2}], reader)[0]["n"] == 2
    assert kept(place, rows, reader) == rows[-RECENT_RUNS:]
    assert place.stat().st_mode & 0o777 == 0o600
    place.write_text('[{"run": "torn')
    assert kept(place, rows[:1], reader) == rows[:1]


def test_runs_of_all_monitoring_nodes_are_merged() -> None:
    def says(*names: str) -> Outcome:
        return Outcome(0, json.dumps([{"run": name} for name in names]), "")

    answers = {"mon1": says("1", "2"), "mon2": says("2", "3"), "mon3": Outcome(255, "", "")}
    assert [row["run"] for row in recent_runs(answers)] == ["3", "2", "1"]
    assert recent_runs({"mon1": Outcome(0, '{"no": "list"}', ""), "mon2": Outcome(0, "[", "")}) == []


@pytest.fixture
def workspace(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Workspace:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    monkeypatch.setenv("XDG_RUNTIME_DIR", str(tmp_path))
    (tmp_path / "topology.yml").write_text(TEXT)
    found = Workspace.open(tmp_path)
    keys = dict.fromkeys(("web1", "mon1", "mon2"), ("ssh-ed25519 AAAA",))
    contact.pin_given_keys(found, keys)
    return found


@pytest.fixture
def nodes(monkeypatch: pytest.MonkeyPatch) -> list[tuple[str, str]]:
    """Record the commands for nodes. mon2 does not answer."""
    asked: list[tuple[str, str]] = []

    def answer(host: Host, _command: str, *, stdin: str, **_: object) -> ssh.Answer:
        asked.append((host.name, stdin))
        return ssh.Answer(host.name, 255 * (host.name == "mon2"), "", "banner\nno route to host\n")

    monkeypatch.setattr(ssh, "run", answer)
    return asked


def test_only_known_monitoring_nodes_get_the_runs(workspace: Workspace, nodes: list[tuple[str, str]]) -> None:
    assert store_on_nodes(workspace) == {"mon2": "no route to host"}
    assert sorted(name for name, _ in nodes) == ["mon1", "mon2"]
    workspace.paths.known_hosts.unlink()
    nodes.clear()
    assert store_on_nodes(workspace) == {}
    assert nodes == []


def test_a_run_is_recorded_on_nodes_and_survives_their_errors(
    workspace: Workspace, nodes: list[tuple[str, str]], capsys: pytest.CaptureFixture[str]
) -> None:
    def fails() -> None:
        with run.recorded(workspace, "verify", ["verify"], arguments={}, plain=True, unsealed=True):
            raise ClusterError("no", code=Exit.VERIFY_FAILED)

    with run.recorded(workspace, "up", [run.CONTACT], arguments={}, plain=True, unsealed=True) as found:
        found.code = Exit.UNREACHABLE
    assert "node unreachable" in dict(nodes)["mon1"]
    assert "mon2: this run was not recorded: no route to host" in capsys.readouterr().err
    with pytest.raises(ClusterError, match="no"):
        fails()
    assert "verify failed" in dict(nodes)["mon1"]


def test_an_interrupted_run_does_not_wait_for_nodes(workspace: Workspace, nodes: list[tuple[str, str]]) -> None:
    def interrupted() -> None:
        with run.recorded(workspace, "up", [run.CONTACT], arguments={}, plain=True, unsealed=True):
            raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        interrupted()
    assert nodes == []


def test_local_errors_are_reported_in_one_line(
    workspace: Workspace, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    def broken(*_: object, **__: object) -> ssh.Answer:
        raise OSError("no ssh here")

    monkeypatch.setattr(ssh, "run", broken)
    with run.recorded(workspace, "up", [run.CONTACT], arguments={}, plain=True, unsealed=True):
        pass
    assert "monitoring: this run was not recorded: OSError: no ssh here" in capsys.readouterr().err
