"""Render the report as a single HTML file that works offline, in light and dark mode, on paper and on phones."""

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from datetime import datetime
from functools import cache
from pathlib import Path
from typing import Any

import jinja2
from jinja2 import Environment, PackageLoader, StrictUndefined

from cluster_cli.base.counts import count
from cluster_cli.base.events import TestEnded
from cluster_cli.base.paths import cache_dir
from cluster_cli.runs.code_cache import CodeCache
from cluster_cli.runs.history.timing import duration_text
from cluster_cli.runs.report.causes import Finding, describe_consequences, group_by_cause
from cluster_cli.runs.report.checks import WHOLE_CLUSTER

TONES = {"done": "ok", "changes pending": "warn", "interrupted": "warn", "not finished": "warn"}
_LINE_KINDS = {"+": "add", "-": "del", "@": "at"}


def to_html(report: Mapping[str, Any]) -> str:
    """Return the HTML page for a report from `build`, or from its JSON."""
    template = template_environment().get_template("report.html.j2")
    return template.render(
        report=report,
        tone=TONES.get(report["verdict"], "bad"),
        headline=_headline(report),
        rows=_matrix_rows(report),
        longest=max((stage["seconds"] for stage in report["stages"]), default=0) or 1,
        problems=_problems(report),
    )


@cache
def template_environment() -> Environment:
    """Return the Jinja environment for report templates."""
    environment = Environment(
        loader=PackageLoader("cluster_cli", "templates"),
        autoescape=True,
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
    )
    with suppress(OSError):  # the home directory may be read-only
        _cache_compiled_templates(environment, CodeCache(str(cache_dir() / "code")))
    environment.filters |= {
        "spell": duration_text,
        "diff_lines": _diff_lines,
        "moment": _format_time,
        "sentence": _readable_test_name,
    }
    return environment


def _cache_compiled_templates(environment: Environment, code_cache: CodeCache) -> None:
    """Keep compiled templates for later runs, because compiling the report takes longer than rendering it."""
    original = environment.compile
    compiler = jinja2.__version__, Path(__file__).read_bytes()  # this file has the environment's settings

    def cached(*arguments: Any) -> Any:
        return code_cache.get((compiler, arguments), lambda: original(*arguments))

    environment.compile = cached  # type: ignore[assignment, method-assign]


def _headline(report: Mapping[str, Any]) -> str:
    """Return the result of the run as a sentence."""
    checks, failed = report["verify"], len(report["failures"])
    if report["verdict"] == "done":
        if report["verb"] == "verify":
            return f"All {checks['passed']} checks passed." if checks["passed"] else "There was nothing to check."
        checked = f", and all {checks['passed']} checks passed" if checks["passed"] else ""
        changed = f"{count(report['changed'], 'change')} made" if report["changed"] else "Nothing had to change"
        return f"{changed}{checked}."
    if report["verdict"] == "changes pending":
        return f"{count(report['changed'], 'change')} would be made."
    parts = [
        count(failed, "task") + " failed" if failed else "",
        count(checks["failed"], "check") + " failed" if checks["failed"] else "",
    ]
    return (", ".join(filter(None, parts)) or f"{report['verb']} ended: {report['verdict']}") + "."


def _matrix_rows(report: Mapping[str, Any]) -> list[tuple[str, str, dict[str, Any]]]:
    """Return the table of check results as rows (node, address, cells by role), with the whole cluster first."""
    matrix = report["verify"]["matrix"]
    addresses = {node["name"]: node["address"] for node in report["nodes"]}
    ordered = [name for name in (WHOLE_CLUSTER, *addresses) if name in matrix]
    names = [*ordered, *(name for name in matrix if name not in ordered)]
    return [(name, addresses.get(name, ""), matrix[name]) for name in names]


def _problems(report: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Return the failed tasks, followed by the failed checks grouped by cause.

    A task that failed in the same way on several nodes is listed only once.
    """
    nodes: dict[tuple[str, str, str], list[str]] = {}
    for failure in report["failures"]:
        labels = dict.fromkeys((failure["stage"], failure["role"], failure["status"]))
        problem = " · ".join(filter(None, labels)), failure["task"], failure["message"]
        nodes.setdefault(problem, []).append(failure["node"])
    next_step = {"advice": "next: fix it, then repeat", "command": f"cluster {report['verb']}"}
    tasks = [
        {"nodes": names, "where": where, "what": task, "message": message, **next_step}
        for (where, task, message), names in nodes.items()
    ]
    return [*tasks, *map(_failed_check, group_by_cause(list(_checks(report))))]


def _failed_check(finding: Finding) -> dict[str, Any]:
    check = finding.check
    return {
        "nodes": finding.nodes or ("whole cluster",),
        "where": f"verify · {check.role}",
        "what": check.test,
        "message": "\n".join(filter(None, (check.message, describe_consequences(finding)))),
        "advice": "next: run cluster up, then check again with",
        "command": f"cluster verify --role {check.role}",
    }


def _checks(report: Mapping[str, Any]) -> Iterator[TestEnded]:
    for node, _, cells in _matrix_rows(report):
        for role, cell in cells.items():
            for test in cell["tests"]:
                fields = test["outcome"], test["seconds"], test["message"]
                yield TestEnded(
                    role, "" if node == WHOLE_CLUSTER else node, _readable_test_name(test["test"]), *fields
                )


def _diff_lines(diff: str) -> list[tuple[str, str]]:
    """Return each line of a diff with its kind: add, del, at or same."""
    return [(_LINE_KINDS.get(line[:1], "same"), line) for line in diff.splitlines()]


def _format_time(iso: str) -> str:
    """Return an ISO 8601 time in the form `2026-05-04 10:22 UTC`. Return any other text unchanged."""
    try:
        return datetime.fromisoformat(iso).strftime("%Y-%m-%d %H:%M UTC")
    except ValueError:
        return iso


def _readable_test_name(test: str) -> str:
    """Return the name of a test as words: `answers on port 80` for `test_answers_on_port_80[lb1]`."""
    return re.sub(r"^test_", "", test.split("[", 1)[0]).replace("_", " ")
