"""The engine-specific steps of replacing a database's data. mariadb.py and mysql.py implement this interface."""

from abc import ABC, abstractmethod
from collections.abc import Mapping, Sequence
from typing import Any, ClassVar

from cluster_node.backup_source.exchange import service
from cluster_node.base.commands import run

DATA_DIR = "/var/lib/mysql"
Result = dict[str, Any]


class Engine(ABC):
    """The engine-specific operations on a database server and its data directory."""

    unit: ClassVar[str]
    client: ClassVar[tuple[str, ...]]
    version_command: ClassVar[tuple[str, ...]]
    mode: ClassVar[int]  # permissions of the data directory
    # A data directory that is a mount point cannot be renamed. Instead, its files are moved to the subdirectory
    # `aside`, which has the permissions `aside_mode`. The entries in `never_moved` stay where they are.
    aside: ClassVar[str]
    aside_mode: ClassVar[int]
    never_moved: ClassVar[frozenset[str]]

    def __init__(self, data: str = DATA_DIR) -> None:
        self.data = data

    def helper_units(self) -> Sequence[str]:
        """Return the units that start or stop with the server."""
        return ()

    def replication_blockers(self) -> Sequence[str]:
        """Return the files whose presence prevents the server from replicating."""
        return ()

    @abstractmethod
    def position_files(self, position: Mapping[str, Any]) -> dict[str, str]:
        """Return the names and contents of the files that tell the server the position of its data.

        `position` has the keys `history` (the data's last GTIDs) and, for Galera, `group` and `seqno`.
        """

    @abstractmethod
    def start_as_first(self, *arguments: str) -> Result:
        """Start the server on the restored data, before the other nodes. It will assign only unused GTIDs."""

    @abstractmethod
    def reserve_gtids(self) -> Result:
        """Start the server without replication, and mark GTIDs as used, so that the server never assigns them."""

    @abstractmethod
    def prepare_to_join(self) -> Result:
        """Start the restored server without replication, check its position, and drop old replication settings."""

    def has_restored_data(self) -> bool:
        """Return whether the server still has the restored data, rather than a later clone of another node."""
        return True

    def sql(self, statements: str) -> str:
        """Execute statements, and return their output."""
        return run(*self.client, stdin=statements).strip()

    def is_running(self) -> bool:
        """Return whether the server is running."""
        return service.unit_state(self.unit) == "active"
