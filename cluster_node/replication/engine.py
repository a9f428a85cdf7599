"""The interface that replication needs from a database engine. MariaDB and MySQL implement it."""

from abc import ABC, abstractmethod
from collections.abc import Iterator, Sequence
from typing import Any, ClassVar

from cluster_node.base.mysql import Server
from cluster_node.base.replica_status import ReplicaStatus
from cluster_node.replication.settings import Settings

Statement = tuple[str, ...]  # SQL and its values


class Engine(ABC):
    """The SQL statements and operations that differ between MariaDB and MySQL."""

    unit: ClassVar[str]  # the server's systemd unit
    fence: ClassVar[str]  # the path of the configuration file that keeps a fenced server read-only
    internal_accounts: ClassVar[tuple[str, ...]]  # accounts whose sessions are never killed

    # The remaining attributes are SQL statements, or sequences of SQL statements.
    start: ClassVar[str]  # starts replication
    stop: ClassVar[str]
    start_applying: ClassVar[str]
    stop_applying: ClassVar[str]
    stop_receiving: ClassVar[str]
    forget_source: ClassVar[str]
    forget_other_site: ClassVar[Sequence[str]]  # stops and removes the replication from the other site
    kill: ClassVar[str]  # kills a connection; the caller appends the connection id

    close: ClassVar[str]  # makes the server read-only
    open: ClassVar[str]  # makes the server writable
    let_root_write: ClassVar[str]  # lets root write while applications still cannot
    wait_for_replicas: ClassVar[Sequence[str]]  # makes commits wait for a replica's acknowledgement
    # Undoes wait_for_replicas, and makes this server acknowledge the changes that it receives as a replica.
    stop_waiting_for_replicas: ClassVar[Sequence[str]]

    @abstractmethod
    def state(self, server: Server) -> dict[str, Any]:
        """Return the server's state, as fields of replication_node.NodeState in cluster_cli."""

    @abstractmethod
    def replica_status(self, server: Server, channel: str = "") -> ReplicaStatus | None:
        """Return the replica status, or None if the server has no source on this channel."""

    @abstractmethod
    def is_unused(self, server: Server, settings: Settings) -> bool:
        """Return whether the server has never been a node of a database.

        Before it treats the server as unused, the caller must also check that the server has no user schemas and
        no replication source.
        """

    @abstractmethod
    def stored_password(self, server: Server) -> str | None:
        """Return the password with which a replica logs in to its source."""

    @abstractmethod
    def is_configured(self, server: Server) -> bool:
        """Return whether the server runs with the role's configuration instead of the package's."""

    @abstractmethod
    def initialize(self) -> None:
        """Create the system tables in an empty data directory. Raises RefusedError."""

    @abstractmethod
    def clear_history(self, server: Server) -> None:
        """Remove the transactions that the installation wrote to the binary log."""

    @abstractmethod
    def position(self, server: Server) -> str:
        """Return the GTID position of the server's data."""

    @abstractmethod
    def applied_position(self, server: Server) -> str:
        """Return the position up to which a replica has applied changes."""

    @abstractmethod
    def wait_until_applied(self, server: Server, position: str, seconds: float) -> bool:
        """Wait until a replica has applied all changes up to a position. Return False on a timeout."""

    @abstractmethod
    def includes(self, server: Server, position: str) -> bool:
        """Return whether the server's data includes all changes up to a position."""

    @abstractmethod
    def extra_transactions(self, server: Server, settings: Settings, node: str) -> str:
        """Return the transactions that this server has and `node` lacks.

        An engine that detects such transactions itself, and then refuses to replicate, always returns "". Raises
        pymysql.MySQLError if `node` does not respond.
        """

    @abstractmethod
    def change_password(self, server: Server, password: str) -> None:
        """Change the password for logging in to the source. The caller must start replication afterwards."""

    @abstractmethod
    def change_source(self, server: Server, before: ReplicaStatus | None, settings: Settings, node: str) -> None:
        """Make `node` the replication source. The caller must start replication afterwards."""

    @abstractmethod
    def change_delay(self, server: Server, seconds: int) -> None:
        """Set the replication delay. The caller must start replication afterwards."""

    @abstractmethod
    def apply_without_delay(self, server: Server) -> str:
        """Apply all received changes immediately, and stop receiving new ones. Return any error messages."""

    @abstractmethod
    def resume(self, server: Server, source: ReplicaStatus) -> dict[str, Any]:
        """Start replication after the server has started. Return what `replication wake` prints."""

    @abstractmethod
    def account_statements(self, server: Server, settings: Settings) -> Iterator[Statement]:
        """Yield the statements that give the replication account its passwords and privileges."""
