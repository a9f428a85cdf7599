"""After the loss of the primary, promote the replica that received the most changes.

A write is acknowledged when any one replica has received it, even if that replica has not applied it. So all
replicas are compared, and the new primary first applies its relay log.
"""

from collections.abc import Mapping, Sequence

from cluster_cli.base.errors import ClusterError
from cluster_cli.databases.background import run_with_progress
from cluster_cli.databases.live import Live
from cluster_cli.databases.plan import Plan, refuse_unknown, refused
from cluster_cli.databases.replication.candidates import (
    best_candidate,
    comparable,
    lost_primary,
    promotable,
    warnings_if_running,
)
from cluster_cli.databases.replication.nodes import evidence, node_states, step
from cluster_cli.databases.replication.switchover import redirect
from cluster_cli.render.workspace import command_line
from cluster_cli.services.database.replication_node import NodeState, nodes_without_delay
from cluster_node.mysql import positions

HALT_SECONDS = 20.0
APPLY_SECONDS = 86400  # practically no limit, because the step on the node gives up if it makes no progress
REPORT_SECONDS = 2.0
REACH_HINT = "make it reachable: cluster up --only database"
Candidates = Mapping[str, NodeState]


def make_plan(live: Live, to: str | None, accept_loss: bool) -> Plan:
    """Return the plan with the new primary. Raises ClusterError on a risk of lost writes, unless `accept_loss`."""
    if to is not None:
        refuse_unknown(live, to)
    states = node_states(live)
    lines, old = evidence(states), lost_primary(live, states)
    known = comparable(states, old)
    candidates = promotable(known)
    refuse_impossible(to, old, known, lines)
    refuse_outdated(to, candidates, lines)
    unknown = [node for node in live.nodes if node != old and node not in known]
    missing = positions.divergence({name: state.latest_position for name, state in candidates.items()})
    refuse_loss(unknown, missing, lines, accept_loss=accept_loss, chosen=to is not None)
    unread = [name for name, state in candidates.items() if state.held and state.io == "No" and not state.received]
    if unread and not accept_loss:
        what = f"{', '.join(unread)} might have acknowledged writes that no other node has"
        hint = f"let it apply them: cluster db release {unread[0]}; or accept their loss: --accept-loss"
        raise refused(what, "it restarted while it was held, so its relay log is not read:", hint, lines)
    node = to or best_candidate(candidates, live.nodes)
    refuse_held(candidates, node, lines)
    delayed = [name for name in candidates if name not in nodes_without_delay(candidates, candidates)]
    stakes = [
        *(f"writes that only {other} received are lost" for other in (*unknown, *unread)),
        *(f"{sentence}, which is lost" for sentence in missing if sentence.startswith(f"{node} ")),
        *warnings_if_running(live, states, old),
        f"{old} returns with `cluster rejoin {old}`",
    ]
    will = (
        f"promote {node}, which received up to {candidates[node].latest_position or 'nothing'}, in place of {old}"
    )
    if node in delayed:
        will += f"; it is delayed, and applies {candidates[node].waiting} transactions first"
    details = {"from": old, "chosen": to is not None, "candidates": list(candidates), "delayed": delayed}
    return Plan(node, will, lines, "; ".join(stakes), {**details, "diverged": bool(missing)})


def refuse_impossible(to: str | None, old: str, known: Candidates, lines: tuple[str, ...]) -> None:
    """Raise ClusterError if the requested node cannot be promoted, or if no node can."""
    if to == old:
        raise refused(f"{to} cannot be promoted", f"{old} is the lost primary:", "choose another node", lines)
    if not known or (to is not None and to not in known):
        what = f"{to} cannot be promoted" if to else "no node can be promoted"
        raise refused(what, "a new primary must have data and answer:", REACH_HINT, lines)


def refuse_outdated(to: str | None, candidates: Candidates, lines: tuple[str, ...]) -> None:
    """Raise ClusterError if the requested node is a former primary that lacks later writes."""
    if to is not None and to not in candidates:
        why = "it follows no node, and lacks writes that others received:"
        raise refused(f"{to} cannot be promoted", why, "choose another node", lines)


def refuse_loss(
    unknown: Sequence[str], missing: Sequence[str], lines: tuple[str, ...], *, accept_loss: bool, chosen: bool
) -> None:
    """Raise ClusterError if writes could be lost and the operator has not accepted that.

    Args:
        unknown: The nodes that cannot be compared, and so may have received more changes.
        missing: Sentences that say what each node lacks; empty if some node has all writes.
        lines: One line about the state of each node.
        accept_loss: Whether the operator gave --accept-loss.
        chosen: Whether the operator named the new primary.
    """
    if unknown and not accept_loss:
        what = f"{', '.join(unknown)} might have acknowledged writes that no other node has"
        hint = f"{REACH_HINT}; or accept their loss: --accept-loss"
        raise refused(what, "it did not answer, or holds no data:", hint, lines)
    if missing and not (chosen and accept_loss):
        why = "the nodes diverged: " + "; ".join(missing)
        hint = "choose the node whose writes are kept: --to NODE --accept-loss"
        raise refused("no node has all remaining writes", why, hint, lines)


def refuse_held(candidates: Candidates, node: str, lines: tuple[str, ...]) -> None:
    """Raise ClusterError if the new primary needs changes that a node on hold has not applied."""
    latest = candidates[node].latest_position
    for name, state in candidates.items():
        if state.held and (name == node or positions.distance(state.latest_position, latest)):
            hint = f"resume it: cluster db release {name}"
            raise refused(f"{name} must first apply what it received", "it is held:", hint, lines)


def carry_out(live: Live, plan: Plan) -> None:
    """Stop the old primary, compare the replicas, promote the best one, and let all others follow it."""
    old = str(plan.details["from"])
    received = stop_replication(live, old, plan.details["candidates"])
    latest = received[plan.node] if plan.details["diverged"] else latest_position(live, received)
    node = complete_node(live, plan, received, latest)
    promote_when_applied(live, node, latest)
    redirect(live, [name for name in live.nodes if name not in (node, old)], old, node)
    back = command_line(live.workspace, f"rejoin {old}")
    live.tell("", f"{node} takes the writes of {live.name}; to bring {old} back: {back}")


def stop_replication(live: Live, old: str, candidates: Sequence[str]) -> dict[str, str]:
    """Stop the old primary, and return the position up to which each candidate received changes."""
    answers = live.on_all(
        [old, *candidates],
        lambda name: stop_old_primary(live, name) if name == old else stop_receiving(live, name),
    )
    return {name: answers[name] for name in candidates}


def complete_node(live: Live, plan: Plan, received: Mapping[str, str], latest: str) -> str:
    """Return the node to promote, and make sure that it receives all changes up to the position `latest`.

    If another node is ahead of the planned one by now, it is promoted instead. But if the node that is ahead is
    delayed, or the operator named the planned node, the planned node fetches the missing changes and is promoted.
    """
    if not positions.distance(latest, received[plan.node]):
        return plan.node
    delayed: list[str] = plan.details["delayed"]
    source = min((name for name in received if received[name] == latest), key=lambda name: name in delayed)
    if not plan.details["chosen"] and source not in delayed:
        return source
    fetch_missing(live, plan.node, source, latest if source in delayed else "")
    return plan.node


def fetch_missing(live: Live, node: str, ahead: str, goal: str) -> None:
    """Let a node fetch changes that only the node `ahead` has.

    If `ahead` is delayed, it must first apply its changes up to the position `goal`. Otherwise `goal` is empty.
    """
    if goal:
        live.tell(ahead, f"applying its delayed changes now, so that {node} can fetch them")
        step(live, ahead, "apply", goal, seconds=APPLY_SECONDS)
    step(live, node, "follow", ahead, seconds=120)


def latest_position(live: Live, received: Mapping[str, str]) -> str:
    """Return the position of the node that received most. Raises ClusterError if no node has all changes."""
    if lacks := positions.divergence(received):
        why = f"the nodes diverged: {'; '.join(lacks)}; writes are stopped"
        hint = f"choose the node whose writes are kept: cluster failover {live.name} --to NODE --accept-loss"
        raise refused("no node has all remaining writes", why, hint)
    return positions.furthest(received.values())


def stop_old_primary(live: Live, old: str) -> str:
    """Stop the server of the old primary if it is reachable. Return "stopped" or "unknown"."""
    try:
        step(live, old, "halt", seconds=HALT_SECONDS)
    except ClusterError as error:
        live.tell(old, f"cannot be stopped ({error.why})")
        return "unknown"
    live.tell(old, "its server is stopped")
    return "stopped"


def stop_receiving(live: Live, node: str) -> str:
    """Stop receiving on a node, and return the position up to which it received changes."""
    answer = step(live, node, "stop_receiving", seconds=60)
    # On a node without a replication source, older versions of the node's program return no `position`, and report
    # the node's position as `received`.
    return positions.joined((str(answer["received"] or ""), str(answer.get("position", ""))))


def promote_when_applied(live: Live, node: str, goal: str) -> None:
    """Promote a node when it has applied all changes up to a position, and report its progress."""

    def promote() -> None:
        step(live, node, "promote", goal or "''", seconds=APPLY_SECONDS)

    def report() -> None:
        state = node_states(live)[node]
        if state and not state.leads:
            live.tell(node, f"{positions.distance(goal, state.position)} transactions to apply")

    run_with_progress(promote, report, REPORT_SECONDS)
