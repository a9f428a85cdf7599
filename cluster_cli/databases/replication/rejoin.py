"""Let a node follow the primary again, with a new copy of the data if its own has diverged."""

import json
import time
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.databases.background import run_with_progress
from cluster_cli.databases.live import Live
from cluster_cli.databases.mode import Comparison
from cluster_cli.databases.plan import Plan, Preparation, refuse_unknown, refused
from cluster_cli.databases.replication.nodes import (
    NodeStates,
    evidence,
    fenced_primaries,
    node_states,
    step,
    writer_problem,
    writers,
)
from cluster_cli.services.database.replication_node import NodeState, nodes_without_delay
from cluster_cli.services.database.replication_status import PROGRAM
from cluster_node.mysql import positions

START_SECONDS = 1800
COPY_SECONDS = 86400
MEGA = 1 << 20
APPLY_SECONDS = 0.5  # time for a replica to try its first change


def compare(live: Live, node: str) -> Comparison:
    """Return how the node can rejoin the database. If its server does not run, it has to be started first.

    Raises ClusterError if there is no primary to follow, or if the node does not answer.
    """
    refuse_unknown(live, node)
    states = node_states(live)
    lines, primaries = evidence(states), writers(states) or fenced_primaries(states)
    if len(primaries) != 1 and not (len(primaries) == 2 and node in primaries):
        hint = "if the primary is back: cluster up --only database; if it is lost: cluster failover"
        raise refused(writer_problem(primaries), "there is no primary to follow:", hint, lines)
    primary, state = next(name for name in primaries if name != node or len(primaries) == 1), states[node]
    if state is None:
        raise refused(f"{node} does not answer", "its state is unknown:", f"see: cluster ssh {node}", lines)
    own = own_changes(state, history(states[primary]))
    if own:  # check again: the primary may have logged these changes after it was queried
        own = own_changes(state, history(node_states(live)[primary] or states[primary]))
    source = donor(states, primary, node)
    return Comparison(
        lines,
        joined=f"{node} already follows {primary}" if state.follows == primary and state.replicates else "",
        follow="" if state.blank or own else f"let {node} follow {primary} from its current position",
        copy=f"copy all data of {source} to {node}, then let it follow {primary}",
        stake=stake(node, state, own),
        primary=primary == node,
        details={"primary": primary, "donor": source},
        first=None if state.running or state.blank else first_start(node),
    )


def history(state: NodeState | None) -> str:
    """Return the GTIDs of a node; empty if they are unknown."""
    return state.history if state else ""


def stake(node: str, state: NodeState, own: str) -> str:
    """Return a sentence about the data that a new copy replaces."""
    if state.blank:
        return ""
    folder = "/var/lib/mysql.before-TIME"
    # MySQL uses every directory in its data directory as a database, so the old data cannot be there.
    if not positions.is_set(state.history):
        folder += " (or cluster-aside/before-TIME in /var/lib/mysql if that is a mount point)"
    kept = f"the data of {node} is moved aside on the node, to {folder}"
    return f"changes that only {node} has are lost: {own}; {kept}" if own else kept


def first_start(node: str) -> Preparation:
    """Return the preparation step that starts a node's server read-only.

    If the start fails, the node gets a copy.
    """

    def start(live: Live) -> None:
        try:
            step(live, node, "start", seconds=START_SECONDS)
        except ClusterError as error:
            live.tell(node, f"its server does not start: {error.why}")

    return Preparation(f"start the server of {node} to compare its data", start)


def own_changes(state: NodeState, history: str) -> str:
    """Return the changes that only the node has, as text; empty if the primary has them all."""
    if not state.running:
        return "unknown, as its server does not run"
    if own := positions.missing(state.history, history):
        return ", ".join(own)
    # MySQL commits unacknowledged writes at its next start; MariaDB rolls them back.
    if state.stalled and positions.is_set(state.history):
        return f"unacknowledged writes of {state.stalled} clients that wait for a replica"
    return f"the primary reports: {state.error}" if state.diverged else ""


def donor(states: NodeStates, primary: str, node: str) -> str:
    """Return the node to copy from: a healthy replica without delay, otherwise the primary."""
    replicas = [name for name, state in states.items() if state and state.follows == primary and state.replicates]
    healthy = [name for name in nodes_without_delay(states, replicas) if name not in (primary, node)]
    return healthy[-1] if healthy else primary


def carry_out(live: Live, plan: Plan) -> None:
    """Let the node follow the primary, after a new copy if it needs one."""
    node, primary = plan.node, str(plan.details["primary"])
    if not plan.details["copy"]:
        step(live, node, "follow", primary, seconds=START_SECONDS)
        set_delay(live, node)
        refuse_stopped_replica(live, node)
        live.tell("", f"{node} follows {primary}")
        return
    answer = copy_data(live, node, str(plan.details["donor"]), primary)
    set_delay(live, node)
    aside = f"; its old data is in {answer['aside']}" if answer["aside"] else ""
    live.tell("", f"{node} follows {primary}, {answer['bytes'] // MEGA} MB in {answer['seconds']} s{aside}")


def refuse_stopped_replica(live: Live, node: str) -> None:
    """Raise ClusterError if a replica stops at once, because it cannot apply a change."""
    time.sleep(APPLY_SECONDS)
    if (state := node_states(live)[node]) and state.sql == "No" and state.error:
        hint = f"replace its data with a copy: cluster rejoin {node} {live.name} --clone"
        raise ClusterError(f"{node} cannot apply the changes of its primary", why=state.error, hint=hint)


def set_delay(live: Live, node: str) -> None:
    """Set the replication delay of a node, if the topology lists the node under `delayed`."""
    if node in live.database.delayed:
        step(live, node, "delay", seconds=90)


def copy_data(live: Live, node: str, donor: str, primary: str) -> dict[str, Any]:
    """Copy the data from the donor to the node, and report the progress."""
    words = {node: ("receive", donor, primary), donor: ("give", node)}

    def copy() -> dict[str, Any]:
        return live.on_all(list(words), lambda name: step(live, name, *words[name], seconds=COPY_SECONDS))[node]

    def report() -> None:
        answer = live.run(node, f"{PROGRAM} progress", seconds=5)
        if answer.rc == 0 and (row := json.loads(answer.out)):
            live.tell(node, f"{row['doing']}: {row['bytes'] // MEGA} of {row['of'] // MEGA} MB")

    return run_with_progress(copy, report)
