"""Make a replica apply changes with a delay, or pause (hold) it."""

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
    """Set the delay that the topology specifies. A replica that had no delay first applies what it received."""
    server, wanted = service.connect(), read_settings().delay
    source = engine().replica_status(server)
    if source is None or source.delay == wanted or paths.is_held():
        return {}
    if not source.delay:
        engine().wait_until_applied(server, source.received, CATCH_UP_SECONDS)
    engine().change_delay(server, wanted)
    server.execute(engine().start)
    wait_until_receiving(server)
    return {}


def hold() -> dict[str, str]:
    """Stop applying changes, but keep receiving them. Return the position. The hold survives a restart."""
    server = service.connect()
    if engine().replica_status(server) is None:
        raise RefusedError("it is not a replica")
    os.makedirs(os.path.dirname(paths.HELD), exist_ok=True)
    Path(paths.HELD).touch()
    server.execute(engine().stop_applying)
    return {"position": engine().position(server)}


def release() -> dict[str, str]:
    """Apply changes again, with the delay of the topology."""
    with suppress(FileNotFoundError):
        os.unlink(paths.HELD)
    set_delay()
    server = service.connect()
    source = engine().replica_status(server)
    if source and source.io == source.sql == "No":  # the server was restarted meanwhile
        resume()
    elif source:
        server.execute(engine().start)
    return {}
