"""Wait until a replica has applied what it received."""

import time

from cluster_node.base.errors import RefusedError
from cluster_node.base.mysql import Server
from cluster_node.replication import paths, service
from cluster_node.replication.engines import engine
from cluster_node.replication.settings import read_settings

STUCK_SECONDS = 60  # time without progress after which waiting fails


def apply_up_to(position: str) -> dict[str, str]:
    """Apply everything up to a position, even on a node with a delay."""
    catch_up(service.connect(), position)
    return {}


def catch_up(server: Server, position: str, deadline: float | None = None) -> None:
    """Wait until everything up to a position is applied, as long as there is progress.

    `deadline` is a value of time.monotonic(). Raises RefusedError if the deadline passes, if there is no progress
    for STUCK_SECONDS, or if the replica has stopped applying changes.
    """
    errors = apply_now_if_delayed(server, position)
    before, since = None, time.monotonic()
    while not engine().includes(server, position):
        engine().wait_until_applied(server, position, 1)
        if engine().includes(server, position):
            return
        source = engine().replica_status(server)
        if source and source.sql == "No":
            why = source.sql_error or errors or "it was stopped"
            raise RefusedError(f"it does not apply the changes that it received: {why}")
        applied = engine().applied_position(server)
        now = applied, modified_rows(server)
        if now != before:
            before, since = now, time.monotonic()
        elif time.monotonic() - since > STUCK_SECONDS:
            raise RefusedError(f"it is at {applied}, not at {position}, without progress for {STUCK_SECONDS} s")
        if deadline and time.monotonic() > deadline:
            raise RefusedError(f"it is at {applied}, and did not reach {position} in time")


def apply_now_if_delayed(server: Server, position: str) -> str:
    """If a delayed replica has not reached the position yet, turn its delay off. Return any error messages."""
    source = engine().replica_status(server)
    if not source or not source.delay or engine().includes(server, position):
        return ""
    paths.refuse_if_held(read_settings().node)
    return engine().apply_without_delay(server)


def modified_rows(server: Server) -> int:
    """Return the number of rows that open transactions changed. It grows while a large one is applied."""
    return int(server.value("SELECT COALESCE(SUM(trx_rows_modified), 0) FROM information_schema.innodb_trx"))
