"""Find commits that wait for each other forever.

After a change of the group's members, each commit waits until all earlier commits are done. With MySQL 9.7.4, one
commit never finished when a member rejoined under load. All later commits hung, but the group kept its primary.
A member that reads its old relay log after a crash can hang in the same way, while it is still RECOVERING.
When the server leaves the group, the hanging commits complete (see MySQL's source code,
Commit_stage_manager::disable_manual_session_tickets).
"""

import time
from collections.abc import Mapping

from cluster_node.base.mysql import Server

WAITING = "Waiting for Binlog Group Commit ticket"
LIMIT_SECONDS = 10.0


class StuckCommits:
    """Tracks how long each session has been waiting to commit."""

    def __init__(self) -> None:
        self.waiting_since: dict[int, float] = {}

    def update(self, server: Server) -> int:
        """Record the waiting sessions. If any has waited too long, return how many are waiting, otherwise 0."""
        rows = server.rows("SHOW PROCESSLIST")  # needs no temporary table, so it works even if the disk is full
        waiting = {row["Id"]: row["Time"] for row in rows if row["State"] == WAITING}
        return len(waiting) if self.record_waiting(waiting, time.monotonic()) else 0

    def record_waiting(self, waiting: Mapping[int, float], now: float) -> bool:
        """Record the waiting sessions. Return whether any session has waited too long on a single statement.

        A busy session can be waiting at every check, each time with a different statement. A session therefore
        counts as stuck only if it was waiting at every check for LIMIT_SECONDS, and its current statement has been
        running for about as long.

        Args:
            waiting: For each waiting session, how long its statement has been running, in seconds.
            now: The current time in seconds.
        """
        self.waiting_since = {session: self.waiting_since.get(session, now) for session in waiting}
        overdue = [
            session for session, first_seen in self.waiting_since.items() if now - first_seen >= LIMIT_SECONDS
        ]
        return any(waiting[session] >= LIMIT_SECONDS - 1 for session in overdue)
