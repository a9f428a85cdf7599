"""Copies of all data from one node to another."""

import os
from typing import Any

from cluster_node.base import locks
from cluster_node.base.errors import BusyError, RefusedError
from cluster_node.replication import paths
from cluster_node.replication.account import stop_writes_without_replicas
from cluster_node.replication.copy_progress import progress
from cluster_node.replication.mariadb import copy as mariadb_copy
from cluster_node.replication.mysql import copy as mysql_copy
from cluster_node.replication.settings import read_settings
from cluster_node.replication.writes import promote


def send(node: str) -> dict[str, Any]:
    """Send all data of this node to `node`. That node must run `receive` at the same time."""
    stopped = stop_writes_without_replicas()
    try:
        if read_settings().engine == "mariadb":
            mariadb_copy.send(node)
        else:
            mysql_copy.wait_until_sent()
    finally:
        if stopped:
            promote()
    return {}


def receive(donor: str, source: str) -> dict[str, Any]:
    """Replace the data of this node with a copy from the donor, and replicate from the source."""
    paths.refuse_if_held(read_settings().node)
    copy = mariadb_copy if read_settings().engine == "mariadb" else mysql_copy
    try:
        with locks.held(os.path.join(paths.RUN, paths.COPY_LOCK), wait=False):
            received: dict[str, Any] = copy.receive(donor, source)
            return received
    except BusyError as error:
        raise RefusedError(f"it is already receiving a copy: {progress()}") from error
