"""Report the state of this node for `cluster status` and health checks."""

from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.redis.connection import Connection
from cluster_node.redis.kept_data import kept_folders
from cluster_node.redis.live_settings import MIN_REPLICAS
from cluster_node.redis.sentinels import has_majority, read_view
from cluster_node.redis.servers import query_server, read_state
from cluster_node.redis.settings import Settings
from cluster_node.redis.state_files import NEVER_PROMOTE
from cluster_node.redis.synchronization import own_progress


def node_state(settings: Settings) -> dict[str, Any]:
    """Return the state of the server and of Sentinel. If one of the two does not respond, its entry is None."""
    state: dict[str, Any] = {}
    if settings.address in settings.servers.values():
        state["server"] = query_or_none(lambda: server_status(settings))
    if settings.address in settings.sentinels.values():
        state["sentinel"] = query_or_none(lambda: sentinel_status(settings))
    return state


def query_or_none(query: Any) -> Any:
    """Return the result of `query`, or None if the queried server or Sentinel does not respond."""
    try:
        return query()
    except (OSError, RefusedError):
        return None


def server_status(settings: Settings) -> dict[str, Any]:
    """Return the state of this node's server."""
    with Connection(settings.login, settings.address, settings.port) as connection:
        state, info = read_state(connection), connection.info("all")
        min_replicas = int(connection.call("CONFIG", "GET", MIN_REPLICAS)[1])
    return {
        "primary": not state.follows,
        "follows": names_by_address(settings).get(state.follows),
        "linked": state.linked,
        "replicas": state.replicas,
        "offset": state.offset,
        "silent_seconds": state.silent_seconds,
        "promotable": int(info.get("slave_priority", NEVER_PROMOTE)) != NEVER_PROMOTE,
        "copying": own_progress(info),
        "lacks_replicas": not state.follows and int(info.get("min_slaves_good_slaves", 0)) < min_replicas,
        "cannot_save": "err" in (info["rdb_last_bgsave_status"], info["aof_last_write_status"]),
        "kept_data": [str(path) for path in kept_folders(settings)],
        "used_bytes": int(info["used_memory"]),
        "limit_bytes": int(info["maxmemory"]),
    }


def sentinel_status(settings: Settings) -> dict[str, Any]:
    """Return the primary according to this node's Sentinel, and whether that Sentinel reaches a majority."""
    view = read_view(settings, settings.address)
    return {
        "primary": names_by_address(settings).get(view.primary),
        "primary_answers": view.answers,
        "majority": has_majority(settings, settings.address),
    }


def names_by_address(settings: Settings) -> dict[str, str]:
    """Return the node name for each server address."""
    return {address: node for node, address in settings.servers.items()}


def check_server(settings: Settings) -> None:
    """Raise RefusedError if this node's server does not respond, or is a disconnected replica."""
    try:
        state = query_server(settings, settings.address)
    except OSError as error:
        raise RefusedError(f"the server does not answer: {error}") from error
    if state.follows and not state.linked:
        raise RefusedError(f"the server is not connected to its primary, {state.follows}")


def check_sentinel(settings: Settings) -> None:
    """Raise RefusedError if this node's Sentinel cannot reach a majority of the Sentinels."""
    try:
        if has_majority(settings, settings.address):
            return
    except OSError as error:
        raise RefusedError(f"Sentinel does not answer: {error}") from error
    raise RefusedError("this node's Sentinel cannot reach a majority of the Sentinels")
