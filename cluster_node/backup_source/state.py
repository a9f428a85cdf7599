"""Report this node's state, which backup nodes use to select the node to back up."""

import http.client
import os
import subprocess
from collections.abc import Mapping
from typing import Any

from cluster_node.backup_source.database import DATA_DIR, connect, query_text
from cluster_node.backup_source.engine import Engine
from cluster_node.backup_source.errors import RequestError

CLIENT_COUNT_QUERY = """SELECT COUNT(*) FROM information_schema.processlist
    WHERE user NOT IN ('', 'system user', 'event_scheduler', 'root', 'mysql') AND user NOT LIKE 'cluster%'"""


def node_state(engine: Engine, settings: Mapping[str, Any]) -> dict[str, Any]:
    """Return the role, the health and the position of this node.

    The result has the keys:
        fit: Whether the node can provide a backup. For this, its health check (installed by the Ansible role
            `doorbell`) must allow reads, and its binary logs must record the position that its data has reached.
        primary: Whether other nodes replicate from this node.
        clients: The number of application connections.
        version: The version of the server.
        position: The GTID position.
        history: The GTID state, which also covers earlier primaries.
        wrong_domain: Whether the server logs new changes in a GTID domain other than the one that is backed up.
        lineage: An id of the data files, which changes when they are replaced.
    """
    with connect() as server:
        return {
            "fit": allows_reads(settings) and engine.knows_position(server),
            "primary": query_text(server, engine.is_primary_query) == "1",
            "clients": int(query_text(server, CLIENT_COUNT_QUERY)),
            "version": query_text(server, "SELECT VERSION()"),
            "position": query_text(server, engine.position_query),
            "history": query_text(server, engine.history_query),
            "wrong_domain": engine.uses_wrong_domain(server),
            "lineage": data_files_id(),
        }


def allows_reads(settings: Mapping[str, Any]) -> bool:
    """Return whether this node's health check allows applications to read from it."""
    connection = http.client.HTTPConnection(settings["address"], settings["doorbell"], timeout=3)
    try:
        connection.request("GET", "/read")
        return connection.getresponse().status == http.HTTPStatus.OK
    except OSError:
        return False
    finally:
        connection.close()


def data_files_id() -> str:
    """Return an id of the data files: the creation time and the inode of the system tablespace.

    Both change when the data files are replaced. An incremental backup is valid only if it is made from the same
    data files as the backup on which it builds.
    """
    path = os.path.join(DATA_DIR, "ibdata1")
    result = subprocess.run(
        ["stat", "--format=%W:%i", path], capture_output=True, text=True, errors="replace", check=False
    )
    if result.returncode != 0:
        raise RequestError(f"the data files cannot be read: {result.stderr.strip()}", 503)
    return result.stdout.strip()
