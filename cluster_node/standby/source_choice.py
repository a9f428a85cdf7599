"""Choose the node from which a copy replicates."""

import time
from collections.abc import Callable, Mapping

from cluster_node.base.copy_source import CopySource
from cluster_node.base.replica_status import ReplicaStatus
from cluster_node.mysql.source_selection import State, continuing

SILENT_SECONDS = 10.0  # another node is chosen if the source does not answer for this long
AVOID_SECONDS = 60.0  # for this long, other sources are preferred to one that failed


class Experience:
    """Remembers when the source last answered, and which sources failed. `clock` returns the time in seconds."""

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self.clock, self.last_answer = clock, clock()
        self.avoided: dict[str, float] = {}  # address -> until when

    def record(self, source: ReplicaStatus | None) -> None:
        """Record whether the source works."""
        if source and source.io == "Yes":
            self.last_answer = self.clock()
        elif source and (self.is_silent() or (source.io == "No" and source.io_error)):
            self.avoid(source.host)

    def is_silent(self) -> bool:
        """Return whether the source has not answered for too long."""
        return self.clock() - self.last_answer > SILENT_SECONDS

    def avoid(self, address: str) -> None:
        """Prefer other sources for a while, and restart the timer so that the next source gets its full time."""
        self.avoided[address] = self.clock() + AVOID_SECONDS
        self.last_answer = self.clock()

    def is_avoided(self, address: str) -> bool:
        """Return whether other sources are preferred."""
        return self.avoided.get(address, 0) > self.clock()


def best_source(
    current: ReplicaStatus | None, nodes: Mapping[CopySource, State], position: str, experience: Experience
) -> CopySource | None:
    """Return the best source, or None if no node has all transactions of the copy.

    The current source is kept until it fails. But the primary is replaced as soon as a replica is available. A
    node whose binary logs begin after the copy's position, for example because it was cloned, is the last resort.

    Args:
        current: The copy's replication status, which names its current source.
        nodes: The state of each node of the database.
        position: The position of the copy.
    """
    candidates = continuing(nodes, position)
    candidates = [each for each in candidates if nodes[each].get("reaches_back", True)] or candidates
    candidates = [each for each in candidates if not experience.is_avoided(each.address)] or candidates
    if not candidates:
        return None
    best = candidates[0]
    present = next((each for each in candidates if current and each.address == current.host), None)
    return present if present and (not nodes[present]["primary"] or nodes[best]["primary"]) else best
