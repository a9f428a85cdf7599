"""The state that a node reports about its server or brick, and what follows from the states of two nodes."""

import secrets
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from cluster_node.glusterfs.marks import Mark
from cluster_node.mysql import positions

MAX_ANCESTORS = 30  # a site that has missed more histories needs a new copy of the data


@dataclass(frozen=True)
class History:
    """Where the data comes from. A site begins a new history each time it starts to take writes.

    It is stored in the database (table mysql.cluster_site), so that it is replicated and copied with the data.

    Attributes:
        id: A random name.
        site: The site that writes this history.
        group: The UUID that the site's Galera group had when this history began. A restore changes that UUID. In
            other modes, this field is empty, and a restore deletes the table.
        ancestors: The histories that this one continues, the oldest first. Each ancestor's id maps to the last
            position that this history inherited from it.
    """

    id: str
    site: str
    group: str
    ancestors: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Receiver:
    """The replication from the other site on one node.

    Attributes:
        source: The node from which it replicates.
        receives: Whether it is connected to that node.
        applies: Whether it applies what it has received.
        received: The position up to which it has received changes.
    """

    source: str
    receives: bool
    applies: bool
    received: str = ""
    error: str = ""


@dataclass(frozen=True)
class NodeState:
    """The state of a node with data. The defaults describe a server that does not answer.

    Attributes:
        term: The term of the record that the node has acted on.
        member: Whether the server has the data, and is a working member of its site.
        members: The members that it knows.
        group: The UUID of the Galera group.
        position: The last transaction of the database on this server.
        may_write: Whether the server is one that can take writes, or replicate from the other site. That is every
            member of a Galera group, and the primary in other modes.
        confirmed: Whether the node has learned, since its server started, that its site is still the active one.
        delay: The seconds since the other site was at the latest position that this node has reached; None if
            that is unknown, or if the node's site takes the writes.
        backlog: The number of transactions that the other site has reported, and that this node lacks.
        silence: The seconds since the other site last reported its position; None if it never did.
        problem: Why the node does not do what the record says.
        needs_copy: Whether only a new copy of the data solves that problem.
        mark: Only for shares: where the files of the node's brick come from.
        copy_seconds: Only for shares: how long this node's last copy of the files took.
        saved: Only for shares: the directories with files that a copy has replaced.
    """

    node: str
    site: str
    term: int = 0
    member: bool = False
    members: tuple[str, ...] = ()
    group: str = ""
    position: str = ""
    writable: bool = False
    history: History | None = None
    receiver: Receiver | None = None
    may_write: bool = False
    confirmed: bool = False
    delay: float | None = None
    backlog: int | None = None
    silence: float | None = None
    problem: str = ""
    needs_copy: bool = False
    mark: Mark | None = None
    copy_seconds: float | None = None
    saved: tuple[str, ...] = ()

    @classmethod
    def from_json(cls, row: Mapping[str, Any]) -> "NodeState":
        """Return the state in a report. Unknown keys, which a newer release may send, are ignored."""
        known = {name: value for name, value in row.items() if name in cls.__dataclass_fields__}
        known["members"] = tuple(row["members"])
        known["history"] = History(**row["history"]) if row["history"] else None
        known["receiver"] = Receiver(**row["receiver"]) if row["receiver"] else None
        known["mark"] = Mark(**row["mark"]) if row.get("mark") else None
        known["saved"] = tuple(row.get("saved", ()))
        return cls(**known)

    @property
    def owns_history(self) -> bool:
        """Return whether the node's site wrote its data last, and the data has not been restored since."""
        return bool(self.history and (self.history.site, self.history.group) == (self.site, self.group))

    @property
    def is_receiving(self) -> bool:
        """Return whether the node might still apply changes from the other site."""
        return bool(self.receiver and (self.receiver.receives or self.receiver.applies))

    @property
    def follows(self) -> bool:
        """Return whether replication from the other site works on this node."""
        return bool(self.receiver and self.receiver.receives and self.receiver.applies)


def next_history(own: NodeState, position: str) -> History:
    """Return the history that this site writes from a position on."""
    before, ancestors = own.history, {}
    if before and (own.owns_history or before.site != own.site):  # otherwise the data is new, or was restored
        ancestors = dict([*before.ancestors.items(), (before.id, position)][-MAX_ANCESTORS:])
    return History(secrets.token_hex(8), own.site, own.group, ancestors)


def shares_history(node: NodeState, source: NodeState) -> bool:
    """Return whether a node has the history of the source, or a part of the history that the source continues."""
    if node.history is None or source.history is None:
        return False
    if node.history.id == source.history.id:
        return True
    fork = source.history.ancestors.get(node.history.id)
    return fork is not None and positions.reaches(fork, node.position)


def last_common(node: NodeState, source: NodeState) -> str | None:
    """Return the last transaction that both nodes have; None if their histories are unrelated."""
    if node.history is None or source.history is None:
        return None
    own = {**node.history.ancestors, node.history.id: node.position}
    other = {**source.history.ancestors, source.history.id: source.position}
    common = next((name for name in reversed(own) if name in other), None)
    if common is None:
        return None
    return own[common] if positions.reaches(other[common], own[common]) else other[common]


def has_all_of(source: NodeState, node: NodeState) -> bool:
    """Return whether the source has every transaction of a node."""
    return shares_history(node, source) and positions.reaches(source.position, node.position)


def furthest(states: Iterable[NodeState]) -> NodeState | None:
    """Return the member with the latest position; None if no node is a member."""
    members = [state for state in states if state.member]
    return max(members, key=lambda state: positions.distance(state.position, ""), default=None)
