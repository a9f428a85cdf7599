"""Read the state of a MySQL replica."""

from cluster_node.base.mysql import Server
from cluster_node.base.replica_status import ReplicaStatus


def without_spaces(text: str | None) -> str:
    """Return a GTID set without the spaces and line breaks that the server adds."""
    return "".join((text or "").split())


def replica_status(server: Server, channel: str = "") -> ReplicaStatus | None:
    """Return the state of a replica, or None if the server has no source on this channel."""
    rows = [row for row in server.rows("SHOW REPLICA STATUS") if row["Channel_Name"] == channel]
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
