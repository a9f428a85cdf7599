"""The state of this node for `cluster status`, for health checks and for metrics."""

from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.redis.connection import Connection
from cluster_node.redis.sentinels import has_majority, view
from cluster_node.redis.servers import read, server
from cluster_node.redis.settings import Settings

COUNTERS = {  # maps each metric to its field in INFO
    "clients": "connected_clients",
    "commands_total": "total_commands_processed",
    "hits_total": "keyspace_hits",
    "misses_total": "keyspace_misses",
    "evicted_keys_total": "evicted_keys",
}


def node_state(settings: Settings) -> dict[str, Any]:
    """Return the state of the server and of Sentinel. A part is None if its program does not answer."""
    state: dict[str, Any] = {}
    if settings.address in settings.servers.values():
        state["server"] = answer_or_none(lambda: server_row(settings))
    if settings.address in settings.sentinels.values():
        state["sentinel"] = answer_or_none(lambda: sentinel_row(settings))
    return state


def answer_or_none(ask: Any) -> Any:
    """Return the result of `ask`; None if the program does not answer."""
    try:
        return ask()
    except (OSError, RefusedError):
        return None


def server_row(settings: Settings) -> dict[str, Any]:
    """Return the state of this node's server."""
    with Connection(settings.login, settings.address, settings.port) as connection:
        state, row = read(connection), connection.info("all")
    return {
        "primary": not state.follows,
        "follows": names(settings).get(state.follows),
        "linked": state.linked,
        "replicas": state.replicas,
        "offset": state.offset,
        "silent_seconds": state.silent_seconds,
        "used_bytes": int(row["used_memory"]),
        "limit_bytes": int(row["maxmemory"]),
        "counters": {name: int(row[field]) for name, field in COUNTERS.items()},
    }


def sentinel_row(settings: Settings) -> dict[str, Any]:
    """Return what this node's Sentinel reports."""
    chosen = view(settings, settings.address).primary
    return {"primary": names(settings).get(chosen), "majority": has_majority(settings, settings.address)}


def names(settings: Settings) -> dict[str, str]:
    """Return the nodes by their addresses."""
    return {address: node for node, address in settings.servers.items()}


def check_server(settings: Settings) -> None:
    """Raise RefusedError if this node's server does not answer, or is a disconnected replica."""
    try:
        state = server(settings, settings.address)
    except OSError as error:
        raise RefusedError(f"the server does not answer: {error}") from error
    if state.follows and not state.linked:
        raise RefusedError(f"the server is not connected to its primary, {state.follows}")


def check_sentinel(settings: Settings) -> None:
    """Raise RefusedError if this node's Sentinel does not reach a majority."""
    try:
        if has_majority(settings, settings.address):
            return
    except OSError as error:
        raise RefusedError(f"Sentinel does not answer: {error}") from error
    raise RefusedError("Sentinel reaches no majority of the Sentinels")
