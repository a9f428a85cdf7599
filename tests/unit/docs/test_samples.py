"""Sample output in the documentation matches the program's output."""

import io
import json
import re
from pathlib import Path
from types import SimpleNamespace
from typing import Any, cast

import pytest
from rich.console import Console, RenderableType

from cluster_cli.base.events import TaskEnded
from cluster_cli.commands.main import main
from cluster_cli.commands.show import bench, compute_bench
from cluster_cli.commands.show.adopted import show_adopted
from cluster_cli.commands.show.drill import drill_results
from cluster_cli.commands.show.forecast import forecast_text
from cluster_cli.contract.connection import Access
from cluster_cli.operations.adopt.adopt import AdoptResult
from cluster_cli.operations.adopt.defaults import changed_defaults
from cluster_cli.operations.adopt.source import ReviewNote, SourceLine
from cluster_cli.operations.bench.load import Load
from cluster_cli.operations.bench.result import DRAIN, NORMAL, RELOAD, Measurement
from cluster_cli.operations.bench.servers import Share
from cluster_cli.operations.existing.services import replaced
from cluster_cli.render.hosts import render
from cluster_cli.render.load import parse
from cluster_cli.runs.outcome import json_summary, task_error
from cluster_cli.topology import templates
from tests.paths import ROOT

DOCS = ROOT / "docs"


def samples(page: str, language: str) -> list[str]:
    """Return the fenced blocks of a page in a language."""
    text = (DOCS / page).read_text(encoding="utf-8")
    return re.findall(rf"^```{language}\n(.*?)^```", text, re.MULTILINE | re.DOTALL)


def run_command(capsys: pytest.CaptureFixture[str], *args: str) -> tuple[str, str]:
    """Return what a command prints to standard output and to standard error."""
    with pytest.raises(SystemExit):
        main([*args])
    return capsys.readouterr()


def terminal_text(output: RenderableType) -> str:
    """Return the output as it appears on an 80-column terminal."""
    screen = io.StringIO()
    Console(file=screen, width=80).print(output)
    return screen.getvalue()


def test_the_sample_of_a_failed_task_is_current() -> None:
    (documented,) = samples("reference/errors.md", "text")
    (journal,) = re.findall(r"the journal is (\S+)", documented)
    (reason,) = re.findall(r"why:   (.*)", documented)
    task = TaskEnded("web", "web", "Run nginx with this configuration", "web1", "failed", 0.5, reason)
    run = SimpleNamespace(journal=journal, verb="up")
    assert documented == f"error: {task_error(task, cast('Any', run), Path('shop'))}\n"


def test_the_sample_of_an_error_as_json_is_current(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(tmp_path)
    out, _ = run_command(capsys, "status", "nowhere", "-o", "json")
    assert samples("reference/errors.md", "json") == [out]


def test_the_sample_of_a_run_summary_is_current() -> None:
    (documented,) = (json.loads(sample) for sample in samples("reference/up-json.md", "json"))
    passed = SimpleNamespace(count=lambda outcome: documented["verify"][outcome])
    empty = SimpleNamespace(changed=0, failures=(), error="", unreachable=())
    outcome = SimpleNamespace(code=0, converged=empty, unreachable=(), verified=passed)
    ended = {"type": "StageEnded", "stage": "verify", "seconds": 0.523, "changed": 0}
    records = [ended, {"type": "RunEnded", "seconds": 0.523}]
    assert json_summary(cast("Any", outcome), records, Path(documented["report"])) == documented


def test_the_sample_of_services_in_use_is_current() -> None:
    topology = parse(
        templates.render_template("web", "office")
        + "databases: {main: {mode: replication, nodes: [web1, web2]}}\n"
    )
    inventory = render(topology, Access("/t", "/s", "/k", "/r", "/l"))
    empty = {"sites": {}, "firewalls": [], "passwords": [], "filtered": False, "accepted": []}
    haproxy = {"protocol": "tcp", "port": 8080, "address": "", "process": "haproxy", "unit": "haproxy"}
    postgresql = haproxy | {"port": 5432, "process": "postgres", "unit": "postgresql@15-main"}
    inspected = {
        "lb1": {
            **empty,
            "sockets": [haproxy],
            "configs": {"haproxy": "/etc/haproxy/haproxy.cfg"},
            "units": {"haproxy": ""},
        },
        "lb2": {**empty, "sockets": [postgresql], "configs": {}, "units": {}},
    }
    rows = replaced(topology, inventory, inspected, {"load_balancer", "firewall"})
    assert samples("how-to/real-machines.md", "text") == ["".join(f"{row}\n" for row in rows)]


def test_the_sample_of_forecast_is_current() -> None:
    growing = {
        "node": "db1",
        "resource": "disk",
        "what": "/",
        "unit": "bytes",
        "used": 412e9,
        "limit": 500e9,
        "per_day": 5e9,
        "state": "runs_out",
        "runs_out": {"expected": "2026-12-15T06:00", "earliest": "2026-12-13T20:00", "latest": "2026-12-17T12:00"},
        "advice": "use a disk of 563 GB for /",
    }
    steady = [{"state": "steady"}] * 31
    document = {"watchers": {}, "resources": [growing, *steady], "within_seconds": 30 * 86400}
    assert samples("how-to/forecast.md", "text") == [terminal_text(forecast_text(document))]


def test_the_sample_of_drill_is_current() -> None:
    web = {"name": "edge/shop at 10.89.177.100", "requests": 270, "failed_percent": 0, "outage": 0, "lost": None}
    database = {"name": "database main", "requests": 1135, "failed_percent": 0.7, "outage": 3.2, "lost": 0}
    drill = {
        "drill": "database/main/node-cut-off",
        "verdict": "passed",
        "nodes": ["db1"],
        "moments": {"detected": 1.34, "taken_over": None, "served_again": 3.23, "ended": 8, "healthy": 13.85},
        "clients": [web, database],
        "reasons": [],
        "impossible": "",
        "alerts": [],
        "unmeasured": {},
    }
    assert samples("how-to/drills.md", "text") == [terminal_text(drill_results({"drills": [drill]}))]


def test_the_sample_of_bench_is_current() -> None:
    loads = {
        NORMAL: Load(4863, 5.025, {"50": 6.8, "95": 50, "99": 101, "100": 165}, {}),
        RELOAD: Load(3648, 5.02, {"50": 10, "95": 51, "99": 83, "100": 137}, {}),
        DRAIN: Load(4101, 5.02, {"50": 7.9, "95": 66, "99": 179, "100": 286}, {}),
    }
    servers = [Share("shop", "db1", 3654, 75.0, 75.0), Share("shop", "db2", 1217, 25.0, 25.0)]
    document = {
        "target": "edge/shop",
        "connections": 8,
        "clients_on": None,
        **Measurement(loads, servers).document(),
    }
    assert samples("how-to/bench.md", "text")[0] == terminal_text(bench.bench_result(document))


def test_the_sample_of_bench_for_compute_nodes_is_current() -> None:
    common = {"cores": 2, "size": 1979, "error": ""}
    nodes = [
        common | {"node": "compute1", "gflops": 8.2, "memory_gb_per_second": 9.0, "slow": False},
        common | {"node": "compute2", "gflops": 5.6, "memory_gb_per_second": 10.2, "slow": True},
    ]
    link = {"nodes": ["compute1", "compute2"], "latency_us": 37.9, "mb_per_second": 1160.3}
    document = {"nodes": nodes, "links": [link | {"error": "", "slow": False}], "skipped": {}}
    assert samples("how-to/bench.md", "text")[1] == terminal_text(compute_bench.bench_result(document))


def test_the_sample_of_adopt_is_current(capsys: pytest.CaptureFixture[str]) -> None:
    (documented,) = samples("how-to/adopt.md", "text")
    reason = documented.splitlines()[1].strip()
    lines = (SourceLine(node, "/etc/keepalived/keepalived.conf", 12) for node in ("edge1", "edge2"))
    skipped = tuple(ReviewNote(line, "authentication", reason) for line in lines)
    defaults = dict(changed_defaults({"load_balancers": {"edge": {"frontends": {}}}}))
    show_adopted(AdoptResult("", skipped, (), defaults), Path("office/topology.yml"))
    assert capsys.readouterr().out == documented
    assert reason in (ROOT / "cluster_cli/operations/adopt/keepalived.py").read_text(encoding="utf-8")
