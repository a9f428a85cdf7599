"""Track which logs were sent to an endpoint. The progress is stored in a file, so it survives restarts."""

import json
import os
import time
from contextlib import suppress

from cluster_node.base.files import read_json, write_atomically
from cluster_node.logs.shipper.streams import Position

# The progress is saved this often. After a crash, the records that were sent after the last save are sent again.
# The endpoint drops the duplicates.
SAVE_INTERVAL_SECONDS = 5
COUNTERS = ("sent", "refused", "lost_bytes")


class Progress:
    """The progress of one endpoint: counters, and a position in each stream (a log file and its rotated files).

    Attributes:
        path: The file in which the progress is stored.
        until: All logs received before this time (in seconds since the epoch) have been sent.
        sent: The number of records that were sent.
        refused: The number of records that the endpoint will never accept.
        lost_bytes: The size of the lines that were removed before they were sent.
        error: Why the endpoint currently accepts nothing, or "" if it is healthy.
        since: When that error began.
        generation: For the log index, the generation to which the positions belong.
        stored: Whether the file at `path` already existed when this program started.
    """

    def __init__(self, path: str) -> None:
        self.path, self.saved = path, 0.0
        self.positions: dict[str, Position] = {}
        self.until = time.time()
        self.error, self.since = "", 0.0
        self.sent = self.refused = self.lost_bytes = 0
        self.generation = ""
        self.stored = os.path.exists(path)
        # If the stored state is unreadable, all logs are sent again.
        with suppress(FileNotFoundError, ValueError, TypeError, KeyError):
            self.load()

    def load(self) -> None:
        """Read the stored state."""
        state = read_json(self.path)
        self.positions = {name: Position(*position) for name, position in state["places"].items()}
        self.until = float(state["until"])
        self.generation = state.get("generation", "")
        for name in COUNTERS:
            setattr(self, name, int(state[name]))

    def save(self, *, force: bool = False) -> None:
        """Store the state, at most once per SAVE_INTERVAL_SECONDS. With `force`, always store it."""
        if not force and time.monotonic() - self.saved < SAVE_INTERVAL_SECONDS:
            return
        self.saved = time.monotonic()
        positions = {
            name: [position.first, position.offset, position.size] for name, position in self.positions.items()
        }
        state = {"places": positions, "until": self.until, "generation": self.generation, **self.counts()}
        write_atomically(self.path, json.dumps(state), 0o600)

    def counts(self) -> dict[str, int]:
        """Return the counters by name."""
        return {name: getattr(self, name) for name in COUNTERS}

    def status(self) -> dict[str, float | str]:
        """Return what `cluster status` and the metrics show."""
        generation = {"generation": self.generation} if self.generation else {}
        return {"until": self.until, "error": self.error, "since": self.since, **generation, **self.counts()}
