"""The durations of the steps of a command."""

import time


class Stopwatch:
    """Measures the steps of a command in seconds. `at` is the start time, in seconds since 1970."""

    def __init__(self) -> None:
        self.at, self.began, self.last = round(time.time(), 3), time.monotonic(), time.monotonic()
        self.stages: dict[str, float] = {}

    def finish(self, stage: str) -> None:
        """Record the end of a step."""
        now = time.monotonic()
        self.stages[stage], self.last = round(now - self.last, 2), now

    def total(self) -> float:
        """Return the duration of all steps."""
        return round(time.monotonic() - self.began, 2)
