"""Turn the append-only log of a running server on or off, so that a crash at any moment loses no older data."""

import shutil
from pathlib import Path

from cluster_node.base.advancing import wait_while_advancing
from cluster_node.base.errors import RefusedError
from cluster_node.redis.connection import AnswerError, Client
from cluster_node.redis.saving import PERIOD, STALL_SECONDS, save_snapshot
from cluster_node.redis.settings import Settings
from cluster_node.redis.state_files import LOG_FOLDER, OLD_LOG


def apply_append_only(server: Client, settings: Settings, *, takes_snapshots: bool) -> None:
    """Turn the log on or off as the settings say. Raises RefusedError if the data cannot be written.

    The log is turned on while the server runs. A server that starts with `appendonly yes` but has no log yet
    starts empty, instead of loading its snapshot.
    """
    is_on = server.call("CONFIG", "GET", "appendonly")[1] == "yes"
    if settings.append_only and not is_on:
        start_log(server, settings)
    elif is_on and not settings.append_only:
        if takes_snapshots:
            save_snapshot(server)
        stop_log(server, settings)


def start_log(server: Client, settings: Settings) -> None:
    """Write all data to a new log, and return when that log is complete."""

    def turn_on() -> bool:
        try:
            server.call("CONFIG", "SET", "appendonly", "yes")
        except AnswerError as error:
            if "LOADING" not in str(error):
                raise
            return False  # a replica is loading the data of its primary
        return True

    def has_ended() -> bool:
        info = server.info("persistence")
        is_waiting = info["aof_rewrite_scheduled"] == "1" and info["aof_last_bgrewrite_status"] == "ok"
        return info["aof_rewrite_in_progress"] == "0" and not is_waiting

    def progress() -> object:
        info = server.info("persistence")
        return info.get("current_save_keys_processed"), info.get("loading_loaded_bytes")

    delete_log(settings)  # after a crash, the log of an earlier time would be taken for the new one
    failure = f"the append-only log has made no progress for {STALL_SECONDS:g} s"
    for is_done in (turn_on, has_ended):
        wait_while_advancing(is_done, progress, STALL_SECONDS, lambda: failure, PERIOD)
    if server.info("persistence")["aof_last_bgrewrite_status"] != "ok":
        stop_log(server, settings)
        raise RefusedError("the server could not write its append-only log; the reason is in its journal")


def stop_log(server: Client, settings: Settings) -> None:
    """Turn the log off, and delete it. From its next start on, the server loads its snapshot."""
    server.call("CONFIG", "SET", "appendonly", "no")
    server.call("CONFIG", "REWRITE")
    delete_log(settings)


def delete_log(settings: Settings) -> None:
    """Delete a log that the server does not write."""
    shutil.rmtree(Path(settings.state, LOG_FOLDER), ignore_errors=True)
    Path(settings.state, OLD_LOG).unlink(missing_ok=True)
