"""The report and the status show the verdicts of drills."""

import json
from dataclasses import replace
from pathlib import Path

from cluster_cli.operations.drills.last import RESULTS_FILE, last_drills
from cluster_cli.operations.drills.measures import ClientMeasurement
from cluster_cli.operations.drills.report import to_html
from cluster_cli.operations.drills.result import DrillResult
from cluster_cli.runs.history import rundir

CLIENT = ClientMeasurement("shop <b>", requests=400, failed=8, outage=1.25, outages=((0.25, 1.5),), lost=0)
GOOD = DrillResult(
    drill="web/shop/node-killed",
    what="web1 loses power",
    began="2026-05-04T10:22:00.000+00:00",
    nodes=["web1"],
    moments={"detected": 0.5, "taken_over": None, "served_again": 1.5, "ended": 15.0, "healthy": 20.0},
    clients=[CLIENT],
    changes=[(0.5, "lb1", "stops using shop/web1")],
)
BAD = DrillResult("web/shop/node-frozen", "web1 hangs", "2026-05-04T10:25:00.000+00:00", reasons=["2 writes lost"])
REMOTE_RUN = {
    "verb": "drill",
    "run": "x",
    "about": "3 drills",
    "result": "ok",
    "started": "2026-05-05T00:00:00+00:00",
}


def document(*drills: DrillResult) -> dict[str, object]:
    slo = {"outage": "15s", "failed_requests": 10.0, "lost_writes": 0}
    return {"cluster": "shop", "run": "r", "seed": 1, "slo": slo, "drills": [drill.document() for drill in drills]}


def test_the_page_shows_the_timeline_and_the_reasons() -> None:
    page = to_html(document(GOOD, BAD))
    assert "1 drill failed; 1 drill passed." in page
    assert "2 writes lost" in page
    assert "<b>1.5 s</b> served again" in page
    assert "shop &lt;b&gt;" in page
    assert '<span style="left:100.0%">20 s</span>' in page
    assert 'class="gap" style="left:1.25%;right:92.5%"' in page


def test_a_client_that_only_waited_has_no_red_mark_unless_it_failed_the_drill() -> None:
    waited = replace(GOOD, clients=[replace(CLIENT, failed=0)])
    assert 'class="gap" style' not in to_html(document(waited))
    assert 'class="gap" style' in to_html(document(replace(waited, reasons=[f"{CLIENT.name}: too slow"])))


def test_each_reason_has_a_next_step() -> None:
    page = to_html(document(replace(GOOD, reasons=["too slow", "db1 is silent; next: use --node"]), BAD))
    assert "then repeat cluster drill web/shop/node-killed" in page
    assert '<p>db1 is silent</p><p class="next">next: use --node</p>' in page
    assert "may not be healthy again; run cluster status" in page


def test_a_page_without_measured_drills_reports_no_success() -> None:
    impossible = replace(GOOD, impossible="no netem")
    page = to_html(document(replace(GOOD, measured=False), impossible))
    assert "1 drill could not be measured; 1 drill could not be run." in page
    assert 'class="ok"' not in page


def test_the_last_drills_include_those_run_from_other_control_machines(tmp_path: Path) -> None:
    run = rundir.create(tmp_path, "drill")
    (run.path / RESULTS_FILE).write_text(json.dumps(document(GOOD, BAD)))
    rundir.create(tmp_path, "drill")  # this run ended before its first result
    runs = [REMOTE_RUN, {**REMOTE_RUN, "verb": "up"}, {**REMOTE_RUN, "run": run.name}]
    assert [(row["drill"], row["verdict"]) for row in last_drills(tmp_path, runs)] == [
        ("3 drills", "passed"),
        ("web/shop/node-frozen", "failed"),
        ("web/shop/node-killed", "passed"),
    ]
