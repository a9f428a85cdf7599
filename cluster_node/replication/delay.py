"""Set a replica's replication delay, or put the replica on hold so that it applies no changes."""

import os
from contextlib import suppress
from pathlib import Path

from cluster_node.base.errors import RefusedError
from cluster_node.replication import paths, service
from cluster_node.replication.engines import engine
from cluster_node.replication.follow import wait_until_receiving
from cluster_node.replication.resume import resume
from cluster_node.replication.settings import read_settings

CATCH_UP_SECONDS = 10


def set_delay() -> dict[str, str]:
    """Set the delay that the topology specifies.

    If the replica has had no delay so far, first give it time to apply the changes that it has received.
    """
    server, configured_delay = service.connect(), read_settings().delay
    status = engine().replica_status(server)
    if status is None or status.delay == configured_delay or paths.is_held():
        return {}
    if not status.delay:
        engine().wait_until_applied(server, status.received, CATCH_UP_SECONDS)
    engine().change_delay(server, configured_delay)
    server.execute(engine().start)
    wait_until_receiving(server)
    return {}


def hold() -> dict[str, str]:
    """Stop applying changes, but keep receiving them. Return the position. The hold survives a restart."""
    server = service.connect()
    if engine().replica_status(server) is None:
        raise RefusedError("this node is not a replica")
    os.makedirs(os.path.dirname(paths.HELD), exist_ok=True)
    Path(paths.HELD).touch()
    server.execute(engine().stop_applying)
    return {"position": engine().position(server)}


def release() -> dict[str, str]:
    """End the hold, and apply changes again with the delay that the topology specifies."""
    with suppress(FileNotFoundError):
        os.unlink(paths.HELD)
    set_delay()
    server = service.connect()
    status = engine().replica_status(server)
    if status and status.io == status.sql == "No":  # the server was restarted during the hold
        resume()
    elif status:
        server.execute(engine().start)
    return {}
