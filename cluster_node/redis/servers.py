"""Read the replication state of a cache's servers."""

from typing import NamedTuple

from cluster_node.redis.connection import Connection
from cluster_node.redis.settings import Settings


class ServerState(NamedTuple):
    """The state of a server.

    Attributes:
        follows: The address of the server's primary, or "" if the server is the primary.
        linked: Whether the server is connected to its primary.
        synced: Whether the server has been connected to its primary at any time after the server's start.
        offset: The replication offset, which is the server's position in the stream of writes.
        replicas: The number of connected replicas.
        silent_seconds: The time since a replica last received data from its primary. None if it never has.
    """

    follows: str
    linked: bool
    synced: bool
    offset: int
    replicas: int
    silent_seconds: int | None = None


def read_state(connection: Connection) -> ServerState:
    """Return the state of a server from INFO."""
    info = connection.info("replication")
    is_primary = info["role"] == "master"
    linked = info.get("master_link_status") == "up"
    silent_seconds = int(
        info.get("master_last_io_seconds_ago" if linked else "master_link_down_since_seconds", -1)
    )
    return ServerState(
        follows="" if is_primary else info["master_host"],
        linked=linked,
        synced=linked or silent_seconds >= 0,
        offset=int(info["master_repl_offset" if is_primary else "slave_repl_offset"]),
        replicas=sum(1 for name, text in info.items() if name[:5] == "slave" and "state=online" in text),
        silent_seconds=silent_seconds if silent_seconds >= 0 else None,
    )


def query_server(settings: Settings, address: str, seconds: float = 2.0) -> ServerState:
    """Return the state of the server at this address."""
    with Connection(settings.login, address, settings.port, seconds) as connection:
        return read_state(connection)
