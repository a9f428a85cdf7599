"""Check that the destinations of `logs.ship` have acknowledged all records that were written during a drill.

`cluster` cannot read from a destination, so it relies on what the shipper of each receiver reports.
"""

import json
from collections.abc import Iterator, Mapping
from typing import Any

from cluster_cli.base.attempts import attempts
from cluster_cli.base.counts import count
from cluster_cli.base.events import Step
from cluster_cli.contract.drills import DrillTarget
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import Run
from cluster_cli.services.logs.service import SHIPPER
from cluster_cli.services.logs.status import QUESTION

SECONDS = 120.0  # a shipper waits up to 30 s for an answer, and up to 30 s before it tries again
Report = Mapping[str, Mapping[str, Any]]  # the status of a shipper, by destination


def report_of(host: Host) -> tuple[float, Report]:
    """Return the time on a receiver's clock, and the status of its shipper. Both are empty without an answer."""
    answer = ssh.run(host, f"date +%s.%N && {QUESTION}")
    if answer.rc:
        return 0.0, {}
    now, _, status = answer.out.partition("\n")
    return float(now), json.loads(status)


def shipped_counts(workspace: Workspace, target: DrillTarget) -> dict[str, Report]:
    """Return the status of the shipper on each receiver; empty unless the shipper is the target."""
    nodes = target.nodes if target.unit == SHIPPER else ()
    return ssh.on_all(map(workspace.host, nodes), lambda host: report_of(host)[1])


def unshipped(run: Run, stage: str, before: Mapping[str, Report]) -> Iterator[str]:
    """Wait until the receivers have shipped what they have now, and yield what is missing.

    `before` is the result of `shipped_counts` from before the fault.
    """
    for node, earlier in before.items():
        goal, report = wait_until_shipped(run.workspace.host(node))
        found = list(losses(earlier, report, goal)) if report else [f"{SHIPPER} reports no status"]
        yield from (f"{node}: {text}; see: cluster logs -n {node} -s {SHIPPER}" for text in found)
        if not found:
            run.emit(Step(stage, f"{' and '.join(report)} acknowledged all records of {node}", keep=True))


def wait_until_shipped(host: Host) -> tuple[float, Report]:
    """Wait for a receiver to ship all records up to now. Return that time, and the shipper's last status."""
    goal: float = 0
    report: Report = {}
    for _ in attempts(SECONDS, every=1):
        now, report = report_of(host)
        goal = goal or now
        if report and all(row["until"] >= goal for row in report.values()):
            break
    return goal, report


def losses(before: Report, after: Report, goal: float) -> Iterator[str]:
    """Yield a reason for each destination that lacks records from before the time `goal`."""
    for name, row in after.items():
        earlier = before.get(name, row)
        if row["until"] < goal:
            why = row["error"] or "logs arrive faster than they are sent"
            yield f"{name} has not acknowledged all records after {SECONDS:g} s: {why}"
        if (refused := row["refused"] - earlier["refused"]) > 0:
            yield f"{name} lacks {count(refused, 'invalid or rejected record')}"
        if (lost := row["lost_bytes"] - earlier["lost_bytes"]) > 0:
            yield f"{count(lost, 'byte')} of logs were deleted before they reached {name}"
