"""Sample output in the tutorial matches the program's output, as far as this can be tested without a lab."""

import io
import re
from collections.abc import Iterator
from pathlib import Path
from types import SimpleNamespace
from typing import Any, cast

import pytest
from rich.console import Console

from cluster_cli.base.events import Event, RunEnded, RunStarted, StageEnded, StageStarted, TestEnded
from cluster_cli.commands.main import main
from cluster_cli.commands.show.console import show
from cluster_cli.commands.show.plan import show_plan
from cluster_cli.commands.show.progress import Board
from cluster_cli.commands.show.progress.live import Live
from cluster_cli.commands.show.run import show_errors
from cluster_cli.commands.show.status import status_screen
from cluster_cli.commands.show.verify import checks_table
from cluster_cli.contract.connection import Access
from cluster_cli.operations.existing.inspection import STAGE as EXISTING
from cluster_cli.operations.existing.inspection import TITLE
from cluster_cli.operations.plan import Change
from cluster_cli.operations.up import TITLES, planned_stage_names
from cluster_cli.render.hosts import render
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.load import parse
from cluster_cli.render.stages import STAGES, stages_for
from cluster_cli.runs.outcome import check_error, endpoint_lines
from cluster_cli.runs.report.causes import group_by_cause
from cluster_cli.topology import templates
from cluster_cli.topology.model import Topology
from tests.paths import ROOT

CHECKS = ROOT / "tests/testinfra"
PAGE = (ROOT / "docs" / "tutorial.md").read_text(encoding="utf-8")
SAMPLES = re.findall(r"^```text\n(.*?)^```", PAGE, re.MULTILINE | re.DOTALL)
TIME = r"(?:(\d+) min )?([\d.]+) s"
STAGE = re.compile(rf"✓ (\w+) +{TIME}  (?:(\d+) changed  )?(?:(\d+) passed  )?(.+)")
END = re.compile(rf"up of tutorial: done in {TIME}, ")


def topology_text(*, fix_references: bool) -> str:
    """Return the tutorial's topology after the reader has deleted the nodes web3, ops1 and ops2.

    Args:
        fix_references: Whether the references to these nodes are removed, too.
    """
    text = templates.render_template("lab", "tutorial")
    for node in ("web3", "ops1", "ops2"):
        text = text.replace(f"  {node}: {{}}\n", "")
    if fix_references:
        text = text.replace("servers: [ops1, ops2]", "servers: [lb1, lb2]").replace(
            "web1, web2, web3", "web1, web2"
        )
    return text


@pytest.fixture(autouse=True)
def any_width(monkeypatch: pytest.MonkeyPatch) -> None:
    """Unset COLUMNS, because a test runner might have set it to limit the line width."""
    monkeypatch.delenv("COLUMNS", raising=False)


@pytest.fixture(scope="module")
def topology() -> Topology:
    return parse(topology_text(fix_references=True))


@pytest.fixture(scope="module")
def inventory(topology: Topology) -> Inventory:
    return render(topology, Access("/t", "/s", "/k", "/r", "/l"))


def sample(text: str) -> str:
    """Return the first sample that contains `text`."""
    return next(block for block in SAMPLES if text in block)


def seconds(minutes: str | None, rest: str) -> float:
    """Convert a displayed duration to seconds."""
    return 60 * int(minutes or 0) + float(rest)


@pytest.mark.parametrize(("mended", "text"), [(False, "there is no node"), (True, "is valid")])
def test_validate(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], mended: bool, text: str
) -> None:
    """After the tutorial's edits, `cluster validate` prints the documented messages and line numbers."""
    (folder := tmp_path / "tutorial").mkdir()
    (folder / "topology.yml").write_text(topology_text(fix_references=mended))
    monkeypatch.chdir(tmp_path)
    with pytest.raises(SystemExit):
        main(["validate", "tutorial"])
    documented = "".join(capsys.readouterr()).replace(str(tmp_path), "/home/you")
    assert documented == sample(text)


def test_stages_of_up(inventory: Inventory) -> None:
    """The sample of `cluster up` has the stages, titles and wording of a real run. Its numbers are not checked."""
    documented = sample("✓ contact")
    names = planned_stage_names(stages_for(set(inventory.groups())), lab=True, verifying=True)
    assert re.findall(r"^✓ (\w+)", documented, re.MULTILINE) == names
    assert final_screen(events(documented, names)).splitlines()[1:] == documented.splitlines()


def events(documented: str, names: list[str]) -> Iterator[Event]:
    """Yield the events of a run whose final screen is the sample `documented`."""
    titles = (
        TITLES | {"lab": "Create the lab's nodes", EXISTING: TITLE} | {stage.name: stage.title for stage in STAGES}
    )
    yield RunStarted("r1", "tutorial", "up", tuple(names), ())
    for name, minutes, rest, changed, passed, _ in STAGE.findall(documented):
        yield StageStarted(name, titles[name])
        yield from [TestEnded("web", "web1", "test", "passed", 0.1)] * int(passed or 0)
        yield StageEnded(name, seconds(minutes, rest), int(changed or 0), 0, 0)
    (total,) = END.findall(documented)
    yield RunEnded(0, seconds(*total))


def final_screen(run: Iterator[Event]) -> str:
    """Return the screen of a terminal at the end of a run."""
    console = Console(file=io.StringIO(), width=100, height=50)
    live = Live(Board(), io.StringIO(), console=console)
    for event in run:
        live(event)
    console.print(live.render())
    return cast("io.StringIO", console.file).getvalue()


def test_addresses_after_up(topology: Topology, inventory: Inventory) -> None:
    """The client addresses that the sample shows after `cluster up` match the topology."""
    lines = endpoint_lines(cast("Any", SimpleNamespace(topology=topology, inventory=inventory)))
    assert sample("report: ").startswith("\n".join([*lines, "report: "]))


def status(
    topology: Topology, inventory: Inventory, timestamp: str, unreachable: str = "", reason: str = ""
) -> list[str]:
    """Return the output of `cluster status`, in which the node `unreachable` fails with the error `reason`."""
    hosts = inventory.hosts
    holder = next(name for name in ("lb1", "lb2") if name != unreachable)
    servers = {name: {"up": True} for name in ("web1", "web2")}
    document: dict[str, Any] = {
        "cluster": topology.name,
        "at": f"2026-12-21T{timestamp}+00:00",
        "problems": [f"{unreachable} does not answer ({reason})"] if unreachable else [],
        "next": ["cluster up -C tutorial"] if unreachable else [],
        "healthy": not unreachable,
        "nodes": {
            host.name: {
                "address": host.address,
                "reachable": host.name != unreachable,
                "units": dict.fromkeys(host.units, "active"),
                "disk_percent": 29,
            }
            for host in hosts
        },
        "time": {
            host.name: {"stratum": 3, "synchronised": True, "offset_seconds": offset}
            for host, offset in zip(hosts, (1e-6, -1e-6, 1e-5, 1e-5), strict=True)
        },
        "virtual_ips": {"10.89.73.100": {"prefer": "lb1", "holders": [holder]}},
        "load_balancers": {"edge": {"backends": {"shop": {"one_at_a_time": False, "servers": servers}}}},
        "databases": {},
        "backups": {},
        "logs": {},
        "alerts": [],
    }
    console = Console(file=io.StringIO(), width=100)
    console.print(status_screen(document))
    return [line.rstrip() for line in cast("io.StringIO", console.file).getvalue().rstrip().splitlines()]


def test_status(topology: Topology, inventory: Inventory) -> None:
    """In the sample of `cluster status`, the nodes, addresses and service counts match the topology."""
    assert status(topology, inventory, "04:58:35") == sample("is healthy").splitlines()


def test_the_sample_of_status_with_an_unreachable_node_is_current(
    topology: Topology, inventory: Inventory
) -> None:
    """The sample is an excerpt: its lines appear in the full output, in the same order."""
    documented = sample("is not healthy")
    (reason,) = re.findall(r"lb1 does not answer \((.*)\)", documented)
    lines = iter(status(topology, inventory, "04:59:06", "lb1", reason))
    assert [line for line in documented.splitlines() if line != "..." and line not in lines] == []


def test_init(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    monkeypatch.chdir(tmp_path)
    with pytest.raises(SystemExit):
        main(["init", "tutorial", "--template", "lab"])
    assert "".join(capsys.readouterr()) == sample("written: ")


def test_verify(capsys: pytest.CaptureFixture[str]) -> None:
    """The sample's check names and summary match the real checks of the role `web`."""
    documented = sample("node  checks")
    tests = re.findall(r"^def test_(\w+)", (CHECKS / "web/test_web.py").read_text(), re.MULTILINE)
    names = [name.replace("_", " ") for name in tests]
    reason = re.findall(r"(?:why:  |        ) (.*nginx.*)", documented)
    broken = [TestEnded("web", "web2", name, "failed", 0.1, "\n".join(reason)) for name in names]
    results = [*(TestEnded("web", "web1", name, "passed", 0.1) for name in names), *broken]
    show(checks_table(results))
    show_errors([check_error(finding, Path("tutorial")) for finding in group_by_cause(results)])
    assert "".join(capsys.readouterr()) == documented


def test_plan(capsys: pytest.CaptureFixture[str]) -> None:
    """The sample of `cluster plan` has the real format, and names real tasks. Its diff is not checked."""
    documented = sample("2 changes on 1 node")
    diff = re.findall(r"^ {6}(.*)", documented, re.MULTILINE)
    write, run = "Write the configuration and the default pages", "Run nginx with this configuration"
    changes = [
        Change("web2", "web", write, "\n".join(diff)),
        Change("web2", "web", run, action="start nginx"),
    ]
    show_plan(changes, Path("tutorial"), diff=True)
    assert "".join(capsys.readouterr()) == documented
    assert {write, run} <= tasks_of("web")


def tasks_of(role: str) -> set[str]:
    """Return the names of the tasks of a role."""
    texts = (path.read_text() for path in (ROOT / "roles" / role / "tasks").rglob("*.yml"))
    return {name for text in texts for name in re.findall(r"^ *- name: (.+)$", text, re.MULTILINE)}


def test_all_samples_agree_on_the_number_of_checks() -> None:
    """In the tutorial, all runs on the whole cluster report the same number of checks."""
    (first,) = re.findall(r"verify .* (\d+) passed", sample("✓ contact"))
    assert set(re.findall(r"(?:done in .*, |`)0 changed, (\d+) checks", PAGE)) == {first}


def test_confirmation_prompt_of_down(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The last sample is the confirmation prompt of `cluster down`."""
    questions = []
    monkeypatch.setattr("cluster_cli.commands.show.questions.input_available", lambda: False)
    monkeypatch.setattr("cluster_cli.commands.show.questions.ask", questions.append)
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    (tmp_path / "topology.yml").write_text(topology_text(fix_references=True))
    with pytest.raises(SystemExit):
        main(["down", str(tmp_path)])
    assert [f"{question}:\n" for question in questions] == [SAMPLES[-1]]
