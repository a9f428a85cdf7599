"""Build the report of a run from its journal, as a dictionary for JSON (docs/reference/report.md)."""

from collections.abc import Mapping, Sequence
from dataclasses import asdict
from importlib.metadata import PackageNotFoundError, version
from typing import Any

from cluster_cli import __version__
from cluster_cli.base.errors import EXIT_CODE_TEXTS
from cluster_cli.contract.picture import Health
from cluster_cli.render.drawing import PHONE_WIDTH, Picture, svg
from cluster_cli.render.picture import Endpoint
from cluster_cli.runs.history.journal import Record, truncate_text
from cluster_cli.runs.history.timing import timing_rows
from cluster_cli.runs.report.checks import verification_results

SCHEMA_VERSION = 1
MAX_EXCERPT_LENGTH = 2000  # the maximum length of a diff or message; the journal has a higher limit


def build(
    records: Sequence[Record],
    picture: Picture,
    endpoints: Sequence[Endpoint] = (),
    topology_sha256: str = "",
    run_facts: Mapping[str, Any] | None = None,
    tool_versions: Mapping[str, str] | None = None,
) -> dict[str, Any]:
    """Return the report of a run. `records` is the content of the run's journal.

    Args:
        run_facts: The content of the run's run.json.
        tool_versions: The versions to report. The default is the result of `versions()`.
    """
    started = _first_record(records, "RunStarted")
    ended = _first_record(records, "RunEnded")
    changes = _changes(records, [node.name for node in picture.nodes])
    failures = _failures(records)
    checks = verification_results(records)
    health = _health(picture, checks, failures)
    return {
        "schema_version": SCHEMA_VERSION,
        "cluster": started.get("cluster", picture.cluster),
        "run": started.get("run", ""),
        "verb": started.get("verb", ""),
        "started": started.get("started", ""),
        "seconds": _seconds(records, ended),
        "code": ended.get("code"),
        "verdict": _verdict(ended),
        "by": {key: (run_facts or {})[key] for key in ("who", "host", "args") if key in (run_facts or {})},
        "endpoints": [asdict(endpoint) for endpoint in endpoints],
        "nodes": [asdict(node) for node in picture.nodes],
        "changed": sum(len(tasks) for tasks in changes.values()),
        "changes": changes,
        "failures": failures,
        "notes": _notes(records),
        "stages": _stages(records),
        "receipt": [asdict(row) for row in timing_rows(records)],
        "verify": checks,
        "versions": dict(tool_versions or versions()),
        "topology_sha256": topology_sha256,
        "picture": svg(picture, health),
        "narrow_picture": svg(picture, health, PHONE_WIDTH),
    }


def versions() -> dict[str, str]:
    """Return the versions of `cluster` and of Ansible, without loading Ansible."""
    try:
        ansible = version("ansible-core")
    except PackageNotFoundError:
        ansible = "not installed"
    return {"cluster": __version__, "ansible-core": ansible}


def _first_record(records: Sequence[Record], kind: str) -> Record:
    return next((r for r in records if r["type"] == kind), {})


def _seconds(records: Sequence[Record], ended: Record) -> float:
    """Return the wall time of the run in seconds. If the run did not end, return the time of its last record."""
    return float(ended["seconds"] if ended else records[-1]["t"] if records else 0)


def _verdict(ended: Record) -> str:
    """Return the result in words. A run without an end record was killed or is still running."""
    return EXIT_CODE_TEXTS.get(ended["code"], "failed") if ended else "not finished"


def _changes(records: Sequence[Record], nodes: Sequence[str]) -> dict[str, list[dict[str, str]]]:
    """Return, for each node, the tasks that changed it, in order. Nodes are in the order of the topology."""
    changes: dict[str, list[dict[str, str]]] = {node: [] for node in nodes}
    for r in records:
        if r["type"] == "TaskEnded" and r["status"] == "changed":
            changes.setdefault(r["node"], []).append(
                _task(r) | {"diff": truncate_text(r.get("diff", ""), MAX_EXCERPT_LENGTH)}
            )
    return {node: tasks for node, tasks in changes.items() if tasks}


def _failures(records: Sequence[Record]) -> list[dict[str, str]]:
    """Return the failed tasks. Failures that Ansible rescued are left out."""
    failed = (r for r in records if r["type"] == "TaskEnded" and r["status"] in ("failed", "unreachable"))
    return [{"node": r["node"], "status": r["status"], **_task(r)} for r in failed if not r.get("ignored")]


def _notes(records: Sequence[Record]) -> list[dict[str, str]]:
    """Return the notes that the user should read after the run, such as the new location of moved data."""
    notes = (r for r in records if r["type"] == "Step" and r.get("keep"))
    return [{"node": r.get("node", ""), "stage": r["stage"], "text": r["text"]} for r in notes]


def _task(record: Record) -> dict[str, str]:
    keys = ("stage", "role", "task")  # the journal omits empty fields; gathering facts has no role
    return {key: record.get(key, "") for key in keys} | {
        "message": truncate_text(record.get("message", ""), MAX_EXCERPT_LENGTH)
    }


def _stages(records: Sequence[Record]) -> list[dict[str, Any]]:
    """Return the stages with their titles, in the order in which they ended."""
    titles = {r["stage"]: r["title"] for r in records if r["type"] == "StageStarted"}
    keys = ("seconds", "changed", "failed", "unreachable")
    return [
        {"name": r["stage"], "title": titles.get(r["stage"], r["stage"]), **{key: r[key] for key in keys}}
        for r in records
        if r["type"] == "StageEnded"
    ]


def _health(
    picture: Picture, checks: Mapping[str, Any], failures: Sequence[Mapping[str, str]]
) -> dict[str, Health]:
    """Return the health of each node: "bad" if a task or check failed on it, "ok" if its checks passed."""
    health: dict[str, Health] = {}
    for node in picture.nodes:
        cells = checks["matrix"].get(node.name, {}).values()
        if any(cell["failed"] for cell in cells) or any(f["node"] == node.name for f in failures):
            health[node.name] = "bad"
        elif any(cell["passed"] for cell in cells):
            health[node.name] = "ok"
    return health
