"""Parse and describe the state that a node reports, for databases in mode `replication`."""

import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, fields

from cluster_node.mysql import positions

# The number of the error with which a source refuses to serve a replica, in MariaDB and in MySQL. The error has
# two possible causes. Either the replica has transactions that the source lacks, or the source has purged the
# transactions that the replica needs next. The numbers are from "Error Codes" in MariaDB's documentation, and from
# "Server Error Message Reference" in MySQL's.
DIVERGED, MYSQL_DIVERGED = 1236, 13114
TIME_UNITS = ((86400, "d"), (3600, "h"), (60, "m"))
STUCK_SECONDS = 5  # a healthy primary acknowledges all writes within this time
TWO_WRITERS_HINT = "cluster rejoin NODE, where NODE is the node whose writes you discard (--dry-run shows them)"


@dataclass(frozen=True)
class NodeState:
    """The state of a node, as the program on the node prints it (cluster_node/replication/state.py).

    Attributes:
        running: Whether its database server responds.
        blank: Whether it has no data, or only an incomplete copy of another node's data.
        foreign: Whether it has schemas, but has never belonged to one of the cluster's databases.
        fenced: Whether it is fenced, that is, deliberately kept from accepting writes.
        held: Whether an operator stopped it from applying changes.
        has_health_check: Whether its health check for load balancers is set up. A new node has none yet.
        read_only: Whether its server is read-only.
        master: Whether it acknowledges a write only after a replica has received it.
        site_primary: Whether it is the primary at one site of a two-site database. Such a primary accepts writes
            only while its site is the active one.
        clients: The number of replicas that acknowledge its writes.
        stalled: The number of client sessions that wait for an acknowledgement.
        stalled_seconds: How long the oldest of these sessions has waited.
        follows: The name of the node that it replicates from, or the source's address if the node is unknown.
        io: The state of the replication thread that receives changes; "Yes" if it runs.
        sql: The state of the replication thread that applies changes; "Yes" if it runs.
        errno: The number of the last replication error.
        error: The message of the last replication error.
        acknowledges: Whether it acknowledges the writes that it receives as a replica.
        lag: Its replication lag in seconds; None if it is unknown.
        position: The GTID position of its binary log.
        history: The GTID history of its binary log.
        received: The GTID position up to which it has received changes.
        stale_password: Whether its replication password is outdated.
        delay: The delay with which it applies changes, in seconds.
        stale_delay: Whether `delay` differs from the configured delay.
        strangers: The addresses of servers that are not in the topology, but replicate from this node with the
            database's replication account.
        why: The error message if its server does not respond.
    """

    running: bool = False
    blank: bool = False
    foreign: bool = False
    fenced: bool = False
    held: bool = False
    has_health_check: bool = False
    read_only: bool = True
    master: bool = False
    site_primary: bool = False
    clients: int = 0
    stalled: int = 0
    stalled_seconds: int = 0
    follows: str = ""
    io: str = ""
    sql: str = ""
    errno: int = 0
    error: str = ""
    acknowledges: bool = False
    lag: float | None = None
    position: str = ""
    history: str = ""
    received: str = ""
    stale_password: bool = False
    delay: int = 0
    stale_delay: bool = False
    strangers: Sequence[str] = ()
    why: str = ""

    @property
    def follows_nobody(self) -> bool:
        """Return whether the node has data and replicates from no other node."""
        return self.running and not self.blank and not self.follows

    @property
    def waits_for_replicas(self) -> bool:
        """Return whether the node acknowledges a write only after a replica has received it."""
        return self.master

    @property
    def writable(self) -> bool:
        """Return whether the node accepts writes."""
        return self.follows_nobody and not self.read_only

    @property
    def acts_as_primary(self) -> bool:
        """Return whether the node accepts writes, or would accept them if its site were the active one."""
        return self.writable or (self.site_primary and not self.fenced)

    @property
    def is_fenced_primary(self) -> bool:
        """Return whether the node is fenced, and would otherwise accept writes."""
        return self.follows_nobody and self.waits_for_replicas and self.fenced

    @property
    def is_stuck(self) -> bool:
        """Return whether writes on this node wait for an acknowledgement that will not come.

        There are two possible causes. The first is a replica that is gone, which the primary does not notice for
        15 minutes (see tcp_retries2 in tcp(7)). The second is an acknowledgement that arrived too late, because a
        replica never repeats an acknowledgement.
        """
        return self.stalled_seconds >= STUCK_SECONDS

    @property
    def replicates(self) -> bool:
        """Return whether both replication threads run, and the source responds."""
        return self.running and bool(self.follows) and self.io == "Yes" and self.sql == "Yes"

    @property
    def diverged(self) -> bool:
        """Return whether the source refused to send changes starting at this node's position."""
        return self.errno in (DIVERGED, MYSQL_DIVERGED)

    @property
    def latest_position(self) -> str:
        """Return the position up to which the node has applied or received changes."""
        return positions.combine((self.position, self.received))

    @property
    def unapplied_count(self) -> int:
        """Return the number of transactions that the node has received but not applied."""
        return positions.distance(self.received, self.position)


def nodes_without_delay(states: Mapping[str, NodeState | None], names: Iterable[str]) -> list[str]:
    """Return the nodes among `names` that responded and have no replication delay."""
    return [name for name in names if (state := states.get(name)) and not state.delay]


def acknowledging_replicas(states: Mapping[str, NodeState | None], primary: str) -> int:
    """Return the number of replicas that acknowledge a primary's writes. A node that did not answer is None.

    A primary that is cut off from the network keeps counting its replicas for 15 minutes. If no client reaches it
    either, no write waits, and it looks healthy. So its count does not hold if the replicas contradict it.
    """
    own_state = states[primary]
    others = [state for name, state in states.items() if name != primary]
    trying = any(state and state.follows == primary and state.io == "Connecting" for state in others)
    maybe_connected = any(state is None or (state.follows == primary and state.io == "Yes") for state in others)
    return own_state.clients if own_state and (maybe_connected or not trying) else 0


def format_delay(seconds: int) -> str:
    """Return a delay as it is written in the topology, in the largest unit that divides it evenly."""
    size, unit = next((candidate for candidate in TIME_UNITS if seconds % candidate[0] == 0), (1, "s"))
    return f"{seconds // size}{unit}"


def parse_state(text: str) -> NodeState:
    """Return the state in the first line of the program's output. Raises ValueError if it is not valid."""
    lines = text.splitlines()
    row = json.loads(lines[0]) if lines else None
    if not isinstance(row, dict):
        raise ValueError(f"the output is not a node state: {text[:80]!r}")
    names = {field.name for field in fields(NodeState)}
    return NodeState(**{name: value for name, value in row.items() if name in names})


def describe_state(name: str, state: NodeState | None) -> str:
    """Return one line about the state of a node."""
    if state is None:
        return f"{name} did not answer"
    if state.blank:
        return f"{name} holds no data"
    if not state.running:
        return f"{name}: its server is not running{f' ({state.why})' if state.why else ''}"
    role = (
        f"follows {state.follows}" if state.follows else "accepts writes" if state.writable else "follows no node"
    )
    role += ", is on hold" if state.held else ""
    role += f", is delayed by {format_delay(state.delay)}" if state.delay else ""
    received = f", has received up to {state.received}" if state.unapplied_count else ""
    error_suffix = f" ({state.error})" if state.error else ""
    return f"{name} {role}, is at position {state.position or '(none)'}{received}{error_suffix}"
