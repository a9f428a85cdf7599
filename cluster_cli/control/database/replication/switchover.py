"""Promote a replica while the primary is available, without losing writes."""

from collections.abc import Sequence

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.control.database.balancers import pause_writes, redirect_writes
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.mode import Candidates
from cluster_cli.control.database.replication.nodes import (
    NodeStates,
    describe_nodes,
    node_states,
    refuse_if_none_answered,
    run_step,
    writer_problem,
    writers,
)
from cluster_cli.control.plan import refusal_error
from cluster_cli.services.database.replication_node import TWO_WRITERS_HINT, NodeState, nodes_without_delay
from cluster_node.mysql import positions

# A replica counts as caught up if it is at most this many transactions behind. Applying that many takes under 1 s.
MAX_BACKLOG = 500
APPLY_SECONDS = 5  # how long the new primary may take to catch up while no node accepts writes


def find_candidates(live: LiveDatabase, to: str | None) -> Candidates:
    """Return the replicas that can be promoted.

    Raises ClusterError if there is not exactly one primary, if `to` is delayed, or if all replicas are delayed.
    """
    states = node_states(live)
    refuse_if_none_answered(states)
    lines, primaries = describe_nodes(states), writers(states)
    if len(primaries) != 1:
        raise refusal_error(
            writer_problem(primaries),
            "a switchover needs a single primary:",
            writer_problem_hint(primaries),
            lines,
        )
    replicas = [
        node for node, state in states.items() if state and state.follows == primaries[0] and state.replicates
    ]
    undelayed = nodes_without_delay(states, replicas)
    delayed = [node for node in replicas if node not in undelayed and to in (None, node)]
    if delayed and (to or not undelayed):
        reason = "it would first have to apply its delayed changes:"
        hint = (
            f"choose another node, or remove it from `delayed` of {live.name} and run: cluster up --only database"
        )
        raise refusal_error(f"{', '.join(delayed)} is delayed", reason, hint, lines)
    backlog = {node: missing_transactions(states, primaries[0], node) for node in undelayed}
    return Candidates(lines, primaries[0], backlog, "be replicating from the primary without errors")


def writer_problem_hint(primaries: list[str]) -> str:
    """Return the hint for a database that has no primary, or more than one."""
    if primaries:
        return TWO_WRITERS_HINT
    return "if the primary is back: cluster up --only database; if it is lost: cluster failover"


def missing_transactions(states: NodeStates, primary: str, node: str) -> int:
    """Return the number of transactions that a node has yet to apply."""
    return positions.distance(gtid_position(states.get(primary)), gtid_position(states.get(node)))


def gtid_position(state: NodeState | None) -> str:
    """Return a node's GTID position, or "" if it is unknown."""
    return state.position if state else ""


def find_backlog(live: LiveDatabase, old: str | None, new: str) -> int | None:
    """Return the number of transactions that `new` has yet to apply, or None if it has caught up."""
    states = node_states(live)
    backlog = missing_transactions(states, old or "", new)
    return backlog if backlog > MAX_BACKLOG or lag_seconds(states[new]) > 1 else None


def move_writes(live: LiveDatabase, old: str | None, new: str) -> None:
    """Make `old` read-only, promote `new` after `new` has caught up, and point the other nodes at `new`."""
    assert old, "the plan always names the old primary"
    with pause_writes(live, old):
        last_position = str(run_step(live, old, "close", seconds=20)["position"])
        promote(live, old, new, last_position)
        redirect(live, [node for node in live.nodes if node != new], old, new)


def redirect(live: LiveDatabase, nodes: Sequence[str], old: str, new: str) -> None:
    """Point these nodes and the load balancers at the new primary, all in parallel."""
    # an empty name stands for the load balancers, so that they are changed in parallel with the nodes
    balancers = ""
    live.on_all(
        [balancers, *nodes],
        lambda node: repoint_replica(live, node, new) if node else redirect_writes(live, new, old),
    )


def lag_seconds(state: NodeState | None) -> float:
    """Return a node's replication lag in seconds, or a very large number if the lag is unknown."""
    return 1e9 if state is None or state.lag is None else state.lag


def promote(live: LiveDatabase, old: str, new: str, last_position: str) -> None:
    """Promote the new primary. If the promotion is known to have failed, make the old primary writable again."""
    try:
        run_step(live, new, "promote", last_position or "''", str(APPLY_SECONDS), seconds=APPLY_SECONDS + 25)
    except ClusterError as error:
        if error.code is Exit.UNREACHABLE:
            error.hint = "the database may have no writable node now; run: cluster up --only database"
            raise
        run_step(live, old, "open")
        raise refusal_error(f"{new} could not be promoted", error.why, f"{old} accepts writes again") from error


def repoint_replica(live: LiveDatabase, node: str, primary: str) -> None:
    """Make a node replicate from the new primary, and set the node's delay if it has one.

    A failure is reported but not raised, because `cluster up` can repair the node later.
    """
    try:
        run_step(live, node, "follow", primary, seconds=90)
        if node in live.database.delayed:
            run_step(live, node, "delay", seconds=90)
    except ClusterError as error:
        live.report(node, f"does not follow {primary} yet ({error.why}); run: cluster up --only database")
