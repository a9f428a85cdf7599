"""Kill a MySQL server if it accepts connections but all logins hang.

A CREATE USER or ALTER USER whose commit hangs keeps the account tables locked, so every login waits.
"""

from cluster_node.group_replication.connection import LoginTimeoutError, kill_server

LIMIT_SECONDS = 20.0


class LoginCheck:
    """Tracks how long logins have been hanging."""

    def __init__(self) -> None:
        self.hanging_since: float | None = None

    def reset(self) -> None:
        """Forget earlier failures, because a login succeeded or the server is not running."""
        self.hanging_since = None

    def record_failure(self, error: Exception, now: float) -> None:
        """Record when logins began to hang. `now` is the current time in seconds."""
        if not isinstance(error, LoginTimeoutError):
            self.reset()
        elif self.hanging_since is None:
            self.hanging_since = now

    def is_overdue(self, now: float) -> bool:
        """Return whether logins have been hanging for too long."""
        return self.hanging_since is not None and now - self.hanging_since >= LIMIT_SECONDS

    def kill_if_overdue(self, now: float) -> str:
        """Kill the server if logins have been hanging for too long. Return a message for the log, or ""."""
        return f"{kill_server()}: no login was possible for {LIMIT_SECONDS:g} s" if self.is_overdue(now) else ""
