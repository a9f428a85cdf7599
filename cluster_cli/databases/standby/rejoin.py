"""Copy the database to a standby again."""

from typing import Any

from cluster_cli.databases.background import run_with_progress
from cluster_cli.databases.live import Live
from cluster_cli.databases.mode import Comparison
from cluster_cli.databases.plan import Plan, refused
from cluster_cli.databases.standby.nodes import standby_state, step
from cluster_cli.services.database.standby_status import follows

COPY_SECONDS = 86400
MEGA = 1 << 20


def compare(live: Live, node: str) -> Comparison:
    """Return how a standby rejoins, which is always by a new copy. Raises ClusterError if it is on hold."""
    report, lines = standby_state(live, node)
    if report["held"]:
        hint = f"resume it first: cluster db release {node} {live.name}"
        raise refused(f"{node} is held", "its data is being kept:", hint, lines)
    kept = f"the copy of {live.name} on {node}, delayed by {report['delay']} s, is moved aside on the node"
    return Comparison(
        lines,
        joined=f"{node} already follows" if follows(report) else "",
        follow="",
        copy=f"copy all data of {live.name} to {node} again, then let it follow",
        stake=kept if report.get("delay") else "",
    )


def carry_out(live: Live, plan: Plan) -> None:
    """Copy the data, and report the progress. The service on the node then follows the database."""

    def copy() -> dict[str, Any]:
        return step(live, plan.node, "copy", "again", seconds=COPY_SECONDS)

    def report() -> None:
        if row := step(live, plan.node, "progress"):
            live.tell(plan.node, f"{row['doing']}: {row['bytes'] // MEGA} MB")

    answer = run_with_progress(copy, report)
    aside = f"; its old data is in {answer['aside']}" if answer["aside"] else ""
    copied = f"{answer['bytes'] // MEGA} MB in {answer['seconds']} s"
    live.tell("", f"{plan.node} has a copy of {answer['donor']}: {copied}{aside}")
