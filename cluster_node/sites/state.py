"""Define the state that a node reports about its server or brick, and compare the states of two nodes."""

import secrets
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from cluster_node.glusterfs.marks import Mark
from cluster_node.mysql import positions

MAX_ANCESTORS = 30  # see `History`; a site that is more histories behind than this needs a new copy of the data


@dataclass(frozen=True)
class History:
    """The origin of the data. A site begins a new history each time it starts to accept writes.

    The history is stored in the table mysql.cluster_site, so that it is replicated and copied with the data.

    Attributes:
        id: A random name.
        site: The site that writes this history.
        group: The UUID that the site's Galera group had when this history began. It is used to detect a restore,
            which changes that UUID. Without Galera, this field is empty, and a restore deletes the table instead.
        ancestors: The histories that this history continues, oldest first. Each ancestor's ID maps to the last
            position that this history inherited from that ancestor.
    """

    id: str
    site: str
    group: str
    ancestors: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Receiver:
    """The state of one node's replication from the other site.

    Attributes:
        source: The node from which this node replicates.
        receives: Whether this node is connected to the source.
        applies: Whether this node is applying the changes that it has received.
        received: The position up to which this node has received changes.
    """

    source: str
    receives: bool
    applies: bool
    received: str = ""
    error: str = ""


@dataclass(frozen=True)
class NodeState:
    """The state of a node with data. The defaults describe a server that does not respond.

    Attributes:
        term: The term (see record.py) of the last record that the node has acted on.
        member: Whether the server has the data, and is a healthy member of its site.
        members: The members of its site that the server knows about.
        group: The UUID of the Galera group.
        position: The position of the database's last transaction on this server.
        may_write: Whether the server is eligible to accept writes or to replicate from the other site. With
            Galera, every member is eligible. In other modes, only the primary is.
        confirmed: Whether the node has learned, after its server's last start, that its site is still active.
        delay: The replication lag: how many seconds ago the other site was at the position that this node has
            reached. It is None if the lag is unknown, or if the node's site accepts writes.
        backlog: The number of transactions that the other site has reported but this node lacks.
        silence: The seconds since the other site last reported its position, or None if it never did.
        problem: Why the node does not do what the record says.
        needs_copy: True if that problem can only be solved with a new copy of the data.
        mark: Only for shares: which site wrote the files on the node's brick, and when they were copied.
        copy_seconds: Only for shares: how long this node's last copy of the files took.
        saved: Only for shares: the directories in which rsync has backed up the files that it replaced.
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
        values = {name: value for name, value in row.items() if name in cls.__dataclass_fields__}
        values["members"] = tuple(row["members"])
        values["history"] = History(**row["history"]) if row["history"] else None
        values["receiver"] = Receiver(**row["receiver"]) if row["receiver"] else None
        values["mark"] = Mark(**row["mark"]) if row.get("mark") else None
        values["saved"] = tuple(row.get("saved", ()))
        return cls(**values)

    @property
    def owns_history(self) -> bool:
        """Return whether the node's site was the last to write the data, and no restore has happened since."""
        return bool(self.history and (self.history.site, self.history.group) == (self.site, self.group))

    @property
    def is_receiving(self) -> bool:
        """Return whether the node might still apply changes from the other site."""
        return bool(self.receiver and (self.receiver.receives or self.receiver.applies))

    @property
    def follows(self) -> bool:
        """Return whether replication from the other site is running on this node."""
        return bool(self.receiver and self.receiver.receives and self.receiver.applies)


def next_history(own: NodeState, position: str) -> History:
    """Return the new history that this site begins at `position`."""
    previous, ancestors = own.history, {}
    if previous and (own.owns_history or previous.site != own.site):  # otherwise the data is new, or was restored
        ancestors = dict([*previous.ancestors.items(), (previous.id, position)][-MAX_ANCESTORS:])
    return History(secrets.token_hex(8), own.site, own.group, ancestors)


def shares_history(node: NodeState, source: NodeState) -> bool:
    """Return whether the source's history continues the node's data.

    That is the case if both have the same history. It is also the case if the node's history is an ancestor of the
    source's history, and the node has no writes beyond the position that was inherited from that ancestor.
    """
    if node.history is None or source.history is None:
        return False
    if node.history.id == source.history.id:
        return True
    fork = source.history.ancestors.get(node.history.id)
    return fork is not None and positions.reaches(fork, node.position)


def last_common_position(node: NodeState, source: NodeState) -> str | None:
    """Return the last transaction that both nodes have, or None if their histories are unrelated."""
    if node.history is None or source.history is None:
        return None
    node_positions = {**node.history.ancestors, node.history.id: node.position}
    source_positions = {**source.history.ancestors, source.history.id: source.position}
    common = next((name for name in reversed(node_positions) if name in source_positions), None)
    if common is None:
        return None
    return (
        node_positions[common]
        if positions.reaches(source_positions[common], node_positions[common])
        else source_positions[common]
    )


def has_all_of(source: NodeState, node: NodeState) -> bool:
    """Return whether the source has every transaction that `node` has."""
    return shares_history(node, source) and positions.reaches(source.position, node.position)


def most_advanced(states: Iterable[NodeState]) -> NodeState | None:
    """Return the member with the latest position, or None if no node is a member."""
    members = [state for state in states if state.member]
    return max(members, key=lambda state: positions.distance(state.position, ""), default=None)
