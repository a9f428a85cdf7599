"""How a replication mode carries out each command on a database, such as `switchover`."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Protocol

from cluster_cli.databases.live import Live
from cluster_cli.databases.plan import Plan, Preparation
from cluster_cli.databases.restored_position import RestoredPosition
from cluster_cli.topology.databases import DATABASE_PORT

Evidence = tuple[str, ...]  # one line about the state of each node


@dataclass(frozen=True)
class Candidates:
    """The nodes to which a switchover can move the writes.

    Attributes:
        current: The node that accepts writes now, or None if it is unknown.
        waiting: For each candidate, the number of changes that it still has to apply.
        required: What a node must do to be a candidate, as a text that completes "it must ...".
    """

    evidence: Evidence
    current: str | None
    waiting: Mapping[str, int]
    required: str


@dataclass(frozen=True)
class Switchover:
    """The functions that move the writes to another node.

    Attributes:
        candidates: `candidates(live, to)` returns the possible new primaries. `to` is the node that the operator
            named, or None.
        missing: `missing(live, old, new)` returns a text about the changes that the new node must apply first, or
            "" if it has nearly caught up.
        move: `move(live, old, new)` moves the writes.
    """

    candidates: Callable[[Live, str | None], Candidates]
    missing: Callable[[Live, str | None, str], str]
    move: Callable[[Live, str | None, str], None]


@dataclass(frozen=True)
class WriteState:
    """The servers whose writes are to be blocked or allowed.

    Attributes:
        silent: The nodes that did not answer.
        node: The only node to change, or "" if all nodes are changed.
    """

    evidence: Evidence
    silent: Sequence[str] = ()
    node: str = ""


@dataclass(frozen=True)
class Writes:
    """The functions that block and allow writes.

    Attributes:
        check_block: `check_block(live)` returns the servers on which to block writes. It raises ClusterError if
            that is not possible.
        block: `block(live, nodes)` blocks writes on these running nodes.
        check_allow: `check_allow(live)` returns the servers on which to allow writes. It raises ClusterError if
            that is not possible.
        allow: `allow(live, node)` allows writes on a node.
    """

    check_block: Callable[[Live], WriteState]
    block: Callable[[Live, Sequence[str]], None]
    check_allow: Callable[[Live], WriteState]
    allow: Callable[[Live, str], None]


@dataclass(frozen=True)
class Applying:
    """Whether a replica applies the changes that it receives.

    Attributes:
        held: Whether an operator has paused it with `cluster db hold`.
        running: Whether its database server runs.
        can_be_held: Whether it is delayed, so that it may have received changes that it has not applied yet.
    """

    evidence: Evidence
    held: bool
    running: bool = True
    can_be_held: bool = True


@dataclass(frozen=True)
class HoldAndRelease:
    """The functions that pause and resume the applying of changes on a delayed node.

    Attributes:
        applying: `applying(live, node)` returns whether the node applies changes.
        step: `step(live, node, word)` runs the step "hold" or "release" on the node.
    """

    applying: Callable[[Live, str], Applying]
    step: Callable[[Live, str, str], Mapping[str, Any]]


@dataclass(frozen=True)
class Comparison:
    """The result of comparing a node's data with its database, before a rejoin.

    Attributes:
        joined: A sentence for the user if the node is already a member, and "" otherwise.
        follow: A description of the rejoin without a copy, or "" if the node needs a copy of the data.
        copy: A description of the rejoin with a copy.
        stake: A warning about the data that can be lost if the node gets a copy.
        primary: Whether the node accepts the writes.
        details: Further input for `Rejoin.carry_out`.
        first: A step that must run before the data can be compared, or None.
    """

    evidence: Evidence
    joined: str
    follow: str
    copy: str
    stake: str
    primary: bool = False
    details: Mapping[str, Any] = field(default_factory=dict)
    first: Preparation | None = None


@dataclass(frozen=True)
class Rejoin:
    """The functions that bring a node back into its database.

    The plan for `carry_out` says in `details["copy"]` whether the node needs a copy of the data.
    """

    compare: Callable[[Live, str], Comparison]
    carry_out: Callable[[Live, Plan], None]


@dataclass(frozen=True)
class Outage:
    """The state of the nodes after an outage.

    Attributes:
        states: The state of each node, in the mode's own format.
        hint_if_running: What to do instead of a recovery if the group still runs, and "" otherwise.
        silent: The nodes that did not answer.
        hint_if_silent: Advice on how to make those nodes answer.
    """

    evidence: Evidence
    states: Mapping[str, Any]
    hint_if_running: str
    silent: Sequence[str]
    hint_if_silent: str


@dataclass(frozen=True)
class Recovery:
    """The functions that start a group again after all its nodes stopped.

    Attributes:
        survey: `survey(live, without)` returns the state of the nodes. `without` names the nodes that the operator
            has excluded.
        choose: `choose(live, outage, without)` returns the plan with the node that starts first.
        carry_out: `carry_out(live, plan)` starts the group.
    """

    survey: Callable[[Live, tuple[str, ...]], Outage]
    choose: Callable[[Live, Outage, tuple[str, ...]], Plan]
    carry_out: Callable[[Live, Plan], None]


@dataclass(frozen=True)
class Preconditions:
    """Whether one node can be restored while the others stay in use.

    Attributes:
        no_source: A reason and a hint if no other node has all data, and None otherwise.
        hint_if_in_use: What to do first if the node accepts writes, and "" otherwise.
        will: A description of what the restore will do.
        stake: A warning about what may be lost or interrupted.
    """

    evidence: Evidence
    no_source: tuple[str, str] | None
    hint_if_in_use: str
    will: str
    stake: str


@dataclass(frozen=True)
class Readmission:
    """The functions with which a node that was restored from a backup catches up with its database.

    Attributes:
        preconditions: Returns whether the node can be restored now.
        remaining_changes: Returns a sentence about the changes that the node will fetch. It raises ClusterError if
            the other nodes no longer have them.
        history: Returns the GTIDs that the binary logs of a node with the restored data would have.
        carry_out: Starts the restored node, and lets it catch up.
        start_again: Starts the node with its current data.
        check_joined: Tells the operator if the node received a full copy instead of only the changes. It raises
            ClusterError if the node assigns different GTIDs than the other nodes.
    """

    preconditions: Callable[[Live, str], Preconditions]
    remaining_changes: Callable[[Live, str, RestoredPosition], str]
    history: Callable[[Live, str, RestoredPosition], Sequence[str]]
    carry_out: Callable[[Live, str, RestoredPosition], None]
    start_again: Callable[[Live, str], None]
    check_joined: Callable[[Live, str], None] = lambda _live, _node: None


class Operation(Protocol):
    """A module that implements a command on a database. `make_plan` takes a `Live` and the command's options."""

    @property
    def make_plan(self) -> Callable[..., Plan]: ...

    @property
    def carry_out(self) -> Callable[[Live, Plan], None]: ...


@dataclass(frozen=True)
class Mode:
    """A replication mode, with its functions for each command. None means that the mode lacks the command.

    Attributes:
        missing_commands: For each command that this mode lacks, the reason and what to do instead.
        after_outage: The command to suggest when no node accepts writes.
        peer_port: The port on which the other nodes reach a running server.
        starts_on_two: Whether applications may write as soon as two nodes have restored data. Otherwise, all nodes
            must have it first.
    """

    switchover: Switchover
    writes: Writes
    readmission: Readmission
    hold: HoldAndRelease | None = None
    rejoin: Rejoin | None = None
    recovery: Recovery | None = None
    failover: Operation | None = None
    missing_commands: Mapping[str, tuple[str, str]] = field(default_factory=dict)
    after_outage: str = "cluster recover"
    peer_port: int = DATABASE_PORT
    starts_on_two: bool = False
