"""Connect to this node's MySQL server, list the members of its group, or kill the server."""

import socket

import pymysql

from cluster_node.base.commands import systemctl
from cluster_node.base.mysql import SOCKET, Server
from cluster_node.mysql.group import Member


class LoginTimeoutError(pymysql.OperationalError):  # type: ignore[misc]
    """The server accepts connections, but logins hang."""


def connect(seconds: float = 10) -> Server:
    """Connect as root, and return the connection. `seconds` is the time limit for each statement.

    Raises LoginTimeoutError if the server accepts the connection but the login hangs.
    """
    try:
        return Server(SOCKET, seconds=seconds)
    except pymysql.OperationalError as error:
        if "timed out" in str(error) and sends_greeting():
            raise LoginTimeoutError(*error.args) from error
        raise


def list_members(server: Server) -> list[Member]:
    """Return the members of a server's group."""
    rows = server.rows(
        "SELECT member_id = @@server_uuid AS own, member_state AS state, member_role AS role"
        " FROM performance_schema.replication_group_members"
    )
    return [Member(bool(row["own"]), row["state"], row["role"]) for row in rows]


def sends_greeting() -> bool:
    """Return whether the server sends its initial handshake packet. A server that hangs completely does not."""
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(2)
        try:
            connection.connect(SOCKET)
            return bool(connection.recv(1))
        except OSError:
            return False


def kill_server() -> str:
    """Kill a server that cannot shut down cleanly, so that systemd restarts it. Return a message for the log."""
    result = systemctl("kill", "--signal=KILL", "mysql")
    return "killed the server" if result.returncode == 0 else f"cannot kill the server: {result.stderr.strip()}"
