"""Save a snapshot of a running server."""

import time

from cluster_node.base.errors import RefusedError
from cluster_node.redis.connection import AnswerError, Client

SAVE_SECONDS, PERIOD = 3600.0, 0.2
# These errors mean that a child process of the server is already writing the data to a file or to a replica.
BUSY_ERRORS = ("already in progress", "can't BGSAVE right now")


def save_snapshot(server: Client) -> None:
    """Save a new snapshot. Raises RefusedError if saving fails."""
    deadline = time.monotonic() + SAVE_SECONDS
    while True:
        try:
            server.call("BGSAVE")
            break
        except AnswerError as error:
            if time.monotonic() > deadline or not any(text in str(error) for text in BUSY_ERRORS):
                raise RefusedError(f"the server could not save a snapshot: {error}") from error
            time.sleep(PERIOD)
    while (state := server.info("persistence"))["rdb_bgsave_in_progress"] == "1":
        if time.monotonic() > deadline:
            raise RefusedError(f"the server did not finish its snapshot within {SAVE_SECONDS:g} s")
        time.sleep(PERIOD)
    if state["rdb_last_bgsave_status"] != "ok":
        raise RefusedError("the server could not save a snapshot; the reason is in its log")
