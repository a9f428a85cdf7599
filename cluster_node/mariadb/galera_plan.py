"""Use the states of all nodes to decide which node starts a Galera group. These are pure functions.

The rule is from the documentation of Galera, "Crash Recovery": the node with the highest seqno starts the group.
The seqno is the sequence number of the node's last write. It must be known for every node, because a node that
does not respond might have newer writes than the others.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

NO_GROUP = "00000000-0000-0000-0000-000000000000"
MOVE_COMMAND = "systemctl stop mariadb && mv /var/lib/mysql /var/lib/mysql.old"


@dataclass(frozen=True)
class NodeState:
    """The state of a node.

    Attributes:
        running: Whether its unit is active or starting.
        status: The value of wsrep_cluster_status, or "Inconsistent"; empty if the server does not respond.
        group: The UUID of the group that its data belongs to; NO_GROUP if it was never in a group.
        seqno: The position of its data in that group; -1 if it was never in a group.
        alone: Whether its server runs without Galera, or as the only member of a group with another name.
        data: A description of its data, if the node is outside the group; empty if it has none.
        joined: Whether that data belongs to a database that `cluster` created.
    """

    running: bool
    status: str = ""
    group: str = NO_GROUP
    seqno: int = -1
    alone: bool = False
    data: str = ""
    joined: bool = False

    @property
    def new(self) -> bool:
        """Return whether the node has never been in a group."""
        return self.group == NO_GROUP

    @property
    def foreign(self) -> bool:
        """Return whether the node has data that does not belong to a database that `cluster` created."""
        return bool(self.data) and not self.joined


@dataclass(frozen=True)
class Plan:
    """Which node starts the group.

    Attributes:
        first: The node that starts the group; empty if the group is already running.
        refused: The reason why the group must not be started; empty if there is no such reason.
        unreachable: The nodes that did not respond, if that is the reason in `refused`.
        empty: Whether the group is new, and no node has any data.
    """

    first: str = ""
    refused: str = ""
    unreachable: tuple[str, ...] = ()
    empty: bool = False


def plan_bootstrap(states: Mapping[str, NodeState], members: Sequence[str]) -> Plan:
    """Return which node starts the group.

    Args:
        states: The state of each node that responded.
        members: All nodes, in a fixed order.
    """
    if any(node.status == "Primary" for node in states.values()):
        return Plan()
    unreachable = [name for name in members if name not in states]
    if unreachable:
        details = "; ".join(describe_state(name, node) for name, node in states.items())
        return Plan(
            refused=f"no node is in a primary component, and {', '.join(unreachable)} did not respond: "
            f"it may have writes that the others do not have. State of the others: {details}. "
            "Nothing was started. Make all nodes of the database reachable, then run `cluster up` again. "
            "If a node is permanently lost, use `cluster recover`.",
            unreachable=tuple(unreachable),
        )
    with_data = {name: node for name, node in states.items() if not node.new}
    if not with_data:
        with_databases = [name for name in members if states[name].data]
        return Plan(first=[*with_databases, *members][0], empty=not with_databases)
    groups = {node.group for node in with_data.values()}
    if len(groups) > 1:
        details = "; ".join(describe_state(name, node) for name, node in with_data.items())
        return Plan(
            refused=f"the nodes have data of different groups: {details}. Nothing was started. "
            "Rename the data directory on the nodes with the wrong data, then run `cluster up` again."
        )
    return Plan(first=max(members, key=lambda name: states[name].seqno))


def replaces_data(name: str, states: Mapping[str, NodeState], bootstrap_node: str) -> bool:
    """Return whether joining the group would replace data of the node `name`.

    `bootstrap_node` is the node that starts the group; it is empty if no node does.
    """
    state = states[name]
    running_groups = (node.group for node in states.values() if node.status == "Primary")
    group = next(running_groups, states[bootstrap_node].group if bootstrap_node in states else NO_GROUP)
    return bool(state.data) and name != bootstrap_node and (state.new or state.group != group)


def find_conflict(name: str, states: Mapping[str, NodeState]) -> str:
    """Return why a node must not start or join the group, or an empty string if it may.

    The node is refused if data that exists on only one node would be lost.
    """
    foreign = {other: node for other, node in states.items() if node.foreign}
    groups = {node.group for node in states.values() if not node.foreign and (node.joined or not node.new)}
    if groups:
        if name not in foreign or states[name].group in groups - {NO_GROUP}:
            return ""
        return (
            f"{name} has databases that the others do not have: {states[name].data}. They were not changed. "
            f"If you need them, import a dump of them into the database. Then, on {name}: {MOVE_COMMAND}; "
            "then run `cluster up` again"
        )
    if len({other if node.new else node.group for other, node in foreign.items()}) < 2:
        return ""
    details = "; ".join(f"{other} has {node.data}" for other, node in foreign.items())
    return (
        f"several nodes have different databases: {details}. They were not changed. "
        f"Choose the node whose data is kept. On each other node: {MOVE_COMMAND}; then run `cluster up` again"
    )


def describe_state(name: str, node: NodeState) -> str:
    """Return one phrase about the state of a node."""
    if node.new:
        return f"{name} was never in a group"
    return f"{name} is at {node.group}:{node.seqno}"
