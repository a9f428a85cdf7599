"""Monitoring nodes receive and store a list of the latest runs, and the status page shows that list."""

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
from cluster_cli.base.run_results import FAILED_LABEL, RECENT_RUNS, RESULT_LABELS, result_label, result_tone
from cluster_cli.contract.host import Host
from cluster_cli.nodes import contact, ssh
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs import run
from cluster_cli.runs.history import chain, rundir
from cluster_cli.runs.history.journal import Journal
from cluster_cli.runs.history.last_runs import build_merge_program, last_runs, store_on_nodes
from cluster_cli.services.monitoring.last_runs import recent_runs
from tests.unit.fake_caller import FakeCaller

TEXT = """
name: shop
provider: existing
network: {subnet: 192.0.2.0/24}
nodes: {web1: {address: 192.0.2.1}, mon1: {address: 192.0.2.2}, mon2: {address: 192.0.2.3}}
monitoring: {nodes: [mon1, mon2], receivers: none}
"""


def create_run(state: Path, day: int, verb: str, code: int | None, **arguments: object) -> str:
    """Create a run on this day of May, and return its name. If `code` is None, the run never ended."""
    folder = rundir.create(state, verb, datetime(2026, 5, day, tzinfo=UTC))
    who = {"who": "eva@desk", "login": "eva"}
    chain.append_record(chain.history_path(state), "started", {"run": folder.name, **who, "args": arguments})
    events: list[Event] = [
        RunStarted(folder.name, "shop", verb, (), ()),
        TaskEnded("web", "web", "a", "web1", "changed", 1.0),
        *([] if code is None else [RunEnded(code, 12.5)]),
    ]
    with Journal(folder.journal) as journal:
        for event in events:
            journal(event)
    return folder.name


def store_runs(path: Path, rows: list[dict[str, Any]], reader: Path) -> list[dict[str, Any]]:
    """Send `rows` to a simulated node, and return the runs that the node has stored in the file `path`.

    The node stores runs only if the file `reader` exists. That file stands for the settings of the metrics
    program, which reads the stored runs.
    """
    script = build_merge_program(rows, str(path), str(reader))
    subprocess.run([sys.executable, "-I", "-"], input=script, text=True, check=True)
    stored: list[dict[str, Any]] = json.loads(path.read_text()) if path.exists() else []
    return stored


def test_a_row_has_the_displayed_fields_and_omits_all_arguments_except_the_database(tmp_path: Path) -> None:
    name = create_run(tmp_path, 4, "restore", 0, database="main", pattern="delete from accounts where mail = 'x'")
    chain.append_record(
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


def test_a_killed_run_has_no_result_or_duration(tmp_path: Path) -> None:
    create_run(tmp_path, 4, "up", None)
    (row,) = last_runs(tmp_path)
    assert (row["result"], row["seconds"], row["about"]) == ("no end", None, "")


@pytest.mark.parametrize("code", list(Exit))
def test_every_exit_code_has_a_text_and_a_colour(code: Exit) -> None:
    assert result_label(int(code)) == RESULT_LABELS.get(code, FAILED_LABEL)
    good = code in (Exit.OK, Exit.CHANGES_PENDING)
    assert result_tone(result_label(code)) == ("ok" if good else "warn" if code == Exit.INTERRUPTED else "bad")


def test_a_node_keeps_the_newest_runs_from_all_control_machines(tmp_path: Path) -> None:
    path, reader = tmp_path / "runs.json", tmp_path / "reader"
    rows = [{"run": f"202605{day:02d}T000000Z-up-000000", "n": 1} for day in range(1, 31)]
    assert store_runs(path, rows[:3], reader) == []  # nothing is stored, because the reader is not installed
    reader.touch()
    assert store_runs(path, rows[10:3:-1], reader) == rows[4:11]
    assert store_runs(path, rows[:2], reader) == [*rows[:2], *rows[4:11]]
    assert store_runs(path, [rows[0] | {"n": 2}], reader)[0]["n"] == 2
    assert store_runs(path, rows, reader) == rows[-RECENT_RUNS:]
    assert path.stat().st_mode & 0o777 == 0o600
    path.write_text('[{"run": "torn')
    assert store_runs(path, rows[:1], reader) == rows[:1]


def test_runs_of_all_monitoring_nodes_are_merged() -> None:
    def reply(*names: str) -> Outcome:
        return Outcome(0, json.dumps([{"run": name} for name in names]), "")

    replies = {"mon1": reply("1", "2"), "mon2": reply("2", "3"), "mon3": Outcome(255, "", "")}
    assert [row["run"] for row in recent_runs(replies)] == ["3", "2", "1"]
    assert recent_runs({"mon1": Outcome(0, '{"no": "list"}', ""), "mon2": Outcome(0, "[", "")}) == []


@pytest.fixture
def workspace(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Workspace:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    monkeypatch.setenv("XDG_RUNTIME_DIR", str(tmp_path))
    (tmp_path / "topology.yml").write_text(TEXT)
    opened = Workspace.open(tmp_path)
    keys = dict.fromkeys(("web1", "mon1", "mon2"), ("ssh-ed25519 AAAA",))
    contact.pin_host_keys(opened, keys)
    return opened


@pytest.fixture
def nodes(monkeypatch: pytest.MonkeyPatch) -> list[tuple[str, str]]:
    """Replace SSH with a fake that records each node's name and standard input. mon2 is unreachable."""
    sent: list[tuple[str, str]] = []

    def fake_run(host: Host, _command: str, *, stdin: str, **_: object) -> ssh.CommandResult:
        sent.append((host.name, stdin))
        return ssh.CommandResult(host.name, 255 * (host.name == "mon2"), "", "banner\nno route to host\n")

    monkeypatch.setattr(ssh, "run", fake_run)
    return sent


def test_only_known_monitoring_nodes_get_the_runs(workspace: Workspace, nodes: list[tuple[str, str]]) -> None:
    assert store_on_nodes(workspace) == {"mon2": "no route to host"}
    assert sorted(name for name, _ in nodes) == ["mon1", "mon2"]
    workspace.paths.known_hosts.unlink()
    nodes.clear()
    assert store_on_nodes(workspace) == {}
    assert nodes == []


def test_a_run_is_recorded_on_nodes_and_survives_their_errors(
    workspace: Workspace, nodes: list[tuple[str, str]], caller: FakeCaller
) -> None:
    def fail() -> None:
        with run.record_run(workspace, "verify", ["verify"], arguments={}):
            raise ClusterError("no", code=Exit.VERIFY_FAILED)

    with run.record_run(workspace, "up", [run.CONTACT_STAGE], arguments={}) as current:
        current.code = Exit.UNREACHABLE
    assert "node unreachable" in dict(nodes)["mon1"]
    assert "mon2: this run was not recorded: no route to host" in caller.text
    with pytest.raises(ClusterError, match="no"):
        fail()
    assert "verify failed" in dict(nodes)["mon1"]


def test_an_interrupted_run_does_not_wait_for_nodes(workspace: Workspace, nodes: list[tuple[str, str]]) -> None:
    def interrupt() -> None:
        with run.record_run(workspace, "up", [run.CONTACT_STAGE], arguments={}):
            raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        interrupt()
    assert nodes == []


def test_local_errors_are_reported_in_one_line(
    workspace: Workspace, monkeypatch: pytest.MonkeyPatch, caller: FakeCaller
) -> None:
    def broken(*_: object, **__: object) -> ssh.CommandResult:
        raise OSError("no ssh here")

    monkeypatch.setattr(ssh, "run", broken)
    with run.record_run(workspace, "up", [run.CONTACT_STAGE], arguments={}):
        pass
    assert "monitoring: this run was not recorded: OSError: no ssh here" in caller.text
