"""Tests of `make bench`: what it keeps after a failure, and what it writes."""

import re
import sys

import pytest

from tests.bench import page, run
from tests.bench.figures import table
from tests.bench.measurements import MEASUREMENTS
from tests.conformance.examples import examples
from tests.conformance.outages import too_slow
from tests.conformance.subject import node_losses
from tests.figures import report_outage


def test_a_missed_aim_is_reported():
    lines = [f'{{"name": "outage", "value": {value}, "unit": "s", "aim": 2}}' for value in (1, 1.5, 3)]
    assert list(table(lines)) == ["outage: 1.5 s (median of 3, at most 3); aim 2, MISSED"]


def test_a_figure_is_the_rounded_median_of_the_matching_names():
    values = {"gap 1": 1.04, "gap 2": 3.46, "gap 3": 90, "other": 0.347, "large": 13018.2}
    results = {"x": [f'{{"name": "{name}", "value": {value}, "unit": "s"}}' for name, value in values.items()]}
    assert [page.figure(results, "x", name) for name in ("gap *", "other", "large")] == [
        "3.5 s",
        "0.35 s",
        "13,018 s",
    ]
    with pytest.raises(LookupError, match="no figure `outage`"):
        page.figure(results, "x", "outage")


def test_the_readme_repeats_rows_of_the_page():
    readme, figures = page.README.read_text(), page.PAGE.read_text()
    rows = page.ROW.findall(readme.partition("## Figures")[2].partition("##")[0])[1:]
    assert rows
    assert set(rows) <= set(page.ROW.findall(figures))
    changed = figures.replace(f"| {rows[0][0]} | {rows[0][1]} |", f"| {rows[0][0]} | 999 s |")
    assert page.with_rows_of(changed, readme) == readme.replace(" | ".join(rows[0]), f"{rows[0][0]} | 999 s")


def test_the_page_is_its_template_with_figures():
    text = page.TEMPLATE.read_text()
    assert set(re.findall(r'figure\("(\w+)"', text)) == set(MEASUREMENTS)
    fixed = [line for line in text.splitlines() if "{" not in line]
    assert set(fixed) <= set(page.PAGE.read_text().splitlines()), "change the template and the page alike"


def test_after_a_failure_only_the_failed_measurement_is_repeated(tmp_path, monkeypatch):
    def reporting(value, code=0):
        return (sys.executable, "-c", f"from tests.figures import report; report('x', {value}, 's'); exit({code})")

    written = []
    monkeypatch.setattr(run, "FOLDER", tmp_path)
    monkeypatch.setattr(run, "is_idle", lambda: True)
    monkeypatch.setattr(page, "write", written.append)
    monkeypatch.setattr(run, "MEASUREMENTS", {"bad": reporting(1, code=1), "good": reporting(2)})
    with pytest.raises(SystemExit, match="these failed: bad"):
        run.main()
    assert not written
    monkeypatch.setattr(run, "MEASUREMENTS", {"bad": reporting(3), "good": reporting(4)})
    run.main()
    run.main()  # begins a new run
    figures = [[page.figure(results, name, "x") for name in results] for results in written]
    assert figures == [["3.0 s", "2.0 s"], ["3.0 s", "4.0 s"]]


def test_nothing_is_measured_while_other_programs_run(tmp_path, monkeypatch):
    monkeypatch.setattr(run, "FOLDER", tmp_path)
    monkeypatch.setattr(run, "is_idle", lambda: False)
    with pytest.raises(SystemExit, match="other programs use the processors"):
        run.main()
    assert not list(tmp_path.iterdir())


def test_a_missed_aim_fails_the_run_after_the_page_is_written(tmp_path, monkeypatch):
    written = []
    script = "from tests.figures import report; report('gap', 3, 's', aim=2); report('other', 1, 's', aim=2)"
    monkeypatch.setattr(run, "FOLDER", tmp_path)
    monkeypatch.setattr(run, "is_idle", lambda: True)
    monkeypatch.setattr(page, "write", written.append)
    monkeypatch.setattr(run, "MEASUREMENTS", {"slow": (sys.executable, "-c", script)})
    with pytest.raises(SystemExit, match=r"^gap: 3 s; aim 2, MISSED$"):
        run.main()
    assert written


def test_an_outage_far_above_its_aim_fails():
    report_outage("gap", 19, aim=4)
    with pytest.raises(AssertionError, match="the limit is 20 s"):
        report_outage("gap", 21, aim=4)


def test_only_the_own_clients_of_a_target_have_its_limit():
    drill, *_ = node_losses(examples()["caches"].topology)
    clients = [{"name": "cache sessions", "outage": 31}, {"name": "database main", "outage": 99}]
    assert list(too_slow(drill.target, {"clients": clients})) == ["cache sessions waited 31 s; the limit is 30 s"]
