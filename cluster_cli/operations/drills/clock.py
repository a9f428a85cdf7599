"""Convert a node's timestamps to the time of this machine, because the two clocks may differ."""

import math
import time


class Clock:
    """Estimates the offset of a node's clock from the timestamps in its messages.

    For each message, the timestamp is subtracted from the arrival time. The smallest result is used as the offset,
    because that message had the least network delay.
    """

    def __init__(self) -> None:
        self.difference = math.inf

    def to_local_time(self, timestamp: float) -> float:
        """Convert the timestamp of a message that has just arrived to the time of this machine."""
        self.difference = min(self.difference, time.time() - timestamp)
        return timestamp + self.difference
