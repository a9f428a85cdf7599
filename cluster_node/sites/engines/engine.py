"""Define the interface between the controller and a server, and implement the parts that all engines share."""

import json
from abc import ABC, abstractmethod
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import ClassVar

import pymysql

from cluster_node.base.mysql import Server
from cluster_node.base.replica_status import ReplicaStatus
from cluster_node.mysql import positions
from cluster_node.sites.settings import Pair
from cluster_node.sites.state import History, NodeState, Receiver, next_history

CREATE_HISTORY_TABLE = """CREATE TABLE IF NOT EXISTS mysql.cluster_site (
    one TINYINT PRIMARY KEY, id VARCHAR(32) NOT NULL, site VARCHAR(64) NOT NULL, group_uuid VARCHAR(36) NOT NULL,
    ancestors TEXT NOT NULL, opened DATETIME(6) NOT NULL) ENGINE = InnoDB"""
NO_SUCH_TABLE = 1146
INTERNAL_ACCOUNTS = (
    "root", "mysql", "system user", "event_scheduler", "prometheus", "cluster-doorbell", "mysql.session",
)  # fmt: skip
READ_ONLY_SECONDS = 1  # time that running writes get to finish before their sessions are killed


@dataclass(frozen=True)
class Membership:
    """A server's membership of its site. The fields have the same meaning as in NodeState."""

    members: tuple[str, ...]
    may_write: bool
    group: str = ""


class Engine(ABC):
    """Inspects and controls this node's server. Methods raise pymysql.MySQLError on failure."""

    fence: ClassVar[str]  # the file that `cluster db fence` writes
    kill: ClassVar[str]  # the statement that kills a session

    def __init__(self, pair: Pair) -> None:
        self.pair = pair

    def observe(self, server: Server, term: int) -> NodeState:
        """Return the state of the server."""
        node, site = self.pair.node, self.pair.site
        writable, receiver = self.is_writable(server), self.receiver(server)
        if (membership := self.membership(server, busy=writable or bool(receiver))) is None:
            return NodeState(node, site, term, writable=writable, receiver=receiver)
        # Read the position before the history (see `History` in state.py). In the opposite order, a new history
        # could arrive between the two reads. The node would then report the old history with a later position, and
        # would seem to have writes that did not come from the other site.
        if not writable:
            self.catch_up(server)
        position = self.position(server)
        if not writable:
            self.catch_up(server)
        fields = membership.members, membership.group, position, writable, read_history(server), receiver
        return NodeState(node, site, term, True, *fields, may_write=membership.may_write)

    def is_writable(self, server: Server) -> bool:
        """Return whether applications can write."""
        return not server.value("SELECT @@read_only")

    def receiver(self, server: Server) -> Receiver | None:
        """Return the state of the replication from the other site, or None if it is not set up on this node."""
        if (status := self.channel_status(server)) is None:
            return None
        received = positions.in_domain(status.received, self.pair.domain)
        error = (status.sql_error or status.io_error)[:300]
        return Receiver(self.pair.node_at(status.host), status.io == "Yes", status.sql == "Yes", received, error)

    def close(self, server: Server) -> None:
        """Make the server read-only, and kill application sessions so that clients reconnect to the other site.

        A running write can make the change to read-only fail. The sessions are killed in that case too, so that
        the next attempt can succeed.
        """
        try:
            self.set_read_only(server)
        finally:
            for row in server.rows("SHOW PROCESSLIST"):
                if row["User"] not in (*INTERNAL_ACCOUNTS, self.pair.common["user"]):
                    with suppress(pymysql.MySQLError):  # the session may have ended
                        server.execute(f"{self.kill} {row['Id']}")

    def open_for_writes(self, server: Server) -> None:
        """Let applications write."""
        server.execute("SET GLOBAL read_only = OFF")

    def write_history(self, server: Server, own: NodeState, after: str | None) -> None:
        """Record in the database that this site now makes the writes (see `History` in state.py).

        `after` is the position of the database's last transaction, or None if applications are already writing.
        """
        if own.history is None:
            server.execute(CREATE_HISTORY_TABLE)
        history = next_history(own, after or "")
        values = history.id, history.site, history.group, json.dumps(history.ancestors)
        server.execute("REPLACE INTO mysql.cluster_site VALUES (1, %s, %s, %s, %s, UTC_TIMESTAMP(6))", *values)

    def catch_up(self, server: Server) -> None:  # noqa: B027
        """Apply the writes that other members have committed, if that is needed to learn the site's position."""

    def prepare(self, server: Server, own: NodeState) -> None:  # noqa: B027
        """Correct a member's server settings. The controller calls this method in every check."""

    def release(self, server: Server) -> None:  # noqa: B027
        """Undo this service's settings, because the database no longer has two sites."""

    @abstractmethod
    def membership(self, server: Server, *, busy: bool) -> Membership | None:
        """Return the server's membership, or None if the server is not a healthy member of its site.

        `busy` is true if the server accepts writes, or replicates from the other site.
        """

    @abstractmethod
    def position(self, server: Server) -> str:
        """Return the GTID of the database's last transaction. For MySQL, return the set of all executed GTIDs."""

    @abstractmethod
    def set_read_only(self, server: Server) -> None:
        """Make the server read-only, or fail after READ_ONLY_SECONDS."""

    @abstractmethod
    def channel_status(self, server: Server) -> ReplicaStatus | None:
        """Return the state of the replication from the other site."""

    @abstractmethod
    def start_receiving(self, server: Server, source: str, after: str) -> None:
        """Start replicating from a node of the other site, with the first change after the position `after`."""

    @abstractmethod
    def stop_receiving(self, server: Server) -> None:
        """Stop receiving changes, but keep applying those that have already arrived."""

    @abstractmethod
    def remove_source(self, server: Server) -> None:
        """Stop and remove the replication. Changes that were received but not applied are deleted."""

    def login(self, source: str) -> Sequence[object]:
        """Return the host, port, account, password and CA file with which to connect to a source."""
        pair = self.pair
        return pair.addresses[source], pair.port, pair.common["user"], pair.password, pair.common["authority"]


def read_history(server: Server) -> History | None:
    """Return the history that is stored in the database, or None if there is none yet."""
    try:
        rows = server.rows("SELECT id, site, group_uuid, ancestors FROM mysql.cluster_site")
    except pymysql.ProgrammingError as error:
        if error.args[0] != NO_SUCH_TABLE:
            raise
        return None
    return next(
        (History(row["id"], row["site"], row["group_uuid"], json.loads(row["ancestors"])) for row in rows), None
    )
