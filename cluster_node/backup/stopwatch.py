"""Measure how long each step of a command takes."""

import time


class Stopwatch:
    """Measures the steps of a command in seconds. `start_time` is the start time, in seconds since 1970."""

    def __init__(self) -> None:
        self.start_time, self._started, self._step_started = (
            round(time.time(), 3),
            time.monotonic(),
            time.monotonic(),
        )
        self.stages: dict[str, float] = {}

    def finish(self, stage: str) -> None:
        """Record the end of a step."""
        now = time.monotonic()
        self.stages[stage], self._step_started = round(now - self._step_started, 2), now

    def total(self) -> float:
        """Return the seconds since the start."""
        return round(time.monotonic() - self._started, 2)
