"""Wait until a replica has applied the changes that it received."""

import time

from cluster_node.base.errors import RefusedError
from cluster_node.base.mysql import Server
from cluster_node.replication import paths, service
from cluster_node.replication.engines import engine
from cluster_node.replication.settings import read_settings

STUCK_SECONDS = 60  # give up after this long without progress


def apply_up_to(position: str) -> dict[str, str]:
    """Apply all changes up to a position, even on a delayed replica."""
    catch_up(service.connect(), position)
    return {}


def catch_up(server: Server, position: str, deadline: float | None = None) -> None:
    """Wait until the replica has applied all changes up to a position.

    `deadline` is a value of time.monotonic(). Raises RefusedError if the deadline passes, if there is no progress
    for STUCK_SECONDS, or if the replica has stopped applying changes.
    """
    errors = apply_now_if_delayed(server, position)
    last_progress, last_progress_at = None, time.monotonic()
    while not engine().includes(server, position):
        engine().wait_until_applied(server, position, 1)
        if engine().includes(server, position):
            return
        status = engine().replica_status(server)
        if status and status.sql == "No":
            reason = status.sql_error or errors or "replication was stopped"
            raise RefusedError(f"the replica is not applying the changes that it received: {reason}")
        applied = engine().applied_position(server)
        progress = applied, modified_rows(server)
        if progress != last_progress:
            last_progress, last_progress_at = progress, time.monotonic()
        elif time.monotonic() - last_progress_at > STUCK_SECONDS:
            raise RefusedError(
                f"the replica has been stuck at {applied} for {STUCK_SECONDS} s, but must reach {position}"
            )
        if deadline and time.monotonic() > deadline:
            raise RefusedError(f"the replica did not reach {position} in time. It is at {applied}")


def apply_now_if_delayed(server: Server, position: str) -> str:
    """If a delayed replica is behind the position, apply its received changes now. Return any error messages."""
    status = engine().replica_status(server)
    if not status or not status.delay or engine().includes(server, position):
        return ""
    paths.refuse_if_held(read_settings().node)
    return engine().apply_without_delay(server)


def modified_rows(server: Server) -> int:
    """Return how many rows the open transactions have changed. This shows progress within a large transaction."""
    return int(server.value("SELECT COALESCE(SUM(trx_rows_modified), 0) FROM information_schema.innodb_trx"))
