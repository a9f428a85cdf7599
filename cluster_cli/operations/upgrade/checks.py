"""Wait until all services of a changed node work, and verify the node."""

import math
import time

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import Step
from cluster_cli.operations.status.gather import gather
from cluster_cli.operations.up import verify_run
from cluster_cli.operations.upgrade.safety import waiting_for
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.workspace import short_path
from cluster_cli.runs.outcome import Outcome, errors
from cluster_cli.runs.run import Run

WAIT = "wait"
PERIOD = 1.0
# The longest wait without progress. A database node may have many changes to catch up on, and a share many files
# to copy.
SECONDS = 900.0


def check(run: Run, node: str) -> None:
    """Wait until all services of the node work, and verify the node.

    Raises ClusterError if a service does not work, and KeyboardInterrupt if the verification was interrupted.
    """
    with run.stage(WAIT, f"Wait until all services of {node} work"):
        wait_until_working(run, node)
    outcome = Outcome(verified=verify_run(run, [node]))
    if outcome.code == Exit.INTERRUPTED:
        raise KeyboardInterrupt
    if found := errors(outcome, run.folder, short_path(run.workspace)):
        raise found[0]


def wait_until_working(run: Run, node: str, seconds: float = SECONDS) -> None:
    """Wait until the status shows that all services of the node work.

    Raises ClusterError after `seconds`. The timeout restarts whenever the shares have fewer files left to copy.
    """
    topology, deadline, least = run.workspace.topology, 0.0, math.inf
    while missing := list(waiting_for(topology, document := gather(topology, run.workspace.inventory), node)):
        files = sum(group.to_copy(document) for group in cluster_of(topology).members())
        if files < least:
            least, deadline = files, time.monotonic() + seconds
        if time.monotonic() > deadline:
            what = f"{node} still has services that do not work after {seconds:g} s"
            raise ClusterError(what, why="; ".join(missing), hint="see: cluster status")
        run.emit(Step(WAIT, missing[0] + (f" ({files} files left)" if files else ""), node))
        time.sleep(PERIOD)
