"""Save a snapshot of a running server."""

from collections.abc import Callable

from cluster_node.base.advancing import wait_while_advancing
from cluster_node.base.errors import RefusedError
from cluster_node.redis.connection import AnswerError, Client

# The time limit applies while no further key is saved. It is long, because Redis 6.0 reports no progress.
STALL_SECONDS, PERIOD = 3600.0, 0.2
# These errors mean that a child process of the server is already writing the data to a file or to a replica.
BUSY_ERRORS = ("already in progress", "can't BGSAVE right now")


def save_snapshot(server: Client, on_answer: Callable[[], None] = lambda: None) -> None:
    """Save a new snapshot, and call `on_answer` while waiting. Raises RefusedError if saving fails."""

    def start() -> bool:
        try:
            server.call("BGSAVE")
        except AnswerError as error:
            if not any(text in str(error) for text in BUSY_ERRORS):
                raise RefusedError(f"the server could not save a snapshot: {error}") from error
            return False
        return True

    def saved_keys() -> str | None:
        on_answer()
        return server.info("persistence").get("current_save_keys_processed")

    failure = f"the server's snapshot has made no progress for {STALL_SECONDS:g} s"
    for is_done in (start, lambda: server.info("persistence")["rdb_bgsave_in_progress"] == "0"):
        wait_while_advancing(is_done, saved_keys, STALL_SECONDS, lambda: failure, PERIOD)
    if server.info("persistence")["rdb_last_bgsave_status"] != "ok":
        raise RefusedError("the server could not save a snapshot; the reason is in its log")
