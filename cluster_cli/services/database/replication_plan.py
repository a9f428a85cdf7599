"""Choose a database's primary and each replica's action, based on the nodes' states. This module does no I/O.

A node that accepts writes remains the primary. If no node accepts writes, a primary is chosen only if all nodes
replied and one of them has all writes. The plan relies on a guarantee from "Semisynchronous Replication" in
MariaDB's documentation: an acknowledged write is on the primary, and at least one replica has received it.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from cluster_cli.services.database.replication_node import (
    TWO_WRITERS_HINT,
    NodeState,
    describe_state,
    nodes_without_delay,
)
from cluster_node.mysql import positions

MOVE_DATA_HINT = (
    "`systemctl stop mariadb && mv /var/lib/mysql /var/lib/mysql.old` (with MySQL, the unit is `mysql`). "
    "Then run `cluster up` again"
)
STAY, ATTACH, COPY, REFUSE = "stay", "attach", "copy", "refuse"


@dataclass(frozen=True)
class ReplicaAction:
    """The action that the plan assigns to one replica.

    Attributes:
        kind: STAY to keep replicating, ATTACH to start replicating, COPY to receive a full copy of the data first,
            or REFUSE to leave the node unchanged and fail.
        node: The node from which the replica replicates or receives the copy.
        reason: The reason, if `kind` is REFUSE.
    """

    kind: str
    node: str = ""
    reason: str = ""


@dataclass(frozen=True)
class Plan:
    """The choice of the primary, and the actions of all nodes.

    Attributes:
        primary: The node that accepts writes, or would accept them if the database were not fenced (deliberately
            kept from accepting writes).
        enables_writes: Whether the primary has to start accepting writes.
        is_new: Whether the database is new, because no node has data.
        fetch_from: The node from which the primary must first fetch its missing writes; empty if none are missing.
        actions: The action of each replica, by node name.
        refused: Why no node may be changed; empty if the plan can be carried out.
    """

    primary: str = ""
    enables_writes: bool = False
    is_new: bool = False
    fetch_from: str = ""
    actions: Mapping[str, ReplicaAction] = field(default_factory=dict)
    refused: str = ""


def make_plan(states: Mapping[str, NodeState], members: Sequence[str]) -> Plan:
    """Choose the primary, and decide what each node does.

    Args:
        states: The state of each node that replied.
        members: All nodes, in a fixed order.
    """
    foreign = [name for name in members if name in states and states[name].foreign]
    if foreign and sum(not node.blank for node in states.values()) > 1:
        verb = "has" if len(foreign) == 1 else "have"
        reason = (
            f"{' and '.join(foreign)} {verb} databases that were created outside the cluster, "
            "and only one node's data can be kept"
        )
        return refused_plan(
            reason,
            states,
            members,
            f"choose the node whose data to keep. On every other node, run {MOVE_DATA_HINT}",
        )
    writers = [name for name in members if name in states and states[name].acts_as_primary]
    if len(writers) > 1:
        return refused_plan(
            f"{' and '.join(writers)} both accept writes",
            states,
            members,
            TWO_WRITERS_HINT,
        )
    fenced = [name for name in states if states[name].is_fenced_primary]
    if not writers and len(fenced) == 1:
        writers = fenced
    if writers:
        return Plan(primary=writers[0], actions=replica_actions(states, members, writers[0]))
    if unreachable := [name for name in members if name not in states]:
        reason = (
            f"no node accepts writes, and {', '.join(unreachable)} did not answer. "
            "A node that does not answer may have writes that the other nodes lack"
        )
        return refused_plan(
            reason,
            states,
            members,
            "run `cluster up` when all nodes are reachable. If a node is lost, run `cluster failover`",
        )
    return plan_without_primary(states, members)


def plan_without_primary(states: Mapping[str, NodeState], members: Sequence[str]) -> Plan:
    """Return the plan for the case that all nodes replied, but none accepts writes."""
    with_data = [name for name in members if not states[name].blank]
    if not with_data:
        chosen = members[0]
        actions = {name: ReplicaAction(COPY, chosen) for name in members if name != chosen}
        return Plan(primary=chosen, enables_writes=True, is_new=True, actions=actions)
    roots = [name for name in with_data if states[name].follows_nobody]
    candidates = [
        name for name in roots if all(states[other].follows == name for other in with_data if other != name)
    ]
    if len(candidates) != 1:
        return refused_plan(
            "no node accepts writes, and there is no node that all other nodes follow",
            states,
            members,
            FAILOVER_HINT,
        )
    primary = candidates[0]
    ahead = [
        name for name in with_data if not positions.contains(states[primary].history, states[name].latest_position)
    ]
    if not ahead:
        return Plan(primary=primary, enables_writes=True, actions=replica_actions(states, members, primary))
    latest = max(
        ahead,
        key=lambda name: (
            positions.distance(states[name].latest_position, ""),
            not states[name].delay,
            -members.index(name),
        ),
    )
    if not can_supply_writes(states, latest, primary):
        reason = f"{latest} has received writes that {primary} does not have"
        return refused_plan(reason, states, members, FAILOVER_HINT)
    return Plan(
        primary=primary,
        enables_writes=True,
        fetch_from=latest,
        actions=replica_actions(states, members, primary, fetch_from=latest),
    )


def can_supply_writes(states: Mapping[str, NodeState], source: str, primary: str) -> bool:
    """Return whether the replica `source` can send the primary the writes that the primary lost in a crash.

    For this, `source` must have every write that the primary still has, and the SQL thread of `source` must run.
    """
    node = states[source]
    return node.running and node.sql == "Yes" and positions.contains(node.history, states[primary].position)


def replica_actions(
    states: Mapping[str, NodeState], members: Sequence[str], primary: str, fetch_from: str = ""
) -> dict[str, ReplicaAction]:
    """Return the action of each node other than the primary.

    If the primary first fetches missing writes from another node, `fetch_from` is that node. The replicas are then
    compared with that node's GTID history instead of the primary's.
    """
    history = states[fetch_from or primary].history
    goal = states[fetch_from].latest_position if fetch_from else ""
    donor = copy_source(states, members, primary)
    return {
        name: replica_action(name, states[name], primary, donor, (history, goal))
        for name in members
        if name in states and name != primary
    }


def replica_action(
    name: str, node: NodeState, primary: str, donor: str, history_and_goal: tuple[str, str]
) -> ReplicaAction:
    """Return the action of one replica.

    `history_and_goal` is a pair: the GTID history with which the replica is compared, and the position that the
    primary will reach by fetching its missing writes. The position is empty if the primary fetches nothing.
    """
    if node.blank:
        return ReplicaAction(COPY, donor)
    if not node.running:
        return ReplicaAction(REFUSE, reason=f"its server is not running: {node.why}")
    if node.held:
        if node.follows == primary and node.io == "Yes":
            return ReplicaAction(STAY)
        return ReplicaAction(REFUSE, reason=f"its replication is on hold. Next: cluster db release {name}")
    if node.follows == primary and node.replicates and not node.stale_password:
        return ReplicaAction(STAY)
    history, goal = history_and_goal
    if will_contain(history, goal, node.position) and (goal or not node.diverged):
        return ReplicaAction(ATTACH, primary)
    extra_writes = ", ".join(positions.missing_transactions(node.history, history))
    if node.diverged and not extra_writes:  # the primary may have purged binary logs that the node still needs
        reason = f"it cannot continue to replicate from {primary} ({node.error})"
    else:
        reason = f"it has writes that {primary} does not have ({extra_writes or node.error})"
    return ReplicaAction(REFUSE, reason=f"{reason}. Next: cluster rejoin {name}")


def will_contain(history: str, goal: str, position: str) -> bool:
    """Return whether `history` contains `position`, or will contain it after reaching the position `goal`."""
    return positions.contains(history, position) or (bool(goal) and positions.distance(position, goal) == 0)


def copy_source(states: Mapping[str, NodeState], members: Sequence[str], primary: str) -> str:
    """Return the node from which empty nodes copy the data: a healthy, undelayed replica, or else the primary."""
    without_delay = [name for name in nodes_without_delay(states, members) if name != primary]
    healthy = [name for name in without_delay if states[name].follows == primary and states[name].replicates]
    return healthy[-1] if healthy else primary


FAILOVER_HINT = "run `cluster failover`, which compares all nodes and shows the writes that would be lost"


def refused_plan(reason: str, states: Mapping[str, NodeState], members: Sequence[str], hint: str) -> Plan:
    """Return a plan that does nothing. Its message gives the reason, each node's state and the next command."""
    evidence = "; ".join(describe_state(name, states.get(name)) for name in members)
    return Plan(refused=f"{reason}. State of the nodes: {evidence}. No data was changed. Next: {hint}")
