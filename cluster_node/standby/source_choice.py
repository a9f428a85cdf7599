"""Choose the node from which a copy (a delayed replica on a standby) replicates."""

import time
from collections.abc import Callable, Mapping

from cluster_node.base.copy_source import CopySource
from cluster_node.base.replica_status import ReplicaStatus
from cluster_node.mysql.source_selection import State, sources_with_position

SILENT_SECONDS = 10.0  # another node is chosen if the source does not respond for this long
AVOID_SECONDS = 60.0  # after a source has failed, other sources are preferred for this long


class SourceHistory:
    """Remembers when the source last replied, and which sources failed. `clock` returns the time in seconds."""

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self.clock, self.last_reply_at = clock, clock()
        self.avoided_until: dict[str, float] = {}  # maps an address to the time until which it is avoided

    def record(self, source: ReplicaStatus | None) -> None:
        """Record that the source has answered, or that it has failed."""
        if source and source.io == "Yes":
            self.last_reply_at = self.clock()
        elif source and (self.is_silent() or (source.io == "No" and source.io_error)):
            self.avoid(source.host)

    def is_silent(self) -> bool:
        """Return whether the source has not responded for too long."""
        return self.clock() - self.last_reply_at > SILENT_SECONDS

    def avoid(self, address: str) -> None:
        """Avoid this source for AVOID_SECONDS. Give the next source the full SILENT_SECONDS to respond."""
        self.avoided_until[address] = self.clock() + AVOID_SECONDS
        self.last_reply_at = self.clock()

    def is_avoided(self, address: str) -> bool:
        """Return whether this source has failed recently, so that other sources are preferred."""
        return self.avoided_until.get(address, 0) > self.clock()


def best_source(
    current: ReplicaStatus | None, nodes: Mapping[CopySource, State], position: str, history: SourceHistory
) -> CopySource | None:
    """Return the best source, or None if the copy is ahead of all nodes or has diverged from them.

    The current source is kept until it fails. However, if the source is the primary, the copy switches to a
    replica as soon as one is available.

    A node that was cloned recently may lack the older binary logs that the copy needs to catch up. Such a node is
    chosen only if there is no other candidate.

    Args:
        current: The copy's replication status, which names its current source.
        nodes: The state of each node of the database.
        position: The position of the copy.
    """
    candidates = sources_with_position(nodes, position)
    candidates = [source for source in candidates if nodes[source].get("reaches_back", True)] or candidates
    candidates = [source for source in candidates if not history.is_avoided(source.address)] or candidates
    if not candidates:
        return None
    best = candidates[0]
    current_source = next((source for source in candidates if current and source.address == current.host), None)
    return (
        current_source
        if current_source and (not nodes[current_source]["primary"] or nodes[best]["primary"])
        else best
    )
