"""Decide which node is the primary and what the others do, from the states of all nodes. These are pure functions.

A node that takes writes remains the primary. If there is none, a new one is chosen only if all nodes answered and
one of them has all writes. The plan relies on a guarantee in MariaDB's documentation, "Semisynchronous
Replication": an acknowledged write is on the primary, and at least one replica has received it.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from cluster_cli.services.database.replication_node import (
    TWO_WRITERS_HINT,
    NodeState,
    nodes_without_delay,
    shown,
)
from cluster_node.mysql import positions

MOVE_DATA = (
    "systemctl stop mariadb && mv /var/lib/mysql /var/lib/mysql.old (the MySQL unit is mysql); "
    "then run `cluster up` again"
)
STAY, ATTACH, COPY, REFUSE = "stay", "attach", "copy", "refuse"


@dataclass(frozen=True)
class Part:
    """What one replica does.

    Attributes:
        kind: STAY to keep replicating, ATTACH to start replicating, COPY to receive all data first, or REFUSE to
            leave the node unchanged and fail.
        node: The node from which it replicates or receives the copy.
        why: The reason, if `kind` is REFUSE.
    """

    kind: str
    node: str = ""
    why: str = ""


@dataclass(frozen=True)
class Plan:
    """What each node does.

    Attributes:
        primary: The node that takes writes, or would take them if the database were not fenced.
        opens: Whether the primary has to start taking writes.
        first: Whether the database is new, because no node has data.
        fetch: The node from which the primary first fetches writes that it lacks; empty if it lacks none.
        parts: What each of the other nodes does, by node.
        refused: Why nothing may be done; empty if the plan can be carried out.
    """

    primary: str = ""
    opens: bool = False
    first: bool = False
    fetch: str = ""
    parts: Mapping[str, Part] = field(default_factory=dict)
    refused: str = ""


def plan(states: Mapping[str, NodeState], members: Sequence[str]) -> Plan:
    """Return what each node does.

    Args:
        states: The state of each node that answered.
        members: All nodes, in a fixed order.
    """
    foreign = [name for name in members if name in states and states[name].foreign]
    if foreign and sum(not node.blank for node in states.values()) > 1:
        has = "has" if len(foreign) == 1 else "have"
        reason = (
            f"{' and '.join(foreign)} {has} databases from before the cluster, "
            "and only one node's data can be kept"
        )
        return refused_plan(
            reason, states, members, f"choose the node whose data is kept; on each other node: {MOVE_DATA}"
        )
    writers = [name for name in members if name in states and states[name].leads]
    if len(writers) > 1:
        return refused_plan(
            f"{' and '.join(writers)} both take writes",
            states,
            members,
            TWO_WRITERS_HINT,
        )
    fenced = [name for name in states if states[name].is_fenced_primary]
    if not writers and len(fenced) == 1:
        writers = fenced
    if writers:
        return Plan(primary=writers[0], parts=parts(states, members, writers[0]))
    if silent := [name for name in members if name not in states]:
        reason = (
            f"no node takes writes, and {', '.join(silent)} did not answer: it may have writes that are missing "
            "on the others"
        )
        return refused_plan(
            reason, states, members, "cluster up when all nodes are reachable; if one is lost: cluster failover"
        )
    return plan_without_primary(states, members)


def plan_without_primary(states: Mapping[str, NodeState], members: Sequence[str]) -> Plan:
    """Return the plan if no node takes writes and all nodes answered."""
    with_data = [name for name in members if not states[name].blank]
    if not with_data:
        chosen = members[0]
        others = {name: Part(COPY, chosen) for name in members if name != chosen}
        return Plan(primary=chosen, opens=True, first=True, parts=others)
    roots = [name for name in with_data if states[name].follows_nobody]
    candidates = [
        name for name in roots if all(states[other].follows == name for other in with_data if other != name)
    ]
    if len(candidates) != 1:
        return refused_plan(
            "no node takes writes, and no node is the primary of all others", states, members, FAILOVER_HINT
        )
    primary = candidates[0]
    ahead = [
        name for name in with_data if not positions.contains(states[primary].history, states[name].latest_position)
    ]
    if not ahead:
        return Plan(primary=primary, opens=True, parts=parts(states, members, primary))
    latest = max(
        ahead,
        key=lambda name: (
            positions.distance(states[name].latest_position, ""),
            not states[name].delay,
            -members.index(name),
        ),
    )
    if not can_supply(states, latest, primary):
        what = f"{latest} has received writes that {primary} does not have"
        return refused_plan(what, states, members, FAILOVER_HINT)
    return Plan(primary=primary, opens=True, fetch=latest, parts=parts(states, members, primary, after=latest))


def can_supply(states: Mapping[str, NodeState], source: str, primary: str) -> bool:
    """Return whether `source` has received, and can send back, the writes that the primary lost in a crash.

    The source must have all other writes of the primary, and its SQL thread must run.
    """
    node = states[source]
    return node.running and node.sql == "Yes" and positions.contains(node.history, states[primary].position)


def parts(
    states: Mapping[str, NodeState], members: Sequence[str], primary: str, after: str = ""
) -> dict[str, Part]:
    """Return what each node other than the primary does.

    If the primary first fetches missing writes from another node, `after` is that node. The nodes are then
    compared with the history of `after` instead of the primary's.
    """
    history = states[after or primary].history
    goal = states[after].latest_position if after else ""
    donor = copy_source(states, members, primary)
    return {
        name: part(name, states[name], primary, donor, (history, goal))
        for name in members
        if name in states and name != primary
    }


def part(name: str, node: NodeState, primary: str, donor: str, history_and_goal: tuple[str, str]) -> Part:
    """Return what one node does.

    `history_and_goal` has the GTID history with which the node is compared, and a position that this history will
    soon include.
    """
    if node.blank:
        return Part(COPY, donor)
    if not node.running:
        return Part(REFUSE, why=f"its server is not running: {node.why}")
    if node.held:
        if node.follows == primary and node.io == "Yes":
            return Part(STAY)
        return Part(REFUSE, why=f"its replication is held. Next: cluster db release {name}")
    if node.follows == primary and node.replicates and not node.stale_password:
        return Part(STAY)
    history, goal = history_and_goal
    if includes(history, goal, node.position) and (goal or not node.diverged):
        return Part(ATTACH, primary)
    own = ", ".join(positions.missing(node.history, history))
    if node.diverged and not own:  # the node may be too far behind: the primary has deleted the logs it needs
        why = f"it cannot continue to replicate from {primary} ({node.error})"
    else:
        why = f"it has writes that {primary} does not have ({own or node.error})"
    return Part(REFUSE, why=f"{why}. Next: cluster rejoin {name}")


def includes(history: str, goal: str, position: str) -> bool:
    """Return whether a position is in a history, or will be when the history has reached the goal."""
    return positions.contains(history, position) or (bool(goal) and positions.distance(position, goal) == 0)


def copy_source(states: Mapping[str, NodeState], members: Sequence[str], primary: str) -> str:
    """Return the node that sends copies: a healthy replica without delay if possible, else the primary."""
    without_delay = [name for name in nodes_without_delay(states, members) if name != primary]
    healthy = [name for name in without_delay if states[name].follows == primary and states[name].replicates]
    return healthy[-1] if healthy else primary


FAILOVER_HINT = "cluster failover, which compares all nodes and shows the writes that would be lost"


def refused_plan(what: str, states: Mapping[str, NodeState], members: Sequence[str], hint: str) -> Plan:
    """Return a plan that does nothing, with the reason, the states of the nodes and the next command."""
    evidence = "; ".join(shown(name, states.get(name)) for name in members)
    return Plan(refused=f"{what}. State of the nodes: {evidence}. No data was changed. Next: {hint}")
