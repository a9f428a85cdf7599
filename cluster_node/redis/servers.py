"""The state of the servers of a cache."""

from dataclasses import dataclass

from cluster_node.redis.connection import Connection
from cluster_node.redis.settings import Settings


@dataclass(frozen=True)
class Server:
    """The state of a server.

    Attributes:
        follows: The address of the server's primary, or "" if the server is the primary.
        linked: Whether the server is connected to its primary.
        synced: Whether the server has been connected to its primary at some time since it started.
        offset: The replication offset, which is the server's position in the stream of writes.
        replicas: The number of connected replicas.
        silent_seconds: For how long a replica has received nothing from its primary. None if it never did.
    """

    follows: str
    linked: bool
    synced: bool
    offset: int
    replicas: int
    silent_seconds: int | None = None


def read(connection: Connection) -> Server:
    """Return the state of a server from INFO."""
    row = connection.info("replication")
    is_primary = row["role"] == "master"
    linked = row.get("master_link_status") == "up"
    silent = int(row.get("master_last_io_seconds_ago" if linked else "master_link_down_since_seconds", -1))
    return Server(
        follows="" if is_primary else row["master_host"],
        linked=linked,
        synced=linked or silent >= 0,
        offset=int(row["master_repl_offset" if is_primary else "slave_repl_offset"]),
        replicas=sum(1 for name, text in row.items() if name[:5] == "slave" and "state=online" in text),
        silent_seconds=silent if silent >= 0 else None,
    )


def server(settings: Settings, address: str, seconds: float = 2.0) -> Server:
    """Return the state of the server at this address."""
    with Connection(settings.login, address, settings.port, seconds) as connection:
        return read(connection)
