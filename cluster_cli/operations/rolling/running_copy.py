"""Wait for a copy of data that an interrupted command has left running.

The node that sends the data can be out of service until the copy ends, as a Galera donor is. Until then, the
cluster cannot spare the node that receives it.
"""

import time

from cluster_cli.contract.document import Document
from cluster_cli.operations.rolling.timeline import report_wait
from cluster_cli.operations.status.gather import gather
from cluster_cli.operations.upgrade import progress
from cluster_cli.operations.upgrade.activity import POLL_SECONDS, Activity
from cluster_cli.operations.upgrade.safety import catching_up_units, reason_needed
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.workspace import Workspace

PATIENCE_SECONDS = 60.0  # how long to wait if the node moves no data
BACKLOG_SECONDS, BACKLOG_POLL_SECONDS = 60.0, 1.0


def wait_for_running_copy(workspace: Workspace, node: str, *, replacing: bool) -> None:
    """Wait while an unfinished node receives its data and cannot be spared.

    The wait also ends if the copy stalls, so the caller must still check that the node can be spared.
    """
    topology = workspace.topology
    groups = [group for group in cluster_of(topology).members() if node in group.nodes]
    if node not in progress.nodes_to_repeat(workspace) or not any(group.copying_units for group in groups):
        return
    activity, deadline = Activity(workspace.host(node)), time.monotonic() + PATIENCE_SECONDS
    while time.monotonic() < deadline:
        document = gather(topology, workspace.inventory)
        activity.units = catching_up_units(topology, document, node)
        is_needed = any(reason_needed(group, document, node, replacing=replacing) for group in groups)
        if not (activity.units and is_needed):
            return
        if activity.has_moved_data():
            deadline = time.monotonic() + PATIENCE_SECONDS
        report_wait(node, ", ".join(filter(None, ("waiting for its data to be copied", activity.describe()))))
        time.sleep(POLL_SECONDS)


def status_in_sync(workspace: Workspace, node: str) -> Document:
    """Return the status, preferably of a moment without a backlog. A write in progress can count as one."""
    groups = [group for group in cluster_of(workspace.topology).members() if node in group.nodes and group.needed]
    deadline = time.monotonic() + BACKLOG_SECONDS
    while True:
        document = gather(workspace.topology, workspace.inventory)
        if not any(group.backlog(document) for group in groups) or time.monotonic() > deadline:
            return document
        report_wait(node, "waiting for the replicas to be in sync")
        time.sleep(BACKLOG_POLL_SECONDS)
