"""Describe how far a replica has copied the data of its primary."""

from collections.abc import Mapping
from contextlib import suppress

from cluster_node.base.errors import RefusedError
from cluster_node.redis.connection import Connection
from cluster_node.redis.settings import Settings

REPLY_SECONDS = 30.0  # a replica does not respond while it frees its old data


def sync_progress(settings: Settings) -> str:
    """Return a text that changes while the copy advances. Return "" for a primary and for a connected replica.

    Raises RefusedError if the server does not respond, or is a disconnected replica that is not copying.
    """
    try:
        with Connection(settings.login, settings.address, settings.port, REPLY_SECONDS) as server:
            info = server.info("default")
    except OSError as error:
        raise RefusedError(f"the server does not answer: {error}") from error
    if info["loading"] == "0" and info.get("master_link_status", "up") == "up":
        return ""
    if text := own_progress(info) or primary_progress(settings, info["master_host"]):
        return text
    raise RefusedError(f"the server is not connected to its primary, {info['master_host']}")


def own_progress(info: Mapping[str, str]) -> str:
    """Return the progress of loading or receiving, from the server's INFO; empty if the server does neither."""
    if info["loading"] == "1":
        return f"loading the data: {int(info['loading_loaded_bytes']) / 2**20:.1f} MiB"
    if info.get("master_sync_in_progress") == "1":
        # Redis 6.0 reports only the remaining bytes.
        size = int(info.get("master_sync_read_bytes") or info["master_sync_left_bytes"])
        return f"copying the data of the primary: {abs(size) / 2**20:.1f} MiB"
    return ""


def primary_progress(settings: Settings, primary: str) -> str:
    """Return the progress of the snapshot that the primary must finish before it serves this replica, if any."""
    with suppress(OSError, RefusedError), Connection(settings.login, primary, settings.port) as server:
        info = server.info("default")
        if any(f"ip={settings.address}," in text and "state=wait_bgsave" in text for text in info.values()):
            return (
                f"waiting for the primary to finish a snapshot: {info.get('current_save_keys_processed', 0)} keys"
            )
    return ""
