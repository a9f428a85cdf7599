"""After a replica was restored from a backup, let it replicate from the primary again."""

import time
from collections.abc import Sequence

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.database.exchange import run_step as exchange_step
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.mode import Preconditions
from cluster_cli.control.database.replication import logs
from cluster_cli.control.database.replication.nodes import (
    NodeStates,
    describe_nodes,
    node_states,
    run_step,
    writer_problem,
    writers,
)
from cluster_cli.control.database.replication.rejoin import START_SECONDS, set_delay
from cluster_cli.control.database.restored_position import RestoredPosition
from cluster_cli.control.plan import refusal_error
from cluster_cli.nodes.ssh import CommandResult
from cluster_cli.services.database.replication_node import NodeState
from cluster_cli.services.database.sql import MARIADB_COMMAND, PURGED_GTIDS_COMMAND
from cluster_node.mariadb import gtid
from cluster_node.mysql import positions

CATCH_UP_SECONDS = 86400.0
POLL_SECONDS = 1.0
QUERY_SECONDS = 60.0
# Prints the first lines of the oldest binary log, which contain its start position and its first transaction.
OLDEST_LOG_COMMAND = (
    f'index=$({MARIADB_COMMAND} -BNe \'SELECT @@log_bin_index\') && cd "$(dirname "$index")" && '
    'mariadb-binlog --no-defaults -- "$(head -n 1 "$index")" 2>/dev/null | head -n 500'
)


def preconditions(live: LiveDatabase, node: str) -> Preconditions:
    """Check whether the node can be restored. The database must have exactly one primary.

    Raises ClusterError if `cluster db hold` has paused the node.
    """
    states = node_states(live)
    lines, primary_names, state = describe_nodes(states), primaries(states), states[node]
    if state is not None and state.held:
        raise refusal_error(
            f"{node} is held",
            "it would not apply changes after the restore:",
            f"release it first: cluster db release {node}",
            lines,
        )
    hint = "if the primary is back: cluster up --only database; if it is lost: cluster failover"
    no_source = None if len(primary_names) == 1 else (writer_problem(primary_names), hint)
    switchover_hint = (
        f"first run: cluster switchover {live.name}; if its data is damaged: cluster failover {live.name}"
    )
    stake = f"the data of {node} will be moved aside"
    if primary_names and is_only_acknowledger(states, primary_names[0], node):
        stake += f"; no other replica acknowledges writes, so writes to {live.name} will wait until {node} is back"
    description = f"restore {node} from a backup, then let it follow {' or '.join(primary_names)}"
    return Preconditions(lines, no_source, switchover_hint if node in primary_names else "", description, stake)


def primaries(states: NodeStates) -> list[str]:
    """Return the nodes that accept writes, or would accept them if `cluster db fence` had not blocked writes."""
    fenced = [
        name
        for name, state in states.items()
        if state and state.follows_nobody and state.waits_for_replicas and state.fenced
    ]
    return writers(states) or fenced


def is_only_acknowledger(states: NodeStates, primary: str, node: str) -> bool:
    """Return whether a node is the only replica that acknowledges writes."""
    replica, source = states[node], states[primary]
    return bool(replica and replica.acknowledges and source and source.clients <= 1)


def remaining_changes(live: LiveDatabase, node: str, restored: RestoredPosition) -> str:
    """Describe the changes that the node will fetch. Raises ClusterError if they are not available."""
    primary, state = primary_node(live)
    clone_hint = f"copy the data from another node instead: cluster rejoin {node} --clone"
    if not positions.contains(state.history, restored.gtid):
        errant = ", ".join(positions.missing_transactions(restored.gtid, state.history))
        reason = f"the backup has transactions that {primary} lacks: {errant}"
        raise ClusterError(f"{node} cannot be restored from this backup", why=reason, hint=clone_hint)
    if not has_logs_after(live, primary, restored.gtid):
        reason = f"the backup ends at {restored.gtid}, and {primary} no longer has the binary logs after it"
        raise ClusterError(f"{node} cannot be restored from this backup", why=reason, hint=clone_hint)
    fetch_text = f"fetch the changes up to {state.position} from the binary logs of {primary}"
    return f"{node} will start at {restored.gtid} and {fetch_text}; no full copy is needed"


def has_logs_after(live: LiveDatabase, node: str, position: str) -> bool:
    """Return whether a node's binary logs contain all changes after a position.

    Raises ClusterError if the logs cannot be read.
    """
    if not positions.is_gtid_set(position):
        return gtid.has_all_after(*oldest_log(live, node), position)
    result = live.run(node, PURGED_GTIDS_COMMAND, seconds=QUERY_SECONDS)
    if result.rc != 0:
        raise unreadable_logs_error(node, result)
    return positions.contains(position, result.out.strip())


def primary_node(live: LiveDatabase) -> tuple[str, NodeState]:
    """Return the primary and its state. Raises ClusterError if there is none, or more than one."""
    states = node_states(live)
    primary_names = primaries(states)
    if len(primary_names) != 1 or (state := states[primary_names[0]]) is None:
        raise refusal_error(
            writer_problem(primary_names),
            "there is no primary to follow:",
            "see: cluster status",
            describe_nodes(states),
        )
    return primary_names[0], state


def oldest_log(live: LiveDatabase, node: str) -> tuple[str, str]:
    """Return the start position and first transaction of a node's oldest binary log. An unknown value is empty.

    Both values are read from the log file, because SQL might hang: a server does not answer queries about binary
    logs while its writes are waiting for a replica's acknowledgement.
    """
    result = live.run(node, OLDEST_LOG_COMMAND, seconds=QUERY_SECONDS)
    position = logs.first_position(result.out)
    if result.rc != 0 or position is None:
        raise unreadable_logs_error(node, result)
    return position


def unreadable_logs_error(node: str, result: CommandResult) -> ClusterError:
    """Return the error for a node whose binary logs cannot be read."""
    return refusal_error(
        f"the binary logs of {node} cannot be read", result.err.strip()[-200:], "see: cluster status"
    )


def gtid_history(live: LiveDatabase, _node: str, restored: RestoredPosition) -> Sequence[str]:
    """Return the GTID history that matches the restored data, as a node's binary logs would record it."""
    if positions.is_gtid_set(restored.gtid):
        return (restored.gtid,)
    return gtid.history_until(primary_node(live)[1].history, restored.gtid)


def carry_out(live: LiveDatabase, node: str, restored: RestoredPosition) -> None:
    """Make the node replicate from the primary. Unless the node is delayed, wait until it has caught up."""
    if positions.is_gtid_set(restored.gtid):
        exchange_step(live, node, "settle", stdin=restored.to_json(gtid_history(live, node, restored)))
    start_node(live, node)
    primary, state = primary_node(live)
    run_step(live, node, "follow", primary, seconds=START_SECONDS)
    set_delay(live, node)
    if node not in live.database.delayed:
        wait_until_applied(live, node, state.position or restored.gtid)
    live.report("", f"{node} follows {primary}")


def start_node(live: LiveDatabase, node: str) -> None:
    """Start the server with its current data. Its replication source is not changed."""
    exchange_step(live, node, "release")
    run_step(live, node, "start", seconds=START_SECONDS)


def wait_until_applied(live: LiveDatabase, node: str, goal: str) -> None:
    """Wait until a node has applied all changes up to the position `goal`.

    Raises ClusterError if the node stops applying changes, or after a timeout.
    """
    deadline = time.monotonic() + CATCH_UP_SECONDS
    while True:
        state = node_states(live)[node]
        if state and state.running and positions.contains(state.history, goal):
            return
        stopped = state and state.sql == "No" and not state.held
        if stopped or time.monotonic() > deadline:
            cause = "replication was stopped" if stopped else f"it did not catch up within {CATCH_UP_SECONDS} s"
            reason = (state and state.error) or cause
            hint = (
                f"to go back: cluster restore {live.name} --node {node} --undo; or: cluster rejoin {node} --clone"
            )
            raise ClusterError(f"{node} is not applying changes", why=reason, hint=hint)
        behind = positions.distance(goal, state.position) if state else "?"
        live.report(node, f"{behind} transactions behind")
        time.sleep(POLL_SECONDS)
