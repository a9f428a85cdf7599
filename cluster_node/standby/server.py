"""Connect to the database server of a copy, which is a delayed replica on a standby."""

import os
import pwd

from cluster_node.base.mysql import Server


def connect(name: str, seconds: float = 30) -> Server:
    """Connect to the server of a copy, as the system account of this process (root or mysql).

    Args:
        name: The name of the database.
        seconds: The time limit for each statement.
    """
    return Server(f"/run/mysqld/{name}.sock", account=pwd.getpwuid(os.geteuid()).pw_name, seconds=seconds)


def position(server: Server) -> str:
    """Return the position up to which the copy has applied changes."""
    return str(server.value("SELECT @@gtid_slave_pos"))
