"""Measure how far this node is behind the other site. This needs no writes, and no common clock."""

from collections import deque

from cluster_node.mysql import positions

MAX_SAMPLES = 100_000  # about a day. Further positions replace the newest one, which overestimates the delay.


class Delay:
    """Compares the position of this node with the positions that the other site has reported.

    Attributes:
        complete_at: The latest time at which the other site had nothing that this node lacks now.
        last: The time and the position of the other site's latest report.
    """

    def __init__(self) -> None:
        self.waiting: deque[tuple[float, str]] = deque()  # reported positions that this node has not reached
        self.complete_at: float | None = None
        self.last: tuple[float, str] | None = None

    def reported(self, at: float, position: str) -> None:
        """Record the position that the other site had at a time."""
        if self.last is None or at > self.last[0]:
            self.last = at, position
            if len(self.waiting) >= MAX_SAMPLES:
                self.waiting.pop()
            self.waiting.append(self.last)

    def reached(self, position: str) -> None:
        """Record the position of this node."""
        while self.waiting and positions.reaches(position, self.waiting[0][1]):
            self.complete_at = self.waiting.popleft()[0]

    def reset(self, complete_at: float | None) -> None:
        """Forget all reports. Call this if the node itself has the latest data, or its data is not comparable."""
        self.waiting.clear()
        self.complete_at, self.last = complete_at, None

    def seconds(self, now: float) -> float | None:
        """Return the delay; None if it is unknown."""
        return None if self.complete_at is None else round(max(0.0, now - self.complete_at), 1)

    def backlog(self, position: str) -> int | None:
        """Return how many reported transactions a position lacks; None without a report."""
        return positions.distance(self.last[1], position) if self.last else None

    def silence(self, now: float) -> float | None:
        """Return the age of the latest report; None without one."""
        return round(max(0.0, now - self.last[0]), 1) if self.last else None
