"""The connection to this node's server."""

import socket

import pymysql

from cluster_node.base.commands import systemctl
from cluster_node.base.mysql import SOCKET, Server
from cluster_node.mysql.group import Member


class NoLoginError(pymysql.OperationalError):  # type: ignore[misc]
    """The server accepts connections, but no login is completed."""


def connect(seconds: float = 10) -> Server:
    """Return a connection as root. `seconds` is the time limit for each statement. Raises NoLoginError."""
    try:
        return Server(SOCKET, seconds=seconds)
    except pymysql.OperationalError as error:
        if "timed out" in str(error) and sends_greeting():
            raise NoLoginError(*error.args) from error
        raise


def members(server: Server) -> list[Member]:
    """Return the members of a server's group."""
    found = server.rows(
        "SELECT member_id = @@server_uuid AS own, member_state AS state, member_role AS role"
        " FROM performance_schema.replication_group_members"
    )
    return [Member(bool(row["own"]), row["state"], row["role"]) for row in found]


def sends_greeting() -> bool:
    """Return whether the server sends the first message of its protocol. A server that hangs does not."""
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(2)
        try:
            connection.connect(SOCKET)
            return bool(connection.recv(1))
        except OSError:
            return False


def kill() -> str:
    """Kill a server that cannot shut down cleanly; systemd restarts it. Return a message for the log."""
    done = systemctl("kill", "--signal=KILL", "mysql")
    return "killed the server" if done.returncode == 0 else f"cannot kill the server: {done.stderr.strip()}"
