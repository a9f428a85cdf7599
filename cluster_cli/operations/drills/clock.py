"""Convert times of nodes to those of this machine, whose clock may differ."""

import math
import time


class Clock:
    """Estimates the offset of a node's clock from the timestamps in its messages.

    The smallest difference between arrival time and timestamp is used, because it includes the least network
    delay.
    """

    def __init__(self) -> None:
        self.difference = math.inf

    def here(self, moment: float) -> float:
        """Convert the timestamp of a message that has just arrived to the time of this machine."""
        self.difference = min(self.difference, time.time() - moment)
        return moment + self.difference
