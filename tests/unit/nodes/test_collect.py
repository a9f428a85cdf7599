"""Several commands and Python programs run on a node over a single connection."""

import subprocess
from pathlib import Path
from types import SimpleNamespace

import pytest

from cluster_cli.base.outcome import Outcome
from cluster_cli.nodes import collect, ssh
from cluster_cli.nodes.collect import Program


@pytest.fixture
def node(monkeypatch: pytest.MonkeyPatch) -> SimpleNamespace:
    """Return a node whose commands run on this machine."""

    def run(host: SimpleNamespace, command: str, *, stdin: str, **_: object) -> ssh.CommandResult:
        argv = ["sh", "-c", command.replace("python3", "/usr/bin/python3", 1)]  # the system's, as on a node
        process = subprocess.run(argv, input=stdin, capture_output=True, text=True, check=False)
        return ssh.CommandResult(host.name, process.returncode, process.stdout, process.stderr)

    monkeypatch.setattr(ssh, "run", run)
    return SimpleNamespace(name="web1", vars={})


def test_each_command_and_program_returns_its_own_outcome(node: SimpleNamespace) -> None:
    commands: dict[str, collect.Command] = {
        "command": "echo found; echo lost >&2; exit 3",
        "program": Program("import json, sys\nprint(json.dumps(sys.argv[1:]))", ("a b", "'")),
        "refusing": Program("import sys\nsys.exit('no')"),
        "broken": Program("import no_such_module\n"),
    }
    outcomes = collect.collect(node, commands)  # type: ignore[arg-type]
    assert outcomes["command"] == Outcome(3, "found\n", "lost\n")
    assert outcomes["program"] == Outcome(0, '["a b", "\'"]\n', "")
    assert outcomes["refusing"] == Outcome(1, "", "no")
    assert outcomes["broken"] == Outcome(1, "", "ModuleNotFoundError: No module named 'no_such_module'\n")


def test_identical_commands_run_once(node: SimpleNamespace, tmp_path: Path) -> None:
    command = f"echo run >> {tmp_path}/runs; cat {tmp_path}/runs"
    outcomes = collect.collect(node, {"one": command, "other": command})  # type: ignore[arg-type]
    assert outcomes == dict.fromkeys(("one", "other"), Outcome(0, "run\n", ""))


def test_commands_and_programs_time_out(node: SimpleNamespace, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(collect, "COMMAND_SECONDS", 1)
    slow_commands = {"command": "sleep 9", "program": Program("import time\ntime.sleep(9)")}
    outcomes = collect.collect(node, slow_commands)  # type: ignore[arg-type]
    assert outcomes == dict.fromkeys(slow_commands, Outcome(124, "", "no answer within 1 s"))


def test_a_slow_command_does_not_block_others(node: SimpleNamespace, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(collect, "COMMAND_SECONDS", 1)
    queued = {str(number): f"echo {number}" for number in range(50)}
    outcomes = collect.collect(node, {"late": "sleep 9", "wrong": "echo 'open", **queued})  # type: ignore[arg-type]
    assert outcomes["late"].rc == 124
    assert outcomes["wrong"].rc == 2
    assert {name: outcomes[name] for name in queued} == {name: Outcome(0, f"{name}\n", "") for name in queued}


def test_each_program_imports_its_own_part_of_the_package(node: SimpleNamespace, tmp_path: Path) -> None:
    for part in ("redis", "etcd"):
        (tmp_path / part / "cluster_node").mkdir(parents=True)
        (tmp_path / part / "cluster_node/__init__.py").touch()
        (tmp_path / part / f"cluster_node/{part}.py").write_text(f"NAME = {part!r}")
    source = "import sys\nsys.path.insert(0, sys.argv[1])\nfrom cluster_node.{0} import NAME\nprint(NAME)"
    parts = {part: Program(source.format(part), (str(tmp_path / part),)) for part in ("redis", "etcd")}
    outcomes = collect.collect(node, parts)  # type: ignore[arg-type]
    assert outcomes == {part: Outcome(0, f"{part}\n", "") for part in parts}
    assert not list(tmp_path.rglob("__pycache__"))
