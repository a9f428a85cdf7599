"""Read the state of a MariaDB replica."""

import os

from cluster_node.base.mysql import Server
from cluster_node.base.replica_status import ReplicaStatus


def replica_status(server: Server, channel: str = "") -> ReplicaStatus | None:
    """Return the state of a replica, or None if the server has no source. `channel` is the connection's name."""
    rows = [row for row in server.rows("SHOW ALL SLAVES STATUS") if row["Connection_name"] == channel]
    if not rows:
        return None
    row = rows[0]
    return ReplicaStatus(
        host=row["Master_Host"],
        port=int(row["Master_Port"]),
        delay=int(row["SQL_Delay"]),
        by_gtid=row["Using_Gtid"] == "Slave_Pos",
        io=row["Slave_IO_Running"],
        sql=row["Slave_SQL_Running"],
        errno=int(row["Last_IO_Errno"] or row["Last_SQL_Errno"]),
        io_error=row["Last_IO_Error"],
        sql_error=row["Last_SQL_Error"],
        lag=row["Seconds_Behind_Master"],
        received=row["Gtid_IO_Pos"],
    )


def stored_password(data_dir: str) -> str | None:
    """Return the password with which a replica logs in to its source."""
    try:
        with open(os.path.join(data_dir, "master.info"), encoding="utf-8", errors="replace") as handle:
            return handle.read().split("\n")[5]
    except (OSError, IndexError):
        return None
