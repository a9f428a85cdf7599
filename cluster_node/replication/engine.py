"""The interface that replication needs from a database engine. MariaDB and MySQL implement it."""

from abc import ABC, abstractmethod
from collections.abc import Iterator, Sequence
from typing import Any, ClassVar

from cluster_node.base.mysql import Server
from cluster_node.base.replica_status import ReplicaStatus
from cluster_node.replication.settings import Settings

Statement = tuple[str, ...]  # SQL and its values


class Engine(ABC):
    """Statements and operations of one engine."""

    unit: ClassVar[str]
    fence: ClassVar[str]  # a configuration file that keeps the server read-only
    internal_accounts: ClassVar[tuple[str, ...]]  # accounts whose sessions are never killed

    # The remaining attributes are SQL statements.
    start: ClassVar[str]  # starts replication
    stop: ClassVar[str]
    start_applying: ClassVar[str]
    stop_applying: ClassVar[str]
    stop_receiving: ClassVar[str]
    forget_source: ClassVar[str]
    forget_other_site: ClassVar[Sequence[str]]  # end the replication from the other site
    kill: ClassVar[str]  # kills a connection; the connection's id is appended

    close: ClassVar[str]  # makes the server read-only
    open: ClassVar[str]  # makes the server writable
    let_root_write: ClassVar[str]  # lets root write while applications still cannot
    wait_for_replicas: ClassVar[Sequence[str]]  # make commits wait for a replica's acknowledgement
    stop_waiting_for_replicas: ClassVar[Sequence[str]]  # undo that, and acknowledge the writes of the primary

    @abstractmethod
    def state(self, server: Server) -> dict[str, Any]:
        """Return the state that both engines report (replication_node.NodeState in cluster_cli)."""

    @abstractmethod
    def replica_status(self, server: Server, channel: str = "") -> ReplicaStatus | None:
        """Return the state of a replica; None if the server has no source on this channel."""

    @abstractmethod
    def never_used(self, server: Server, settings: Settings) -> bool:
        """Return whether the server was never part of a database. It must have no schemas and no source."""

    @abstractmethod
    def stored_password(self, server: Server) -> str | None:
        """Return the password with which a replica logs in to its source."""

    @abstractmethod
    def is_configured(self, server: Server) -> bool:
        """Return whether the server runs with the configuration of the role, and not with that of the package."""

    @abstractmethod
    def initialize(self) -> None:
        """Create the system tables in an empty data directory. Raises RefusedError."""

    @abstractmethod
    def clear_history(self, server: Server) -> None:
        """Remove what the installation wrote to the binary log."""

    @abstractmethod
    def position(self, server: Server) -> str:
        """Return the position of the server's data."""

    @abstractmethod
    def applied_position(self, server: Server) -> str:
        """Return the position up to which a replica applied changes."""

    @abstractmethod
    def wait_until_applied(self, server: Server, position: str, seconds: float) -> bool:
        """Wait until a replica applied everything up to a position. Return whether it did in time."""

    @abstractmethod
    def includes(self, server: Server, position: str) -> bool:
        """Return whether the server's data includes everything up to a position."""

    @abstractmethod
    def extra_transactions(self, server: Server, settings: Settings, node: str) -> str:
        """Return the transactions that this server has and `node` lacks, or "" if the engine checks this itself.

        Raises pymysql.MySQLError if the node does not answer.
        """

    @abstractmethod
    def change_password(self, server: Server, password: str) -> None:
        """Log in to the source with another password. Replication must be started afterwards."""

    @abstractmethod
    def change_source(self, server: Server, before: ReplicaStatus | None, settings: Settings, node: str) -> None:
        """Set the source. Replication must be started afterwards."""

    @abstractmethod
    def change_delay(self, server: Server, seconds: int) -> None:
        """Set the delay. Replication must be started afterwards."""

    @abstractmethod
    def apply_without_delay(self, server: Server) -> str:
        """Apply all received changes immediately, and receive no new ones. Return any error messages."""

    @abstractmethod
    def resume(self, server: Server, source: ReplicaStatus) -> dict[str, Any]:
        """Start replication after the server has started. Return the result that the step prints."""

    @abstractmethod
    def account_statements(self, server: Server, settings: Settings) -> Iterator[Statement]:
        """Yield the statements that give the replication account its passwords and privileges."""
