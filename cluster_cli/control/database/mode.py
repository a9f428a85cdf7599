"""Define the functions that a replication mode provides for database commands such as `switchover`."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from cluster_cli.control.commands import Operation
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.restored_position import RestoredPosition
from cluster_cli.control.plan import Plan, Preparation
from cluster_cli.topology.databases import DATABASE_PORT

Evidence = tuple[str, ...]  # one line about the state of each node


@dataclass(frozen=True)
class Candidates:
    """The nodes to which a switchover can move the writes.

    Attributes:
        current: The node that accepts writes now, or None if it is unknown.
        backlog: For each candidate, the number of changes that it still has to apply.
        requirement: What a node must do to be a candidate, as a text that completes "it must ...".
    """

    evidence: Evidence
    current: str | None
    backlog: Mapping[str, int]
    requirement: str


@dataclass(frozen=True)
class Switchover:
    """The functions that move the writes to another node.

    Attributes:
        candidates: `candidates(live, to)` returns the possible new primaries. `to` is the node that the operator
            named, or None.
        backlog: `backlog(live, old, new)` returns the number of transactions that the new node must apply first,
            or None if it has nearly caught up.
        move: `move(live, old, new)` moves the writes.
    """

    candidates: Callable[[LiveDatabase, str | None], Candidates]
    backlog: Callable[[LiveDatabase, str | None, str], int | None]
    move: Callable[[LiveDatabase, str | None, str], None]


@dataclass(frozen=True)
class WriteState:
    """The servers whose writes are to be blocked or allowed.

    Attributes:
        unresponsive: The nodes that did not respond.
        node: The only node to change, or "" if all nodes are changed.
    """

    evidence: Evidence
    unresponsive: Sequence[str] = ()
    node: str = ""


@dataclass(frozen=True)
class Writes:
    """The functions that block and allow writes.

    Attributes:
        check_block: `check_block(live)` returns the servers on which to block writes. It raises ClusterError if
            writes cannot be blocked.
        block: `block(live, nodes)` blocks writes on these running nodes.
        check_allow: `check_allow(live)` returns the servers on which to allow writes. It raises ClusterError if
            writes cannot be allowed.
        allow: `allow(live, node)` allows writes on a node.
    """

    check_block: Callable[[LiveDatabase], WriteState]
    block: Callable[[LiveDatabase, Sequence[str]], None]
    check_allow: Callable[[LiveDatabase], WriteState]
    allow: Callable[[LiveDatabase, str], None]


@dataclass(frozen=True)
class ApplierState:
    """The state that determines whether a replica applies the changes that it receives.

    Attributes:
        held: Whether an operator has paused the replica with `cluster db hold`.
        running: Whether its database server is running.
        can_be_held: Whether the replica has a replication delay. Only then is `cluster db hold` useful, because
            such a replica can have changes that it has received but not yet applied.
    """

    evidence: Evidence
    held: bool
    running: bool = True
    can_be_held: bool = True


@dataclass(frozen=True)
class HoldAndRelease:
    """The functions that make a delayed node stop or resume applying changes.

    Attributes:
        applier_state: `applier_state(live, node)` returns whether the node is applying changes.
        run_step: `run_step(live, node, action)` runs the step "hold" or "release" on the node.
    """

    applier_state: Callable[[LiveDatabase, str], ApplierState]
    run_step: Callable[[LiveDatabase, str, str], Mapping[str, Any]]


@dataclass(frozen=True)
class Comparison:
    """The result of comparing a node's data with the database's data before a rejoin.

    Attributes:
        joined_message: A message for the user if the node is already a member, and "" otherwise.
        keep_description: The plan's description if the node keeps its data, or "" if the node needs a full copy.
        copy_description: The plan's description if the node gets a full copy of the data.
        stake: A warning about the data that may be lost if the node gets a full copy.
        is_primary: Whether the node is the primary.
        details: Further input for `Rejoin.carry_out`.
        preparation: A step that must run before the data can be compared, or None.
    """

    evidence: Evidence
    joined_message: str
    keep_description: str
    copy_description: str
    stake: str
    is_primary: bool = False
    details: Mapping[str, Any] = field(default_factory=dict)
    preparation: Preparation | None = None


@dataclass(frozen=True)
class Rejoin:
    """The functions that bring a node back into its database.

    In the plan that `carry_out` receives, `details["copy"]` is true if the node needs a full copy of the data.
    """

    compare: Callable[[LiveDatabase, str], Comparison]
    carry_out: Callable[[LiveDatabase, Plan], None]


@dataclass(frozen=True)
class Outage:
    """The state of the nodes after an outage.

    Attributes:
        states: The state of each node, in the mode's own format.
        hint_if_running: If the group is still running, a hint on what to do instead of a recovery. Otherwise "".
        unresponsive: The nodes that did not respond.
        hint_if_unresponsive: Advice on how to make the unresponsive nodes respond.
    """

    evidence: Evidence
    states: Mapping[str, Any]
    hint_if_running: str
    unresponsive: Sequence[str]
    hint_if_unresponsive: str


@dataclass(frozen=True)
class Recovery:
    """The functions that start a group again after all its nodes stopped.

    Attributes:
        survey: `survey(live, excluded)` returns the state of the nodes. `excluded` names the nodes that the
            operator has excluded with --without.
        plan_recovery: `plan_recovery(live, outage, excluded)` returns the plan with the node that starts first.
        carry_out: `carry_out(live, plan)` starts the group.
    """

    survey: Callable[[LiveDatabase, tuple[str, ...]], Outage]
    plan_recovery: Callable[[LiveDatabase, Outage, tuple[str, ...]], Plan]
    carry_out: Callable[[LiveDatabase, Plan], None]


@dataclass(frozen=True)
class Preconditions:
    """The result of checking whether one node can be restored while the other nodes stay in use.

    Attributes:
        no_source: None if another node has the complete data. Otherwise, a reason and a hint for the error.
        hint_if_in_use: If the node accepts writes, a hint on what to do before the restore. Otherwise "".
        description: A description of what the restore will do.
        stake: A warning about what may be lost or interrupted.
    """

    evidence: Evidence
    no_source: tuple[str, str] | None
    hint_if_in_use: str
    description: str
    stake: str


@dataclass(frozen=True)
class Readmission:
    """The functions that let a node catch up with its database after the node was restored from a backup.

    Attributes:
        preconditions: Returns whether the node can be restored now.
        remaining_changes: Returns a sentence about the changes that the node will fetch. It raises ClusterError if
            the other nodes no longer have these changes.
        gtid_history: Returns the GTID history that matches the restored data, as binary logs would record it.
        carry_out: Starts the restored node, and lets it catch up.
        start_node: Starts the node with its current data.
        check_joined: Checks the node after it has joined. If the node received a full copy instead of only the
            changes, this function tells the operator. It raises ClusterError if the node and the other nodes
            assign different GTIDs to transactions.
    """

    preconditions: Callable[[LiveDatabase, str], Preconditions]
    remaining_changes: Callable[[LiveDatabase, str, RestoredPosition], str]
    gtid_history: Callable[[LiveDatabase, str, RestoredPosition], Sequence[str]]
    carry_out: Callable[[LiveDatabase, str, RestoredPosition], None]
    start_node: Callable[[LiveDatabase, str], None]
    check_joined: Callable[[LiveDatabase, str], None] = lambda _live, _node: None


@dataclass(frozen=True)
class Mode:
    """A replication mode, with its functions for each command. A field is None if the mode lacks that command.

    Attributes:
        missing_commands: For each command that this mode lacks, the reason and what to do instead.
        recovery_command: The command to suggest when no node accepts writes.
        peer_port: The port on which the other nodes reach a running server.
        writable_with_two_nodes: Applies when the whole database is restored from a backup. If true, writes are
            allowed as soon as two nodes have the restored data. If false, all nodes must have the data first.
    """

    switchover: Switchover
    writes: Writes
    readmission: Readmission
    hold: HoldAndRelease | None = None
    rejoin: Rejoin | None = None
    recovery: Recovery | None = None
    failover: Operation[LiveDatabase] | None = None
    missing_commands: Mapping[str, tuple[str, str]] = field(default_factory=dict)
    recovery_command: str = "cluster recover"
    peer_port: int = DATABASE_PORT
    writable_with_two_nodes: bool = False
