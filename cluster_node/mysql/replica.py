"""The state of a replica, as MySQL reports it."""

from dataclasses import dataclass
from typing import Any

from cluster_node.base.mysql import Server


@dataclass(frozen=True)
class ReplicaStatus:
    """The source of a replica, and its replication threads.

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
        """The last error of either thread; empty without one."""
        return self.io_error or self.sql_error or ""


def without_spaces(text: str | None) -> str:
    """Return a GTID set without the spaces and line breaks that the server adds."""
    return "".join((text or "").split())


def replica_status(server: Server) -> ReplicaStatus | None:
    """Return the state of a replica; None if the server has no source."""
    rows: list[dict[str, Any]] = server.rows("SHOW REPLICA STATUS")
    if not rows:
        return None
    row = rows[0]
    return ReplicaStatus(
        host=row["Source_Host"],
        port=int(row["Source_Port"]),
        delay=int(row["SQL_Delay"]),
        by_gtid=str(row["Auto_Position"]) == "1",
        io=row["Replica_IO_Running"],
        sql=row["Replica_SQL_Running"],
        errno=int(row["Last_IO_Errno"] or row["Last_SQL_Errno"]),
        io_error=row["Last_IO_Error"],
        sql_error=row["Last_SQL_Error"],
        lag=row["Seconds_Behind_Source"],
        received=without_spaces(row["Retrieved_Gtid_Set"]),
    )
