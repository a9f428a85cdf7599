"""Promote a replica while the primary is available, without losing writes."""

from collections.abc import Sequence

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.databases.balancers import send_writes, writes_paused
from cluster_cli.databases.live import Live
from cluster_cli.databases.mode import Candidates
from cluster_cli.databases.plan import refused
from cluster_cli.databases.replication.nodes import (
    NodeStates,
    evidence,
    node_states,
    step,
    writer_problem,
    writers,
)
from cluster_cli.services.database.replication_node import TWO_WRITERS_HINT, NodeState, nodes_without_delay
from cluster_node.mysql import positions

NEAR = 500  # a replica at most this many transactions behind has caught up: it needs less than a second
APPLY_SECONDS = 5  # the time limit for the new primary to catch up while no node accepts writes


def candidates(live: Live, to: str | None) -> Candidates:
    """Return the replicas that can be promoted.

    Raises ClusterError if there is not exactly one primary, or if `to` or all replicas are delayed.
    """
    states = node_states(live)
    lines, now = evidence(states), writers(states)
    if len(now) != 1:
        raise refused(
            writer_problem(now), "a switchover needs a single primary:", hint_without_primary(now), lines
        )
    replicas = [node for node, state in states.items() if state and state.follows == now[0] and state.replicates]
    undelayed = nodes_without_delay(states, replicas)
    delayed = [node for node in replicas if node not in undelayed and to in (None, node)]
    if delayed and (to or not undelayed):
        why = "it would first have to apply its delayed changes:"
        hint = (
            f"choose another node, or remove it from `delayed` of {live.name} and run: cluster up --only database"
        )
        raise refused(f"{', '.join(delayed)} is delayed", why, hint, lines)
    waiting = {node: missing_transactions(states, now[0], node) for node in undelayed}
    return Candidates(lines, now[0], waiting, "follow the primary without an error")


def hint_without_primary(now: list[str]) -> str:
    """Return the hint if there is no primary, or more than one."""
    if now:
        return TWO_WRITERS_HINT
    return "if the primary is back: cluster up --only database; if it is lost: cluster failover"


def missing_transactions(states: NodeStates, primary: str, node: str) -> int:
    """Return the number of transactions that a node has yet to apply."""
    return positions.distance(position(states.get(primary)), position(states.get(node)))


def position(state: NodeState | None) -> str:
    """Return the position of a node; empty if it is unknown."""
    return state.position if state else ""


def missing(live: Live, old: str | None, new: str) -> str:
    """Return the number of transactions that a node has yet to apply, as text; empty if it has caught up."""
    states = node_states(live)
    left = missing_transactions(states, old or "", new)
    return f"{left} transactions" if left > NEAR or lag(states[new]) > 1 else ""


def move(live: Live, old: str | None, new: str) -> None:
    """Make the old primary read-only, promote the new one when it has caught up, and let all others follow it."""
    assert old, "the plan has the primary"
    with writes_paused(live, old):
        last = str(step(live, old, "close", seconds=20)["position"])
        promote(live, old, new, last)
        redirect(live, [node for node in live.nodes if node != new], old, new)


def redirect(live: Live, nodes: Sequence[str], old: str, new: str) -> None:
    """Let nodes follow the new primary, and load balancers send writes to it, all at the same time."""
    # an empty name stands for the load balancers, so that they are changed in parallel with the nodes
    balancers = ""
    live.on_all([balancers, *nodes], lambda node: follow(live, node, new) if node else send_writes(live, new, old))


def lag(state: NodeState | None) -> float:
    """Return the lag of a node in seconds; a very large number if it is unknown."""
    return 1e9 if state is None or state.lag is None else state.lag


def promote(live: Live, old: str, new: str, last: str) -> None:
    """Promote the new primary. If the promotion is known to have failed, make the old one writable again."""
    try:
        step(live, new, "promote", last or "''", str(APPLY_SECONDS), seconds=APPLY_SECONDS + 25)
    except ClusterError as error:
        if error.code is Exit.UNREACHABLE:
            error.hint = "possibly no node takes writes now; run: cluster up --only database"
            raise
        step(live, old, "open")
        raise refused(f"{new} could not take the writes", error.why, f"{old} accepts writes again") from error


def follow(live: Live, node: str, primary: str) -> None:
    """Let a node follow the new primary, with its delay. Only report a failure: `cluster up` repairs it later."""
    try:
        step(live, node, "follow", primary, seconds=90)
        if node in live.database.delayed:
            step(live, node, "delay", seconds=90)
    except ClusterError as error:
        live.tell(node, f"does not follow {primary} yet ({error.why}): cluster up --only database")
