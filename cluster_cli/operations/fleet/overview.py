"""Find out the health of each cluster, which version of the design it has, and whether it has drifted."""

from collections.abc import Mapping, Sequence
from datetime import UTC, datetime
from typing import Any

from cluster_cli.base.errors import Exit
from cluster_cli.base.paths import ClusterPaths
from cluster_cli.operations.fleet.fleet import Fleet, Member
from cluster_cli.operations.fleet.jobs import Answer, run_jobs
from cluster_cli.operations.upgrade.unapplied import is_full_run
from cluster_cli.runs.history import past_runs

SCHEMA_VERSION = 1
STATUS_AT_ONCE, PLANS_AT_ONCE = 16, 4  # a status mostly waits, but a plan needs a processor
UNKNOWN = "unknown"
Row = dict[str, Any]


def health(answer: Answer) -> tuple[str, list[str]]:
    """Return "healthy", "unhealthy" or "unknown", and the problems, from the answer of `cluster status`."""
    if "healthy" not in answer.document:
        return UNKNOWN, [answer.reason]
    if not any(node["reachable"] for node in answer.document["nodes"].values()):
        return UNKNOWN, ["no node answers"]
    return "healthy" if answer.document["healthy"] else "unhealthy", answer.document["problems"]


def statuses(fleet: Fleet, members: Sequence[Member]) -> dict[str, Answer]:
    """Return the answer of `cluster status` for each cluster."""
    answers = run_jobs(members, lambda _: ["status"], fleet.state, at_once=STATUS_AT_ONCE)
    return {member.name: answer for member, answer in answers}


def plans(fleet: Fleet, members: Sequence[Member]) -> dict[str, Answer]:
    """Return the answer of `cluster plan` for each cluster."""
    answers = run_jobs(members, lambda _: ["plan"], fleet.state, at_once=PLANS_AT_ONCE)
    return {member.name: answer for member, answer in answers}


def applied(member: Member) -> Row:
    """Return what the last run of `up` from this machine has applied, and how that compares with the files."""
    state = ClusterPaths(member.path, member.name).state
    started, ended = (past_runs.records_by_run(state, kind) for kind in ("started", "ended"))
    runs = [row for row in started.values() if row["verb"] == "up" and is_full_run(row.get("args", {}))]
    if not runs:
        return {"version": UNKNOWN, "applied": None, "applied_at": None}
    last = runs[-1]
    is_current = (last.get("design", ""), last["topology_sha256"]) == (member.design, member.sha256)
    version = "partial" if ended.get(last["run"], {}).get("code") != 0 else "current" if is_current else "differs"
    return {"version": version, "applied": last.get("design"), "applied_at": last["at"]}


def plan_row(answer: Answer) -> Row:
    """Return the result of `cluster plan`. `changes` is None if the plan is incomplete."""
    is_complete = answer.code in (Exit.OK, Exit.CHANGES_PENDING)
    return {
        "code": answer.code,
        "changes": answer.document["changes"] if is_complete else None,
        "replaced": answer.document.get("replaced", []),
        "losses": answer.document.get("losses", []),
        "error": "" if is_complete else answer.reason,
    }


def document(fleet: Fleet, rows: Mapping[str, Row]) -> dict[str, Any]:
    """Return the JSON document of a command, with these further keys for each cluster."""
    wave_of = {member.name: number for number, wave in enumerate(fleet.waves, 1) for member in wave}
    clusters = [
        {"name": it.name, "topology": str(it.path), "nodes": it.nodes, "wave": wave_of[it.name]}
        | {"design": it.design or None, "error": it.error}
        | rows.get(it.name, {})
        for it in fleet.members
    ]
    at = datetime.now(UTC).isoformat(timespec="seconds")
    return {"schema_version": SCHEMA_VERSION, "fleet": str(fleet.path), "at": at, "clusters": clusters}


def fleet_plan(fleet: Fleet) -> dict[str, Any]:
    """Return the document of `cluster fleet plan`."""
    fleet.refuse_invalid()
    rows = {name: plan_row(answer) for name, answer in plans(fleet, fleet.members).items()}
    codes = {row["code"] for row in rows.values()}
    failed = codes - {Exit.OK, Exit.CHANGES_PENDING}
    return document(fleet, rows) | {"code": int(Exit.FAILED if failed else max(codes))}


def fleet_status(fleet: Fleet, *, with_drift: bool) -> dict[str, Any]:
    """Return the document of `cluster fleet status`. Only a cluster that has the present files can drift."""
    valid = [member for member in fleet.members if not member.error]
    unknown: Row = {"health": UNKNOWN, "problems": [], "version": UNKNOWN, "applied": None, "applied_at": None}
    rows: dict[str, Row] = {member.name: unknown | {"drift": None} for member in fleet.members}
    answers = statuses(fleet, valid)
    for member in valid:
        rows[member.name] |= dict(zip(("health", "problems"), health(answers[member.name]), strict=True))
        rows[member.name] |= applied(member)
    comparable = [
        it for it in valid if rows[it.name]["version"] == "current" and rows[it.name]["health"] != UNKNOWN
    ]
    for name, answer in plans(fleet, comparable if with_drift else ()).items():
        if (changes := plan_row(answer)["changes"]) is not None:
            rows[name]["drift"] = [f"{change['node']}: {change['task']}" for change in changes]
    is_fine = all(
        row["health"] == "healthy" and row["version"] == "current" and not row["drift"] for row in rows.values()
    )
    return document(fleet, rows) | {"code": int(Exit.OK if is_fine else Exit.FAILED)}
