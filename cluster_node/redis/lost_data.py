"""Keep a primary that has lost its data files from emptying replicas that still have theirs."""

from pathlib import Path

from cluster_node.base.errors import RefusedError
from cluster_node.redis.connection import Connection
from cluster_node.redis.live_settings import read_config
from cluster_node.redis.priority import PREFERRED_PRIORITY, query_servers
from cluster_node.redis.sentinels import query_all
from cluster_node.redis.settings import Settings
from cluster_node.redis.state_files import PRIORITY, data_files

EMPTY_FILE_BYTES = 200  # a snapshot without keys has about 170 bytes


def nominate_replicas(settings: Settings) -> list[str]:
    """If this node has no data files, let the Sentinels promote a replica with keys. Return those replicas.

    The Sentinels would not do so by themselves if the replicas have not synchronized since their start.
    """
    if data_files(settings.state) or not (settings.append_only or read_config(settings.live)["save"]):
        return []
    states = query_servers(settings)
    if any(state.synced for state in states.values()):
        return []

    def nominate(address: str) -> bool | None:
        with Connection(settings.login, address, settings.port) as server:
            if not server.info("keyspace"):
                return None
            if settings.is_at_own_site(address):
                server.call("CONFIG", "SET", PRIORITY, PREFERRED_PRIORITY)
        return True

    replicas = {
        node: settings.servers[node] for node, state in states.items() if state.follows == settings.address
    }
    return list(query_all(replicas, nominate))


def would_be_emptied(settings: Settings, primary: str) -> bool:
    """Return whether this node's files have keys, and the primary that its server is about to copy has none.

    That happens if the primary lost its disk, and started while this server was stopped.
    """
    if all(Path(settings.state, name).stat().st_size <= EMPTY_FILE_BYTES for name in data_files(settings.state)):
        return False
    try:
        with Connection(settings.login, primary, settings.port) as server:
            return not server.info("keyspace")
    except (OSError, RefusedError):
        return False  # when that server starts, it finds this one, and `nominate_replicas` applies
