"""Steps before the server and Sentinel start, so that a returning node never replaces newer data."""

import time
from collections.abc import Mapping
from enum import Enum
from pathlib import Path

from cluster_node.base.errors import RefusedError
from cluster_node.redis.connection import UnreachableError
from cluster_node.redis.conversion import take_over
from cluster_node.redis.sentinels import is_confirmed, on_all, primary, view
from cluster_node.redis.servers import server
from cluster_node.redis.settings import Settings
from cluster_node.redis.site_guard import keep_data
from cluster_node.redis.state_files import (
    APPEND_ONLY,
    SENTINEL,
    SERVER,
    current,
    followed,
    following,
    has_append_only_file,
    read_lines,
    write_lines,
)

FAILOVER_SECONDS, PERIOD = 60.0, 0.2
STARTED = "started-with-two-sites"  # this file is missing at the first start, when no Sentinel runs yet


class Peer(Enum):
    """The state of another server, seen from a former primary. The values are for messages."""

    NOT_AHEAD = "is stopped, follows another server, or has not connected to this one since it started"
    AHEAD = "is a replica of this server"
    SILENT = "runs and does not answer"
    UNREACHABLE = "is unreachable"


def choose_role(settings: Settings) -> None:
    """Make the server a replica if another node is the primary."""
    path = Path(settings.state, SERVER)
    last = followed(read_lines(path)) or settings.address
    chosen = wait_for_primary(settings, last)
    if settings.site:
        check_site(settings, last, chosen)
    take_over(settings)
    lines = read_lines(path)
    kept = (
        lines if has_append_only_file(settings) else [line for line in lines if not line.startswith(APPEND_ONLY)]
    )
    wanted = following(kept, settings, chosen)
    if wanted != lines:
        write_lines(settings, path, wanted)


def check_site(settings: Settings, last: str, chosen: str) -> None:
    """Keep a copy of the data if this server was the primary and the other site has taken over.

    Raises RefusedError if the server would restart as the primary, but no majority of the Sentinels confirms it.
    """
    if last == settings.address and not settings.is_at_own_site(chosen):
        keep_data(settings)
    if chosen == settings.address and Path(settings.state, STARTED).exists() and not is_confirmed(settings):
        raise RefusedError("the other site may have taken over. Waiting for a majority of the Sentinels")
    Path(settings.state, STARTED).touch()


def wait_for_primary(settings: Settings, last: str) -> str:
    """Return the address of the primary. If no Sentinel answers, the address `last` is assumed.

    A primary that crashed waits for the failover, because its replicas can have writes that are not on its disk.
    If it started as the primary, the replicas would copy its older data. Raises RefusedError if no failover
    happens within a minute.
    """
    deadline = time.monotonic() + FAILOVER_SECONDS
    while (chosen := primary(settings) or last) == settings.address and (peers := possibly_ahead(settings)):
        if time.monotonic() > deadline:
            states = "; ".join(f"{node} {state.value}" for node, state in peers.items())
            raise RefusedError(
                f"this server was the primary, and other nodes may have newer data: {states}. The Sentinels have "
                "not chosen another primary. Next: start cluster-cache and cluster-sentinel on the other nodes"
            )
        time.sleep(PERIOD)
    return chosen


def possibly_ahead(settings: Settings) -> dict[str, Peer]:
    """Return the other servers that may have writes that this one lacks, by node.

    Unreachable servers count only if this node reaches no other node at all. If they always counted, one lost
    node would stop the cache.
    """
    peers = on_all(others(settings, settings.servers), lambda address: peer(settings, address))
    if set(peers.values()) == {Peer.UNREACHABLE} and not reaches_a_sentinel(settings):
        return peers
    return {node: state for node, state in peers.items() if state in (Peer.AHEAD, Peer.SILENT)}


def peer(settings: Settings, address: str) -> Peer:
    """Return the state of another server. An overloaded one is SILENT: its kernel still accepts connections."""
    try:
        state = server(settings, address)
    except ConnectionRefusedError:
        return Peer.NOT_AHEAD
    except UnreachableError:
        return Peer.UNREACHABLE
    except (OSError, RefusedError):
        return Peer.SILENT
    return Peer.AHEAD if state.follows == settings.address and state.synced else Peer.NOT_AHEAD


def reaches_a_sentinel(settings: Settings) -> bool:
    """Return whether the Sentinel of another node answers."""
    return bool(on_all(others(settings, settings.sentinels), lambda address: view(settings, address)))


def others(settings: Settings, addresses: Mapping[str, str]) -> dict[str, str]:
    """Return the given addresses by node, without this node's own address."""
    return {node: address for node, address in addresses.items() if address != settings.address}


def forget_removed_nodes(settings: Settings) -> None:
    """Remove nodes that left the topology from Sentinel's file. They would still count towards its majority."""
    path = Path(settings.sentinel_state, SENTINEL)
    lines = read_lines(path)
    if list(current(lines, settings)) != lines:
        write_lines(settings, path, current(lines, settings))
