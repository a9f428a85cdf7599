"""Check that the destinations of `logs.ship` have acknowledged all records that were written during a drill.

A "receiver" is a node that collects the cluster's logs. Its "shipper" forwards them to the external destinations.
`cluster` cannot read from a destination, so it relies on the status that each shipper reports.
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
from cluster_cli.services.logs.holdings import SHIPPER
from cluster_cli.services.logs.status import STATE_COMMAND

TIMEOUT_SECONDS = 120.0  # a shipper waits up to 30 s for a reply, and up to 30 s before it tries again
Report = Mapping[str, Mapping[str, Any]]  # the status of a shipper, by destination


def shipper_status(host: Host) -> tuple[float, Report]:
    """Return the time on a receiver's clock, and its shipper's status. If the query fails, return 0 and {}."""
    reply = ssh.run(host, f"date +%s.%N && {STATE_COMMAND}")
    if reply.rc:
        return 0.0, {}
    now, _, status = reply.out.partition("\n")
    return float(now), json.loads(status)


def shipper_statuses(workspace: Workspace, target: DrillTarget) -> dict[str, Report]:
    """Return the status of the shipper on each receiver, or {} unless the drill targets the shipper."""
    nodes = target.nodes if target.unit == SHIPPER else ()
    return ssh.on_all(map(workspace.host, nodes), lambda host: shipper_status(host)[1])


def shipping_problems(run: Run, stage: str, before: Mapping[str, Report]) -> Iterator[str]:
    """Wait until the receivers have shipped all their current records, and yield a message for each problem.

    `before` is the result of `shipper_statuses` from before the fault.
    """
    for node, earlier in before.items():
        cutoff, report = wait_until_shipped(run.workspace.host(node))
        problems = list(shipping_losses(earlier, report, cutoff)) if report else [f"{SHIPPER} reports no status"]
        yield from (f"{node}: {text}; see: cluster logs -n {node} -s {SHIPPER}" for text in problems)
        if not problems:
            run.emit(Step(stage, f"{' and '.join(report)} acknowledged all records of {node}", keep=True))


def wait_until_shipped(host: Host) -> tuple[float, Report]:
    """Wait for a receiver to ship all records up to now. Return the wait's start time, and the last status."""
    cutoff: float = 0
    report: Report = {}
    for _ in attempts(TIMEOUT_SECONDS, interval=1):
        now, report = shipper_status(host)
        cutoff = cutoff or now
        if report and all(row["until"] >= cutoff for row in report.values()):
            break
    return cutoff, report


def shipping_losses(before: Report, after: Report, cutoff: float) -> Iterator[str]:
    """Yield a reason for each destination that lacks records from before the time `cutoff`."""
    for name, row in after.items():
        earlier = before.get(name, row)
        if row["until"] < cutoff:
            reason = row["error"] or "logs arrive faster than they are sent"
            yield f"{name} has not acknowledged all records after {TIMEOUT_SECONDS:g} s: {reason}"
        if (refused := row["refused"] - earlier["refused"]) > 0:
            yield f"{name} lacks {count(refused, 'invalid or rejected record')}"
        if (lost := row["lost_bytes"] - earlier["lost_bytes"]) > 0:
            yield f"{count(lost, 'byte')} of logs were deleted before they reached {name}"
