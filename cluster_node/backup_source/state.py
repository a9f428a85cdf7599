"""The state of this node. Backup nodes use it to select the source of a copy."""

import http.client
import os
import subprocess
from collections.abc import Mapping
from typing import Any

from cluster_node.backup_source.database import DATA, connect, text
from cluster_node.backup_source.engine import Engine
from cluster_node.backup_source.errors import RequestError

CLIENTS = """SELECT COUNT(*) FROM information_schema.processlist
    WHERE user NOT IN ('', 'system user', 'event_scheduler', 'root', 'mysql') AND user NOT LIKE 'cluster%'"""


def state(engine: Engine, settings: Mapping[str, Any]) -> dict[str, Any]:
    """Return the role, the health and the position of this node.

    The result has the keys:
        fit: Whether the node is up to date, so that its health check (role doorbell) allows reads.
        primary: Whether other nodes replicate from this node.
        clients: The number of connections of applications.
        version: The version of the server.
        position: The GTID position.
        history: The GTID state, which also covers earlier primaries.
        wrong_domain: Whether the server logs new changes in a GTID domain that backups do not follow.
        lineage: An id of the data files, which changes when they are replaced.
    """
    with connect() as server:
        return {
            "fit": is_recent(settings) and engine.knows_position(server),
            "primary": text(server, engine.is_primary) == "1",
            "clients": int(text(server, CLIENTS)),
            "version": text(server, "SELECT VERSION()"),
            "position": text(server, engine.position),
            "history": text(server, engine.history),
            "wrong_domain": engine.uses_wrong_domain(server),
            "lineage": lineage(),
        }


def is_recent(settings: Mapping[str, Any]) -> bool:
    """Return whether applications may read from this node, as its health check reports."""
    connection = http.client.HTTPConnection(settings["address"], settings["doorbell"], timeout=3)
    try:
        connection.request("GET", "/read")
        return connection.getresponse().status == http.HTTPStatus.OK
    except OSError:
        return False
    finally:
        connection.close()


def lineage() -> str:
    """Return the creation time and the inode of the system tablespace.

    They change when the data files are replaced. An incremental copy needs the files from which its base was made.
    """
    path = os.path.join(DATA, "ibdata1")
    done = subprocess.run(["stat", "--format=%W:%i", path], capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise RequestError(f"the data files cannot be read: {done.stderr.strip()}", 503)
    return done.stdout.strip()
