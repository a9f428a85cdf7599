"""Put a copy (a delayed replica on a standby) on hold so that it stops applying changes, or end the hold."""

import os
import time
from contextlib import suppress
from pathlib import Path

from cluster_node.base.errors import RefusedError
from cluster_node.mariadb import gtid
from cluster_node.mariadb.replica import replica_status
from cluster_node.standby.divergence import DIVERGED, has_diverged, record_positions
from cluster_node.standby.follow import applied_position, corrective_statements
from cluster_node.standby.server import connect, position
from cluster_node.standby.settings import database_settings, hold_file, read_settings

PAUSE_SECONDS = 0.5


def hold(name: str) -> dict[str, str]:
    """Stop applying changes, but keep receiving them. Return the position. The hold survives a restart.

    The SQL thread is stopped twice, with a pause in between. The service that keeps the copy replicating might
    have decided to start that thread just before the hold file was created.
    """
    Path(hold_file(name)).touch()
    with connect(name) as server:
        server.execute("STOP SLAVE SQL_THREAD")
        time.sleep(PAUSE_SECONDS)
        server.execute("STOP SLAVE SQL_THREAD")
        return {"position": position(server)}


def release(name: str) -> dict[str, str]:
    """Resume applying changes, with the delay that the topology sets."""
    with suppress(FileNotFoundError):
        os.unlink(hold_file(name))
    with connect(name) as server:
        config, current = database_settings(read_settings(), name), replica_status(server)
        received = gtid.in_domain(current.received, config["domain"]) if current else ""
        record_positions(name, applied_position(server, config), [received])
        if has_diverged(name):
            raise RefusedError(f"the hold has ended, but {DIVERGED}. Next: cluster rejoin")
        for statement in corrective_statements(current, config["delay"], is_held=False):
            server.execute(statement)
    return {}
