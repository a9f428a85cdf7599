"""Measure how far this node is behind the other site. The method needs neither test writes nor a common clock."""

from collections import deque

from cluster_node.mysql import positions

# At most this many of the other site's position reports are stored, which is enough for about a day. When the
# limit is reached, each new report replaces the newest stored report. The delay is then overestimated.
MAX_SAMPLES = 100_000


class Delay:
    """Compares the position of this node with the positions that the other site has reported.

    Attributes:
        complete_at: The time up to which this node is known to have all of the other site's writes.
        last_report: The time and the position of the other site's latest report.
    """

    def __init__(self) -> None:
        self.waiting: deque[tuple[float, str]] = deque()  # reported positions that this node has not reached
        self.complete_at: float | None = None
        self.last_report: tuple[float, str] | None = None

    def record_report(self, at: float, position: str) -> None:
        """Record the position that the other site had at the time `at`."""
        if self.last_report is None or at > self.last_report[0]:
            self.last_report = at, position
            if len(self.waiting) >= MAX_SAMPLES:
                self.waiting.pop()
            self.waiting.append(self.last_report)

    def record_position(self, position: str) -> None:
        """Record the position that this node has reached, and advance `complete_at` accordingly."""
        while self.waiting and positions.reaches(position, self.waiting[0][1]):
            self.complete_at = self.waiting.popleft()[0]

    def reset(self, complete_at: float | None) -> None:
        """Forget all reports.

        Call this method if this node has the latest data, or if the two sites' positions cannot be compared.
        """
        self.waiting.clear()
        self.complete_at, self.last_report = complete_at, None

    def seconds(self, now: float) -> float | None:
        """Return the delay in seconds, or None if it is unknown."""
        return None if self.complete_at is None else round(max(0.0, now - self.complete_at), 1)

    def backlog(self, position: str) -> int | None:
        """Return how many transactions `position` is behind the latest report, or None if there is no report."""
        return positions.distance(self.last_report[1], position) if self.last_report else None

    def silence(self, now: float) -> float | None:
        """Return the age of the latest report in seconds, or None if there is no report."""
        return round(max(0.0, now - self.last_report[0]), 1) if self.last_report else None
