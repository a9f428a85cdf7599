"""Wait until all services on an upgraded or replaced node are healthy, then verify the node."""

import math
import time

from cluster_cli.base.counts import count
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import Step
from cluster_cli.operations.status.gather import gather
from cluster_cli.operations.up import verify_run
from cluster_cli.operations.upgrade.safety import unhealthy_reasons
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.workspace import short_path
from cluster_cli.runs.outcome import Outcome, collect_errors
from cluster_cli.runs.run import Run

WAIT_STAGE = "wait"
POLL_SECONDS = 1.0
# How long to wait if no progress is visible. The limit is high, because a database node may have many changes to
# catch up on, and a share may have many files to copy.
TIMEOUT_SECONDS = 900.0


def check_node(run: Run, node: str) -> None:
    """Wait until all services on the node are healthy, then verify the node.

    Raises ClusterError if a service is not healthy, and KeyboardInterrupt if the verification was interrupted.
    """
    with run.stage(WAIT_STAGE, f"Wait until all services on {node} are healthy"):
        wait_until_healthy(run, node)
    outcome = Outcome(verified=verify_run(run, [node]))
    if outcome.code == Exit.INTERRUPTED:
        raise KeyboardInterrupt
    if failures := collect_errors(outcome, run.folder, short_path(run.workspace)):
        raise failures[0]


def wait_until_healthy(run: Run, node: str, seconds: float = TIMEOUT_SECONDS) -> None:
    """Wait until the status shows that all services on the node are healthy.

    Raises ClusterError after `seconds`. The timeout restarts whenever the shares make progress in copying files.
    """
    topology, deadline, fewest_files = run.workspace.topology, 0.0, math.inf
    while reasons := list(
        unhealthy_reasons(topology, document := gather(topology, run.workspace.inventory), node)
    ):
        files = sum(group.backlog(document) for group in cluster_of(topology).members())
        if files < fewest_files:
            fewest_files, deadline = files, time.monotonic() + seconds
        if time.monotonic() > deadline:
            message = f"{node} still has unhealthy services after {seconds:g} s"
            raise ClusterError(message, why="; ".join(reasons), hint="see: cluster status")
        run.emit(Step(WAIT_STAGE, reasons[0] + (f" ({count(files, 'file')} left)" if files else ""), node))
        time.sleep(POLL_SECONDS)
