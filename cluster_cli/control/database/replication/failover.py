"""After the primary is lost, promote the replica that received the most changes.

A write is acknowledged as soon as one replica has received it, even if that replica has not applied it. Two
measures keep such a write from being lost. First, the positions of all replicas are compared. Second, the new
primary applies its relay log before it accepts writes.
"""

from collections.abc import Mapping, Sequence

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.background import run_with_progress
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.replication.candidates import (
    best_candidate,
    comparable_nodes,
    find_lost_primary,
    promotable_nodes,
    warnings_if_running,
)
from cluster_cli.control.database.replication.nodes import (
    describe_nodes,
    node_states,
    refuse_if_none_answered,
    run_step,
)
from cluster_cli.control.database.replication.switchover import redirect
from cluster_cli.control.plan import Plan, refusal_error, refuse_unknown_nodes
from cluster_cli.render.workspace import command_line
from cluster_cli.services.database.replication_node import NodeState, nodes_without_delay
from cluster_node.mysql import positions

HALT_SECONDS = 20.0
APPLY_SECONDS = 86400  # practically no limit, because the node itself gives up if it makes no progress
REPORT_SECONDS = 2.0
UNREACHABLE_HINT = "make it reachable: cluster up --only database"
Candidates = Mapping[str, NodeState]


def make_plan(live: LiveDatabase, to: str | None, accept_loss: bool) -> Plan:
    """Plan which node to promote. Raises ClusterError if writes could be lost and `accept_loss` is false."""
    if to is not None:
        refuse_unknown_nodes(live, to)
    states = node_states(live)
    refuse_if_none_answered(states)
    lines, old = describe_nodes(states), find_lost_primary(live, states)
    compared = comparable_nodes(states, old)
    candidates = promotable_nodes(compared)
    refuse_unpromotable(to, old, compared, lines)
    refuse_outdated(to, candidates, lines)
    uncompared = [node for node in live.nodes if node != old and node not in compared]
    gaps = positions.describe_divergence({name: state.latest_position for name, state in candidates.items()})
    refuse_loss(uncompared, gaps, lines, accept_loss=accept_loss, chosen=to is not None)
    unread_nodes = [
        name for name, state in candidates.items() if state.held and state.io == "No" and not state.received
    ]
    if unread_nodes and not accept_loss:
        message = f"{', '.join(unread_nodes)} might have acknowledged writes that no other node has"
        hint = (
            f"let it apply these writes: cluster db release {unread_nodes[0]}; or accept their loss: --accept-loss"
        )
        raise refusal_error(
            message, "it restarted while it was held, so it has not read its relay log:", hint, lines
        )
    node = to or best_candidate(candidates, live.nodes)
    refuse_held(candidates, node, lines)
    delayed = [name for name in candidates if name not in nodes_without_delay(candidates, candidates)]
    stakes = [
        *(f"writes that only {other} received will be lost" for other in (*uncompared, *unread_nodes)),
        *(f"{sentence}, which will be lost" for sentence in gaps if sentence.startswith(f"{node} ")),
        *warnings_if_running(live, states, old),
        f"to bring {old} back later, run `cluster rejoin {old}`",
    ]
    description = (
        f"promote {node} in place of {old} (last change received: {candidates[node].latest_position or 'none'})"
    )
    if node in delayed:
        description += f"; {node} is delayed, and will apply {candidates[node].unapplied_count} transactions first"
    details = {"from": old, "chosen": to is not None, "candidates": list(candidates), "delayed": delayed}
    return Plan(node, description, lines, "; ".join(stakes), {**details, "diverged": bool(gaps)})


def refuse_unpromotable(to: str | None, old: str, compared: Candidates, lines: tuple[str, ...]) -> None:
    """Raise ClusterError if the requested node cannot be promoted, or if no node can."""
    if to == old:
        raise refusal_error(
            f"{to} cannot be promoted", f"{old} is the lost primary:", "choose another node", lines
        )
    if not compared or (to is not None and to not in compared):
        message = f"{to} cannot be promoted" if to else "no node can be promoted"
        raise refusal_error(message, "a new primary must be reachable and have data:", UNREACHABLE_HINT, lines)


def refuse_outdated(to: str | None, candidates: Candidates, lines: tuple[str, ...]) -> None:
    """Raise ClusterError if the requested node is a former primary that lacks later writes."""
    if to is not None and to not in candidates:
        reason = "it has no replication source, and lacks writes that others received:"
        raise refusal_error(f"{to} cannot be promoted", reason, "choose another node", lines)


def refuse_loss(
    uncompared: Sequence[str], gaps: Sequence[str], lines: tuple[str, ...], *, accept_loss: bool, chosen: bool
) -> None:
    """Raise ClusterError if writes could be lost and the operator has not accepted that.

    Args:
        uncompared: The nodes whose positions cannot be compared. They may have received more changes.
        gaps: One sentence per node about the writes that it lacks. Empty if some node has all writes.
        lines: One line about the state of each node.
        accept_loss: Whether the operator gave --accept-loss.
        chosen: Whether the operator named the new primary with --to.
    """
    if uncompared and not accept_loss:
        message = f"{', '.join(uncompared)} might have acknowledged writes that no other node has"
        hint = f"{UNREACHABLE_HINT}; or accept their loss: --accept-loss"
        raise refusal_error(message, "it did not answer, or holds no data:", hint, lines)
    if gaps and not (chosen and accept_loss):
        reason = "the nodes diverged: " + "; ".join(gaps)
        hint = "choose the node whose writes are kept: --to NODE --accept-loss"
        raise refusal_error("no node has all remaining writes", reason, hint, lines)


def refuse_held(candidates: Candidates, node: str, lines: tuple[str, ...]) -> None:
    """Raise ClusterError if the failover needs changes from a node that `cluster db hold` has paused.

    That is the case if the paused node is the new primary, or has received changes that the new primary lacks.
    """
    latest = candidates[node].latest_position
    for name, state in candidates.items():
        if state.held and (name == node or positions.distance(state.latest_position, latest)):
            hint = f"resume it: cluster db release {name}"
            raise refusal_error(
                f"{name} must first apply the changes that it received", "it is held:", hint, lines
            )


def carry_out(live: LiveDatabase, plan: Plan) -> None:
    """Stop the old primary, compare the replicas, promote the best one, and make the others replicate from it."""
    old = str(plan.details["from"])
    received = stop_replication(live, old, plan.details["candidates"])
    latest = received[plan.node] if plan.details["diverged"] else latest_position(live, received)
    node = choose_and_catch_up(live, plan, received, latest)
    promote_when_applied(live, node, latest)
    redirect(live, [name for name in live.nodes if name not in (node, old)], old, node)
    rejoin_command = command_line(live.workspace, f"rejoin {old}")
    live.report("", f"{node} accepts writes for {live.name}; to bring {old} back: {rejoin_command}")


def stop_replication(live: LiveDatabase, old: str, candidates: Sequence[str]) -> dict[str, str]:
    """Stop the old primary, and return the position up to which each candidate received changes."""
    results = live.on_all(
        [old, *candidates],
        lambda name: stop_old_primary(live, name) if name == old else stop_receiving(live, name),
    )
    return {name: results[name] for name in candidates}


def choose_and_catch_up(live: LiveDatabase, plan: Plan, received: Mapping[str, str], latest: str) -> str:
    """Return the node to promote, and make sure that it receives all changes up to the position `latest`.

    Another node might have received more changes than the node that the plan names, for example after the plan
    was made. Normally, the node with the most changes is then promoted instead. There are two exceptions: the
    node with the most changes is delayed, or the operator chose the planned node with --to. In both cases, the
    planned node fetches the missing changes and is promoted.
    """
    if not positions.distance(latest, received[plan.node]):
        return plan.node
    delayed: list[str] = plan.details["delayed"]
    source = min((name for name in received if received[name] == latest), key=lambda name: name in delayed)
    if not plan.details["chosen"] and source not in delayed:
        return source
    fetch_missing(live, plan.node, source, latest if source in delayed else "")
    return plan.node


def fetch_missing(live: LiveDatabase, node: str, source: str, goal: str) -> None:
    """Let a node fetch the changes that only `source` has.

    If `source` is delayed, it first applies its changes up to the position `goal`. For a `source` without a delay,
    the caller passes an empty `goal`.
    """
    if goal:
        live.report(source, f"applying its delayed changes now, so that {node} can fetch them")
        run_step(live, source, "apply", goal, seconds=APPLY_SECONDS)
    run_step(live, node, "follow", source, seconds=120)


def latest_position(live: LiveDatabase, received: Mapping[str, str]) -> str:
    """Return the furthest position that any node received. Raises ClusterError if no node has all changes."""
    if gaps := positions.describe_divergence(received):
        reason = f"the nodes diverged: {'; '.join(gaps)}; writes are stopped"
        hint = f"choose the node whose writes are kept: cluster failover {live.name} --to NODE --accept-loss"
        raise refusal_error("no node has all remaining writes", reason, hint)
    return positions.most_advanced(received.values())


def stop_old_primary(live: LiveDatabase, old: str) -> str:
    """Stop the old primary's server if the node is reachable. Return "stopped" or "unknown"."""
    try:
        run_step(live, old, "halt", seconds=HALT_SECONDS)
    except ClusterError as error:
        live.report(old, f"cannot be stopped ({error.why})")
        return "unknown"
    live.report(old, "its server has been stopped")
    return "stopped"


def stop_receiving(live: LiveDatabase, node: str) -> str:
    """Make a node stop receiving changes, and return the position up to which it has received them."""
    result = run_step(live, node, "stop_receiving", seconds=60)
    # Combine both fields, because the node may have an older version of the program that runs this step. If the
    # node has no replication source, older versions report its position in `received` and omit `position`.
    return positions.combine((str(result["received"] or ""), str(result.get("position", ""))))


def promote_when_applied(live: LiveDatabase, node: str, goal: str) -> None:
    """Promote a node after it has applied all changes up to the position `goal`. Report its progress meanwhile."""

    def promote() -> None:
        run_step(live, node, "promote", goal or "''", seconds=APPLY_SECONDS)

    def report() -> None:
        state = node_states(live)[node]
        if state and not state.acts_as_primary:
            live.report(node, f"{positions.distance(goal, state.position)} transactions to apply")

    run_with_progress(promote, report, REPORT_SECONDS)
