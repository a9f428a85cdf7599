"""Send or receive a full copy of a node's data."""

import os
from typing import Any

from cluster_node.base import locks
from cluster_node.base.errors import BusyError, RefusedError
from cluster_node.replication import paths
from cluster_node.replication.account import stop_writes_without_replicas
from cluster_node.replication.copy_progress import read_progress
from cluster_node.replication.mariadb import copy as mariadb_copy
from cluster_node.replication.mysql import copy as mysql_copy
from cluster_node.replication.settings import read_settings
from cluster_node.replication.writes import promote


def send(node: str) -> dict[str, Any]:
    """Send all data of this node to `node`. That node must run `receive` at the same time."""
    was_restarted = stop_writes_without_replicas()
    try:
        if read_settings().engine == "mariadb":
            mariadb_copy.send(node)
        else:
            mysql_copy.wait_until_sent()
    finally:
        if was_restarted:
            promote()
    return {}


def receive(donor: str, source: str) -> dict[str, Any]:
    """Replace this node's data with a copy from the node `donor`, then replicate from the node `source`."""
    paths.refuse_if_held(read_settings().node)
    copy_module = mariadb_copy if read_settings().engine == "mariadb" else mysql_copy
    try:
        with locks.hold_lock(os.path.join(paths.RUN, paths.COPY_LOCK), wait=False):
            result: dict[str, Any] = copy_module.receive(donor, source)
            return result
    except BusyError as error:
        raise RefusedError(f"this node is already receiving a copy: {read_progress()}") from error
