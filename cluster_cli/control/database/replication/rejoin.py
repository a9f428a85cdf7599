"""Make a node replicate from the primary again. If the node's data has diverged, it gets a full copy first."""

import json
import time
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.background import run_with_progress
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.mode import Comparison
from cluster_cli.control.database.replication.nodes import (
    NodeStates,
    describe_nodes,
    fenced_primaries,
    node_states,
    refuse_if_none_answered,
    run_step,
    writer_problem,
    writers,
)
from cluster_cli.control.plan import Plan, Preparation, refusal_error, refuse_unknown_nodes
from cluster_cli.services.database.replication_node import NodeState, nodes_without_delay
from cluster_cli.services.database.replication_status import PROGRAM
from cluster_node.mysql import positions

START_SECONDS = 1800
COPY_SECONDS = 86400
MEBIBYTE = 1 << 20
APPLY_SECONDS = 0.5  # how long a replica gets to apply its first change before it is checked


def compare(live: LiveDatabase, node: str) -> Comparison:
    """Return how the node can rejoin the database.

    The data of a stopped server cannot be compared, so the result then includes a step that starts the server.
    Raises ClusterError if there is no primary to follow, or if the node does not respond.
    """
    refuse_unknown_nodes(live, node)
    states = node_states(live)
    refuse_if_none_answered(states)
    lines, primaries = describe_nodes(states), writers(states) or fenced_primaries(states)
    if len(primaries) != 1 and not (len(primaries) == 2 and node in primaries):
        hint = "if the primary is back: cluster up --only database; if it is lost: cluster failover"
        raise refusal_error(writer_problem(primaries), "there is no primary to follow:", hint, lines)
    primary, state = next(name for name in primaries if name != node or len(primaries) == 1), states[node]
    if state is None:
        raise refusal_error(f"{node} does not answer", "its state is unknown:", f"see: cluster ssh {node}", lines)
    errant = describe_errant_changes(state, gtid_history(states[primary]))
    if errant:  # check again, because the primary might have logged these changes after the first query
        errant = describe_errant_changes(state, gtid_history(node_states(live)[primary] or states[primary]))
    source = choose_donor(states, primary, node)
    return Comparison(
        lines,
        joined_message=f"{node} already follows {primary}"
        if state.follows == primary and state.replicates
        else "",
        keep_description="" if state.blank or errant else f"let {node} follow {primary} from its current position",
        copy_description=f"copy all data of {source} to {node}, then let {node} follow {primary}",
        stake=describe_loss(node, state, errant),
        is_primary=primary == node,
        details={"primary": primary, "donor": source},
        preparation=None if state.running or state.blank else start_preparation(node),
    )


def gtid_history(state: NodeState | None) -> str:
    """Return a node's GTID history, or "" if it is unknown."""
    return state.history if state else ""


def describe_loss(node: str, state: NodeState, errant: str) -> str:
    """Return a warning about the data that a full copy will replace."""
    if state.blank:
        return ""
    folder = "/var/lib/mysql.before-TIME"
    # Only with MariaDB can the old data be kept inside the data directory. MySQL would treat the folder with the
    # old data as a database.
    if not positions.is_gtid_set(state.history):
        folder += " (or cluster-aside/before-TIME in /var/lib/mysql if that is a mount point)"
    aside_text = f"the data of {node} will be moved aside on the node, to {folder}"
    return f"changes that only {node} has will be lost: {errant}; {aside_text}" if errant else aside_text


def start_preparation(node: str) -> Preparation:
    """Return the preparation step that starts a node's server read-only.

    If the server does not start, the node gets a full copy.
    """

    def start(live: LiveDatabase) -> None:
        try:
            run_step(live, node, "start", seconds=START_SECONDS)
        except ClusterError as error:
            live.report(node, f"its server failed to start: {error.why}")

    return Preparation(f"start the server of {node} to compare its data", start)


def describe_errant_changes(state: NodeState, history: str) -> str:
    """Describe the changes that only this node has. Return "" if the primary has all of the node's changes."""
    if not state.running:
        return "unknown, because its server is not running"
    if errant := positions.missing_transactions(state.history, history):
        return ", ".join(errant)
    # With MySQL, writes that no replica has acknowledged also count as changes that only this node has, because
    # the server commits them at its next start. MariaDB rolls such writes back.
    if state.stalled and positions.is_gtid_set(state.history):
        return f"unacknowledged writes of {state.stalled} clients that are waiting for a replica"
    return f"the primary reports: {state.error}" if state.diverged else ""


def choose_donor(states: NodeStates, primary: str, node: str) -> str:
    """Return the node to copy from: a healthy replica without a delay, or the primary if there is none."""
    replicas = [name for name, state in states.items() if state and state.follows == primary and state.replicates]
    healthy = [name for name in nodes_without_delay(states, replicas) if name not in (primary, node)]
    return healthy[-1] if healthy else primary


def carry_out(live: LiveDatabase, plan: Plan) -> None:
    """Copy the data to the node if necessary, and make the node replicate from the primary."""
    node, primary = plan.node, str(plan.details["primary"])
    if not plan.details["copy"]:
        run_step(live, node, "follow", primary, seconds=START_SECONDS)
        set_delay(live, node)
        refuse_stopped_replica(live, node)
        live.report("", f"{node} follows {primary}")
        return
    result = copy_data(live, node, str(plan.details["donor"]), primary)
    set_delay(live, node)
    aside = f"; its old data is in {result['aside']}" if result["aside"] else ""
    live.report(
        "", f"{node} follows {primary}; copied {result['bytes'] // MEBIBYTE} MB in {result['seconds']} s{aside}"
    )


def refuse_stopped_replica(live: LiveDatabase, node: str) -> None:
    """Raise ClusterError if a replica that has just started replicating has already failed to apply a change."""
    time.sleep(APPLY_SECONDS)
    if (state := node_states(live)[node]) and state.sql == "No" and state.error:
        hint = f"replace its data with a copy: cluster rejoin {node} {live.name} --clone"
        raise ClusterError(f"{node} cannot apply the changes of its primary", why=state.error, hint=hint)


def set_delay(live: LiveDatabase, node: str) -> None:
    """Set the replication delay of a node, if the topology lists the node under `delayed`."""
    if node in live.database.delayed:
        run_step(live, node, "delay", seconds=90)


def copy_data(live: LiveDatabase, node: str, donor: str, primary: str) -> dict[str, Any]:
    """Copy the data from the donor to the node, and report the progress."""
    step_args = {node: ("receive", donor, primary), donor: ("give", node)}

    def copy() -> dict[str, Any]:
        return live.on_all(
            list(step_args), lambda name: run_step(live, name, *step_args[name], seconds=COPY_SECONDS)
        )[node]

    def report() -> None:
        result = live.run(node, f"{PROGRAM} progress", seconds=5)
        if result.rc == 0 and (row := json.loads(result.out)):
            live.report(node, f"{row['doing']}: {row['bytes'] // MEBIBYTE} of {row['of'] // MEBIBYTE} MB")

    return run_with_progress(copy, report)
