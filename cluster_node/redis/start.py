"""Prepare the server and Sentinel for their start, so that a node with old data never overwrites newer data."""

import time
from collections.abc import Mapping
from enum import Enum
from pathlib import Path

from cluster_node.base.errors import RefusedError
from cluster_node.redis.connection import UnreachableError
from cluster_node.redis.conversion import adopt_data_files
from cluster_node.redis.kept_data import preserve_data, update_links
from cluster_node.redis.lost_data import nominate_replicas, would_be_emptied
from cluster_node.redis.sentinels import is_confirmed, primary, query_all, read_view
from cluster_node.redis.servers import query_server
from cluster_node.redis.settings import Settings
from cluster_node.redis.state_files import (
    APPEND_ONLY,
    SENTINEL_FILE,
    SERVER_FILE,
    followed_primary,
    has_append_only_file,
    is_log_newer,
    read_lines,
    server_lines,
    updated_sentinel_lines,
    write_lines,
)

FAILOVER_SECONDS, PERIOD = 60.0, 0.2
# This file is created at the server's first start. While the file is missing, a primary starts without the
# Sentinels' confirmation, because no Sentinel is running yet.
STARTED_MARKER = "started-with-two-sites"


class PeerState(Enum):
    """The state of another server, as a former primary sees it. The values are used in messages."""

    NOT_AHEAD = "is stopped, replicates from another server, or has not connected to this server since its start"
    AHEAD = "is a replica of this server"
    SILENT = "is running but does not answer"
    UNREACHABLE = "is unreachable"


def choose_role(settings: Settings) -> None:
    """Make the server a replica if another node is the primary."""
    path = Path(settings.state, SERVER_FILE)
    last_primary = followed_primary(read_lines(path)) or settings.address
    new_primary = wait_for_primary(settings, last_primary)
    if settings.site:
        check_site(settings, last_primary, new_primary)
    if new_primary != settings.address and (
        last_primary == settings.address or would_be_emptied(settings, new_primary)
    ):
        update_links(settings)
    adopt_data_files(settings)
    lines = read_lines(path)
    new_lines = server_lines(log_lines(settings, lines), settings, new_primary)
    if new_lines != lines:
        write_lines(settings, path, new_lines)


def log_lines(settings: Settings, lines: list[str]) -> list[str]:
    """Return the directive that decides whether the server loads its append-only log, or else its snapshot.

    `lines` may not mention the log although it has the newest data. That is so if a restore was undone before the
    restored server had begun its own log.
    """
    if settings.append_only and is_log_newer(settings):
        return [f"{APPEND_ONLY}yes"]
    return [line for line in lines if line.startswith(APPEND_ONLY) and has_append_only_file(settings)]


def check_site(settings: Settings, last_primary: str, new_primary: str) -> None:
    """If this server was the primary and the other site has taken over, keep a copy of this server's data.

    Raises RefusedError if the server would restart as the primary without the confirmation of a Sentinel majority.
    """
    if last_primary == settings.address and not settings.is_at_own_site(new_primary):
        preserve_data(settings)
    if (
        new_primary == settings.address
        and Path(settings.state, STARTED_MARKER).exists()
        and not is_confirmed(settings)
    ):
        raise RefusedError("the other site may have taken over. Waiting for a majority of the Sentinels")
    Path(settings.state, STARTED_MARKER).touch()


def wait_for_primary(settings: Settings, last_primary: str) -> str:
    """Return the address of the primary. If no Sentinel responds, assume that it is still `last_primary`.

    If this server crashed while it was the primary, wait for the failover. The replicas might have writes that
    this server never saved to disk. If this server restarted as the primary, the replicas would copy its older
    data and lose those writes. Raises RefusedError if no failover happens within a minute.
    """
    deadline = time.monotonic() + FAILOVER_SECONDS
    while (new_primary := primary(settings) or last_primary) == settings.address and (
        peers := peers_possibly_ahead(settings) or dict.fromkeys(nominate_replicas(settings), PeerState.AHEAD)
    ):
        if time.monotonic() > deadline:
            states = "; ".join(f"{node} {state.value}" for node, state in peers.items())
            raise RefusedError(
                f"this server was the primary, and other nodes may have newer data: {states}. The Sentinels have "
                "not chosen another primary. Next: start cluster-cache and cluster-sentinel on the other nodes"
            )
        time.sleep(PERIOD)
    return new_primary


def peers_possibly_ahead(settings: Settings) -> dict[str, PeerState]:
    """Return the state of each other server that may have newer writes than this server, by node.

    Unreachable servers are included only if this node cannot reach any other node. If they were always included,
    a single lost node would keep this server from starting, and the cache would stay down.
    """
    peers = query_all(other_nodes(settings, settings.servers), lambda address: peer_state(settings, address))
    if set(peers.values()) == {PeerState.UNREACHABLE} and not reaches_a_sentinel(settings):
        return peers
    return {node: state for node, state in peers.items() if state in (PeerState.AHEAD, PeerState.SILENT)}


def peer_state(settings: Settings, address: str) -> PeerState:
    """Return the state of another server.

    An overloaded server is SILENT, not UNREACHABLE, because its kernel still accepts connections.
    """
    try:
        state = query_server(settings, address)
    except ConnectionRefusedError:
        return PeerState.NOT_AHEAD
    except UnreachableError:
        return PeerState.UNREACHABLE
    except (OSError, RefusedError):
        return PeerState.SILENT
    return PeerState.AHEAD if state.follows == settings.address and state.synced else PeerState.NOT_AHEAD


def reaches_a_sentinel(settings: Settings) -> bool:
    """Return whether the Sentinel of another node responds."""
    return bool(query_all(other_nodes(settings, settings.sentinels), lambda address: read_view(settings, address)))


def other_nodes(settings: Settings, addresses: Mapping[str, str]) -> dict[str, str]:
    """Return the given addresses by node, without this node's own address."""
    return {node: address for node, address in addresses.items() if address != settings.address}


def forget_removed_nodes(settings: Settings) -> None:
    """Delete nodes that left the topology from Sentinel's file, so that they do not count towards a majority."""
    path = Path(settings.sentinel_state, SENTINEL_FILE)
    lines = read_lines(path)
    if list(updated_sentinel_lines(lines, settings)) != lines:
        write_lines(settings, path, updated_sentinel_lines(lines, settings))
