"""Use the states of all nodes to decide which node starts a MySQL group. These are pure functions.

The rule is from the MySQL manual, "Restarting a Group": the group is started by a member that has every
transaction that any other member has. Both executed and received transactions count. All nodes must respond,
because an unreachable node might have more transactions.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from cluster_node.mysql.gtid_sets import GtidSet, union

MOVE_COMMAND = "systemctl stop mysql && mv /var/lib/mysql /var/lib/mysql.old"


@dataclass(frozen=True)
class NodeState:
    """The state of a node.

    Attributes:
        state: Its member_state; empty if its server is not running.
        live: Whether it sees a group with a majority and a primary.
        has: The GTID set of its executed and received transactions.
        new: Whether it has no user data and has never been in this group.
        foreign: Whether it has user data but was never in this group. Such data may have no GTIDs.
        has_health_check: Whether its health check for load balancers is set up. A new node has none yet.
    """

    state: str = ""
    live: bool = False
    has: str = ""
    new: bool = False
    foreign: bool = False
    has_health_check: bool = False

    @property
    def transactions(self) -> GtidSet:
        """Return all transactions of the node."""
        return GtidSet.parse(self.has)


@dataclass(frozen=True)
class Plan:
    """Which node starts the group.

    Attributes:
        first: The node that starts the group; empty if the group is already running.
        refused: The reason why the group must not be started; empty if there is no such reason.
    """

    first: str = ""
    refused: str = ""


def plan_bootstrap(states: Mapping[str, NodeState], members: Sequence[str]) -> Plan:
    """Return which node starts the group.

    Args:
        states: The state of each node that responded.
        members: All nodes, in a fixed order.
    """
    if any(node.live for node in states.values()):
        return Plan()
    if unreachable := [name for name in members if name not in states]:
        return Plan(
            refused=f"no node is in a group, and {', '.join(unreachable)} did not respond: "
            f"it may have writes that the others do not have. State of the others: {describe_states(states)}. "
            "Nothing was started. Make all nodes of the database reachable, then run `cluster up` again. "
            "If a node is permanently lost: cluster recover --without NODE"
        )
    with_data = {name: node for name, node in states.items() if not node.new}
    if not with_data:
        return Plan(first=members[0])
    if len(with_data) > 1 and (foreign := [name for name, node in with_data.items() if node.foreign]):
        return Plan(refused=f"{' and '.join(foreign)} {describe_conflict(foreign)}")
    if first := find_complete_node(with_data, members):
        return Plan(first=first)
    return Plan(
        refused=f"no node has the transactions of all nodes: {describe_missing(with_data)}. Nothing was started. "
        "Choose the writes to keep: cluster recover --dry-run shows them, and "
        "cluster recover --without NODE excludes a node"
    )


def describe_conflict(nodes: Sequence[str]) -> str:
    """Return why nodes must not start or join the group: their data would be lost or differ from the group's."""
    verb = "has" if len(nodes) == 1 else "have"
    return (
        f"{verb} databases from before the cluster, and only one node's data can be kept. Nothing was deleted. "
        "Choose the node whose data is kept, and import dumps of the other databases there if you need them. "
        f"On each other node: {MOVE_COMMAND}; then run `cluster up` again"
    )


def copy_receivers(states: Mapping[str, NodeState], decision: Plan, members: Sequence[str]) -> list[str]:
    """Return the empty nodes, in the order in which they receive a copy of the data; [] if all nodes are new."""
    if decision.first and states[decision.first].new:
        return []
    return [name for name in members if name in states and states[name].new and name != decision.first]


def find_complete_node(states: Mapping[str, NodeState], members: Sequence[str]) -> str:
    """Return the first node that has all transactions of all nodes, or an empty string if there is none."""
    everything = union(node.transactions for node in states.values())
    complete = (name for name in members if name in states and everything <= states[name].transactions)
    return next(complete, "")


def extra_transactions(node: NodeState, states: Mapping[str, NodeState]) -> GtidSet:
    """Return the transactions that only this node has. The group rejects a node with such transactions."""
    group = union(state.transactions for state in states.values() if state.live)
    return GtidSet() if node.new else node.transactions - group


def describe_states(states: Mapping[str, NodeState]) -> str:
    """Describe the transactions of all nodes."""
    return "; ".join(
        f"{name} {'never had data' if node.new else f'has {node.transactions}'}" for name, node in states.items()
    )


def describe_missing(states: Mapping[str, NodeState]) -> str:
    """Describe the transactions that each node lacks."""
    everything = union(node.transactions for node in states.values())
    return "; ".join(
        f"{name} lacks {everything - node.transactions}"
        for name, node in states.items()
        if not everything <= node.transactions
    )
