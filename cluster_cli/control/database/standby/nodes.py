"""Read the state of a standby, and execute steps on it."""

from typing import Any

from cluster_cli.base.outcome import Outcome
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.mode import ApplierState
from cluster_cli.control.plan import refusal_error
from cluster_cli.nodes.step_result import parse_step_result
from cluster_cli.services.database.standby_status import PROGRAM, STATE_COMMAND, member, parse_reports

STEP_SECONDS = 30.0


def standby_state(live: LiveDatabase, node: str) -> tuple[dict[str, Any], tuple[str, ...]]:
    """Return a standby's state, both as data and as a line of text.

    Raises ClusterError if the standby does not respond.
    """
    result = live.run(node, STATE_COMMAND)
    report = parse_reports(Outcome(result.rc, result.out, result.err)).get(live.name)
    if report is None:
        reason = result.err.strip().split("\n")[-1] or "it does not report this database"
        raise refusal_error(
            f"the standby on {node} does not answer", reason, "see: cluster status; cluster up --only standby"
        )
    return report, (state_line(node, report),)


def applier_state(live: LiveDatabase, node: str) -> ApplierState:
    """Return whether a standby is applying changes. Raises ClusterError if it does not respond."""
    report, lines = standby_state(live, node)
    return ApplierState(lines, held=bool(report["held"]), running=bool(report["running"]))


def state_line(node: str, report: dict[str, Any]) -> str:
    """Return one line about the state of a standby."""
    row = member(report)
    if row["state"] is None:
        return f"{node}: its standby is not running ({row['why'] or 'no reason given'})"
    source_text = f", follows {row['follows']}" if row["follows"] else ""
    problem_text = f" ({row['why']})" if row["why"] else ""
    return f"{node} {row['state']}{source_text}, is at {row['position'] or 'nothing'}{problem_text}"


def run_step(
    live: LiveDatabase, node: str, action: str, *args: str, seconds: float = STEP_SECONDS
) -> dict[str, Any]:
    """Execute one step for this database on a node (cluster_node/standby/main.py), and return its result.

    If the node refuses the step, raise ClusterError with the node's reason (exit 1). If the result is unknown,
    raise ClusterError with exit code 4.
    """
    result = live.run(node, " ".join((PROGRAM, action, live.name, *args)), seconds=seconds)
    hint = f"see: cluster status; cluster logs -n {node}"
    return parse_step_result(result, f"{node} could not {action}", f"database {live.name}", hint)
