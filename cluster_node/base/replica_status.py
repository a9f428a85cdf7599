"""The state of a replica, in the same form for MariaDB and MySQL."""

from dataclasses import dataclass


@dataclass(frozen=True)
class ReplicaStatus:
    """A replica's source, and the state of its replication threads.

    Attributes:
        delay: The configured replication delay in seconds.
        by_gtid: Whether the replica finds its position by GTID.
        io: The state of the thread that receives changes: "Yes", "No" or "Connecting".
        sql: The state of the thread that applies changes: "Yes" or "No".
        errno: The number of the last error.
        lag: The replication lag in seconds, or None if it is unknown.
        received: The position up to which the replica has received changes.
    """

    host: str
    port: int
    delay: int
    by_gtid: bool
    io: str
    sql: str
    errno: int
    io_error: str
    sql_error: str
    lag: int | None
    received: str

    @property
    def error(self) -> str:
        """The last error of either thread, or "" if there is none."""
        return self.io_error or self.sql_error or ""
