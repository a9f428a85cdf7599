"""The terminal and the HTML page show the same result. The terminal output fits into 80 columns."""

from typing import Any

from rich.console import Console

from cluster_cli.commands.show.bench import bench_result
from cluster_cli.operations.bench.load import Load
from cluster_cli.operations.bench.report import to_html
from cluster_cli.operations.bench.result import DRAIN, NORMAL, RELOAD, Measurement, StickyResult
from cluster_cli.operations.bench.servers import Share

LATENCY = {"50": 0.4, "75": 0.5, "90": 0.9, "95": 1.2, "99": 12.6, "99.9": 80.0, "100": 1234.5}
GOOD = Load(1_234_567, 10.0, LATENCY, {})
BAD = Load(1_000_000, 10.0, {**LATENCY, "100": 0.0}, {"no <answer>": 7})


def document(**changes: Any) -> dict[str, Any]:
    """Return a result as the command stores it."""
    measured = Measurement(
        {NORMAL: GOOD, RELOAD: BAD, DRAIN: GOOD},
        [Share("shop", "web1", 75, 75.0, 75.0), Share("shop", "web2", 25, 25.0, None)],
        StickyResult("cookie", 4, 100, 3),
        notes=["nothing else"],
    )
    facts = {"cluster": "shop", "run": "r", "began": "2026-05-04T10:22:00+00:00", "target": "database/main"}
    settings = {"address": "a", "clients_on": None, "connections": 8, "objective": 10.0, "passed": True}
    return {**facts, **settings, **measured.document(), **changes}


def test_the_table_fits_into_a_terminal() -> None:
    console = Console(width=80, highlight=False)
    with console.capture() as capture:
        console.print(bench_result(document()))
    lines = [line.rstrip() for line in capture.get().splitlines()]
    assert lines[2] == "normal                1234567  123457       0  0.4 ms  1.2 ms  13 ms  1234 ms"
    assert "  during a reload: 7 failed: no <answer>" in lines
    assert "4 clients with a cookie: 3 of 100 requests went to another server" in lines


def test_the_chart_has_a_line_for_each_phase() -> None:
    page = to_html(document())
    assert page.count("<polyline") == 3
    assert "123,457 transactions per second" in page
    assert "no &lt;answer&gt;" in page
    assert page.count('title="by weight') == 1


def test_a_page_without_a_load_balancer_has_no_servers() -> None:
    page = to_html(document(parts=document()["parts"][:1], servers=[], sticky=None, notes=[], passed=False))
    assert "<h2>Servers</h2>" not in page
    assert 'class="bad"' in page
