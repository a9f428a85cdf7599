"""Let a replica that was restored from a backup follow the primary again."""

import time
from collections.abc import Sequence

from cluster_cli.base.errors import ClusterError
from cluster_cli.databases.exchange import step as exchange_step
from cluster_cli.databases.live import Live
from cluster_cli.databases.mode import Preconditions
from cluster_cli.databases.plan import refused
from cluster_cli.databases.replication import logs
from cluster_cli.databases.replication.nodes import (
    NodeStates,
    evidence,
    node_states,
    step,
    writer_problem,
    writers,
)
from cluster_cli.databases.replication.rejoin import START_SECONDS, set_delay
from cluster_cli.databases.restored_position import RestoredPosition
from cluster_cli.nodes.ssh import Answer
from cluster_cli.services.database.replication_node import NodeState
from cluster_cli.services.database.sql import MARIADB_COMMAND, PURGED_GTIDS_COMMAND
from cluster_node.mariadb import gtid
from cluster_node.mysql import positions

CATCH_UP_SECONDS = 86400.0
PERIOD = 1.0
LOOK_SECONDS = 60.0
# Prints the first lines of the oldest binary log, which have its start position and its first transaction.
OLDEST_LOG = (
    f'index=$({MARIADB_COMMAND} -BNe \'SELECT @@log_bin_index\') && cd "$(dirname "$index")" && '
    'mariadb-binlog --no-defaults -- "$(head -n 1 "$index")" 2>/dev/null | head -n 500'
)


def preconditions(live: Live, node: str) -> Preconditions:
    """Return the preconditions for restoring the node: the database must have a primary.

    Raises ClusterError if the node is on hold.
    """
    states = node_states(live)
    lines, now, state = evidence(states), primaries(states), states[node]
    if state is not None and state.held:
        raise refused(f"{node} is held", "it would apply no changes:", f"first: cluster db release {node}", lines)
    hint = "if the primary is back: cluster up --only database; if it is lost: cluster failover"
    no_source = None if len(now) == 1 else (writer_problem(now), hint)
    move = f"first: cluster switchover {live.name}; if its data is damaged: cluster failover {live.name}"
    stake = f"the data of {node} is set aside"
    if now and acknowledges_alone(states, now[0], node):
        stake += f"; no other replica acknowledges, so writes to {live.name} wait until it follows again"
    will = f"restore {node} from a backup, then let it follow {' or '.join(now)}"
    return Preconditions(lines, no_source, move if node in now else "", will, stake)


def primaries(states: NodeStates) -> list[str]:
    """Return the nodes that take writes, or would take them if the database were not fenced."""
    fenced = [
        name
        for name, state in states.items()
        if state and state.follows_nobody and state.waits_for_replicas and state.fenced
    ]
    return writers(states) or fenced


def acknowledges_alone(states: NodeStates, primary: str, node: str) -> bool:
    """Return whether a node is the only replica that acknowledges writes."""
    replica, source = states[node], states[primary]
    return bool(replica and replica.acknowledges and source and source.clients <= 1)


def remaining_changes(live: Live, node: str, restored: RestoredPosition) -> str:
    """Return a sentence about the changes the node will fetch. Raises ClusterError if they are not available."""
    primary, state = primary_node(live)
    clone = f"copy it from another node: cluster rejoin {node} --clone"
    if not positions.contains(state.history, restored.gtid):
        own = ", ".join(positions.missing(restored.gtid, state.history))
        why = f"the backup has transactions that {primary} lacks: {own}"
        raise ClusterError(f"{node} cannot be restored from this backup", why=why, hint=clone)
    if not has_logs_after(live, primary, restored.gtid):
        why = f"the backup ends at {restored.gtid}, and {primary} no longer has the binary logs after it"
        raise ClusterError(f"{node} cannot be restored from this backup", why=why, hint=clone)
    rest = f"fetches the rest from the binary logs of {primary}"
    return f"{node} starts at {restored.gtid} of {state.position} and {rest}; no full copy is needed"


def has_logs_after(live: Live, node: str, position: str) -> bool:
    """Return whether a node's binary logs have all changes after a position. Raises ClusterError if unknown."""
    if not positions.is_set(position):
        return gtid.has_all_after(*oldest_log(live, node), position)
    answer = live.run(node, PURGED_GTIDS_COMMAND, seconds=LOOK_SECONDS)
    if answer.rc != 0:
        raise unreadable_logs(node, answer)
    return positions.contains(position, answer.out.strip())


def primary_node(live: Live) -> tuple[str, NodeState]:
    """Return the primary and its state. Raises ClusterError if there is none, or more than one."""
    states = node_states(live)
    now = primaries(states)
    if len(now) != 1 or (state := states[now[0]]) is None:
        raise refused(
            writer_problem(now),
            "there is no primary to follow:",
            "see: cluster status",
            evidence(states),
        )
    return now[0], state


def oldest_log(live: Live, node: str) -> tuple[str, str]:
    """Return (first position, first transaction) of a node's oldest binary log; each is empty if unknown.

    They are read from the file, because the server does not answer queries about binary logs while its writes wait
    for a replica.
    """
    answer = live.run(node, OLDEST_LOG, seconds=LOOK_SECONDS)
    position = logs.first_position(answer.out)
    if answer.rc != 0 or position is None:
        raise unreadable_logs(node, answer)
    return position


def unreadable_logs(node: str, answer: Answer) -> ClusterError:
    """Return the error for a node whose binary logs cannot be read."""
    return refused(f"the binary logs of {node} cannot be read", answer.err.strip()[-200:], "see: cluster status")


def history(live: Live, _node: str, restored: RestoredPosition) -> Sequence[str]:
    """Return the GTIDs that the binary logs of a node with the restored data would have."""
    if positions.is_set(restored.gtid):
        return (restored.gtid,)
    return gtid.history_until(primary_node(live)[1].history, restored.gtid)


def carry_out(live: Live, node: str, restored: RestoredPosition) -> None:
    """Let the node follow the primary, and wait until it has caught up, unless it is delayed."""
    if positions.is_set(restored.gtid):
        exchange_step(live, node, "settle", stdin=restored.document(history(live, node, restored)))
    start_again(live, node)
    primary, state = primary_node(live)
    step(live, node, "follow", primary, seconds=START_SECONDS)
    set_delay(live, node)
    if node not in live.database.delayed:
        wait_applied(live, node, state.position or restored.gtid)
    live.tell("", f"{node} follows {primary}")


def start_again(live: Live, node: str) -> None:
    """Start the server with its current data. It follows the same node as before."""
    exchange_step(live, node, "release")
    step(live, node, "start", seconds=START_SECONDS)


def wait_applied(live: Live, node: str, goal: str) -> None:
    """Wait until a node has applied all changes up to a position. Raises ClusterError if it stops before."""
    deadline = time.monotonic() + CATCH_UP_SECONDS
    while True:
        state = node_states(live)[node]
        if state and state.running and positions.contains(state.history, goal):
            return
        if state and state.sql == "No" and not state.held or time.monotonic() > deadline:
            why = (state and state.error) or "it was stopped"
            hint = (
                f"to go back: cluster restore {live.name} --node {node} --undo; or: cluster rejoin {node} --clone"
            )
            raise ClusterError(f"{node} does not apply changes", why=why, hint=hint)
        behind = positions.distance(goal, state.position) if state else "?"
        live.tell(node, f"{behind} transactions behind")
        time.sleep(PERIOD)
