"""Wait until all services on an upgraded or replaced node are healthy, then verify the node."""

import time
from collections import Counter

from cluster_cli.base.counts import count
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import Step
from cluster_cli.operations.status.gather import gather
from cluster_cli.operations.up import verify_run
from cluster_cli.operations.upgrade.activity import Activity
from cluster_cli.operations.upgrade.safety import catching_up_units, unhealthy_reasons
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.workspace import short_path
from cluster_cli.runs.outcome import Outcome, collect_errors
from cluster_cli.runs.run import Run

WAIT_STAGE = "wait"
POLL_SECONDS = 1.0
TIMEOUT_SECONDS = 900.0  # how long to wait if no progress is visible


def check_node(run: Run, node: str) -> None:
    """Wait until all services on the node are healthy, then verify the node.

    Raises ClusterError if a service is not healthy, and KeyboardInterrupt if the verification was interrupted.
    """
    wait_for_node(run, node)
    outcome = Outcome(verified=verify_run(run, [node]))
    if outcome.code == Exit.INTERRUPTED:
        raise KeyboardInterrupt
    if failures := collect_errors(outcome, run.folder, short_path(run.workspace)):
        raise failures[0]


def wait_for_node(run: Run, node: str) -> None:
    """Run the stage that waits until all services on the node are healthy."""
    with run.stage(WAIT_STAGE, f"Wait until all services on {node} are healthy"):
        wait_until_healthy(run, node)


def wait_until_healthy(run: Run, node: str, seconds: float = TIMEOUT_SECONDS) -> None:
    """Wait until the status shows that all services on the node are healthy.

    Raises ClusterError after `seconds` without progress. A service makes progress if it moves data, or if the
    number of its files to copy changes. That number can rise, because healing a directory finds its files.
    """
    topology, activity = run.workspace.topology, Activity(run.workspace.host(node))
    deadline, previous_backlogs = 0.0, None
    while reasons := list(
        unhealthy_reasons(topology, document := gather(topology, run.workspace.inventory), node)
    ):
        backlogs = Counter[str]()
        for group in (group for group in cluster_of(topology).members() if node in group.nodes):
            backlogs[group.backlog_unit] += group.backlog(document)
        activity.units = catching_up_units(topology, document, node)
        if (activity.units and activity.has_moved_data()) or backlogs != previous_backlogs:
            previous_backlogs, deadline = backlogs, time.monotonic() + seconds
        if time.monotonic() > deadline:
            message = f"{node} still has unhealthy services after {seconds:g} s without progress"
            raise ClusterError(message, why="; ".join(reasons), hint="see: cluster status")
        left = (f"{count(number, unit)} left" for unit, number in backlogs.items() if number)
        details = ", ".join(filter(None, (*left, activity.describe())))
        run.emit(Step(WAIT_STAGE, reasons[0] + (f" ({details})" if details else ""), node))
        time.sleep(POLL_SECONDS)
