"""Copy the database to a standby again."""

from typing import Any

from cluster_cli.control.background import run_with_progress
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.mode import Comparison
from cluster_cli.control.database.standby.nodes import run_step, standby_state
from cluster_cli.control.plan import Plan, refusal_error
from cluster_cli.services.database.standby_status import is_replicating

COPY_SECONDS = 86400
MEBIBYTE = 1 << 20


def compare(live: LiveDatabase, node: str) -> Comparison:
    """Return how a standby rejoins: always with a full copy. Raises ClusterError if `db hold` has paused it."""
    report, lines = standby_state(live, node)
    if report["held"]:
        hint = f"resume it first: cluster db release {node} {live.name}"
        raise refusal_error(
            f"{node} is held", "a new copy would replace the data that the hold preserves:", hint, lines
        )
    stake = f"the copy of {live.name} on {node}, delayed by {report['delay']} s, will be moved aside on the node"
    return Comparison(
        lines,
        joined_message=f"{node} already follows the database" if is_replicating(report) else "",
        keep_description="",
        copy_description=f"copy all data of {live.name} to {node} again, then resume replication",
        stake=stake if report.get("delay") else "",
    )


def carry_out(live: LiveDatabase, plan: Plan) -> None:
    """Copy the data, and report the progress. The node's standby service then resumes replication."""

    def copy() -> dict[str, Any]:
        return run_step(live, plan.node, "copy", "again", seconds=COPY_SECONDS)

    def report() -> None:
        if row := run_step(live, plan.node, "progress"):
            live.report(plan.node, f"{row['doing']}: {row['bytes'] // MEBIBYTE} MB")

    result = run_with_progress(copy, report)
    aside = f"; its old data is in {result['aside']}" if result["aside"] else ""
    copied = f"{result['bytes'] // MEBIBYTE} MB in {result['seconds']} s"
    live.report("", f"{plan.node} has a copy of {result['donor']}: {copied}{aside}")
