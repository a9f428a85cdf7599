"""The types of the databases' part of the status document (docs/reference/status.md)."""

from collections.abc import Sequence
from typing import NotRequired, Required, TypedDict


class ServerRow(TypedDict, total=False):
    """The state that a node reports. `state` is None if its server does not answer.

    The other keys depend on the mode. In mode `replication`, they are the fields of `NodeState`.
    """

    state: Required[str | None]
    read_only: bool
    # Galera and Group Replication
    members: int
    waiting: int
    # Galera
    primary: bool
    position: str | None
    # Group Replication
    role: str
    uuid: str
    offline: bool
    unreachable: int
    has: str
    lag_seconds: float
    # replication
    running: bool
    blank: bool
    held: bool
    master: bool
    site_primary: bool
    clients: int
    follows: str
    io: str
    sql: str
    error: str
    delay: int
    strangers: Sequence[str]
    why: str


class ReplicaRow(TypedDict, total=False):
    """How a node follows the primary. `behind` counts the transactions that it has not yet applied."""

    running: bool
    lag_seconds: float | None
    behind: int | None
    position: str
    received: str
    acknowledges: bool
    delay_seconds: int
    why: str


class StandbyRow(TypedDict):
    """The state of a standby server. `state` is None if it does not answer."""

    state: str | None
    follows: str
    running: bool
    held: bool
    lag_seconds: float | None
    delay_seconds: int
    position: str
    received: str
    why: str


class Quorum(TypedDict):
    """The votes of a group, and whether it has a majority."""

    votes: int
    present: int
    has: bool


class ModeRow(TypedDict):
    """The keys that follow from the states of a database's nodes."""

    primary: str | None
    writers: NotRequired[list[str]]
    writable: bool
    quorum: Quorum | None
    may_fail: int
    acknowledging: NotRequired[int]
    replicas: dict[str, ReplicaRow]
    guarantee: str
    read_only_site: NotRequired[bool]


class DatabaseRow(ModeRow):
    """A database's entry in the status document."""

    engine: str
    mode: str
    through: str | None
    addresses: dict[str, str]
    fenced: bool
    restore: dict[str, str] | None
    no_room: list[str]
    no_connection: list[str]
    nodes: dict[str, ServerRow]
    standby: dict[str, StandbyRow]
    unknown: list[str]
    seen_up: list[str] | None
    spares: list[str]


def present_votes(row: DatabaseRow) -> int:
    """Return the number of votes that a group has at the moment."""
    return row["quorum"]["present"] if row["quorum"] else 0


def has_quorum(row: DatabaseRow) -> bool:
    """Return whether enough nodes are healthy for the database to accept writes.

    Galera and Group Replication need a majority of the votes. Mode `replication` needs a primary that would accept
    writes if its site were the active one.
    """
    if row["quorum"]:
        return row["quorum"]["has"]
    return bool(row["primary"] and row["nodes"][row["primary"]]["site_primary"] and not row["writers"])
