"""Kill a MySQL server that accepts connections but completes no login.

A CREATE USER or ALTER USER whose commit hangs keeps the account tables locked, so every login waits.
"""

from cluster_node.group_replication.connection import NoLoginError, kill

LIMIT_SECONDS = 20.0


class LoginCheck:
    """Tracks how long logins have been hanging."""

    def __init__(self) -> None:
        self.since: float | None = None

    def reset(self) -> None:
        """Forget earlier failures, because a login was possible or the server does not run."""
        self.since = None

    def record_failure(self, error: Exception, now: float) -> None:
        """Record when logins began to hang. `now` is the current time in seconds."""
        if not isinstance(error, NoLoginError):
            self.reset()
        elif self.since is None:
            self.since = now

    def is_overdue(self, now: float) -> bool:
        """Return whether no login was possible for too long."""
        return self.since is not None and now - self.since >= LIMIT_SECONDS

    def kill_if_overdue(self, now: float) -> str:
        """Kill the server if no login was possible for too long. Return what was done; "" for nothing."""
        return f"{kill()}: no login was possible for {LIMIT_SECONDS:g} s" if self.is_overdue(now) else ""
