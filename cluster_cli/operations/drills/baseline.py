"""Record the problems that a cluster has before its drills, so that they do not count against a drill."""

import re
from collections.abc import Iterable
from dataclasses import dataclass, replace

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.events import Event, TestEnded
from cluster_cli.operations.status.changes import NUMBER
from cluster_cli.operations.status.gather import gather
from cluster_cli.runs.run import Run
from cluster_cli.runs.verify import verify
from cluster_cli.services.database.status import STATUS as DATABASES

REASON = re.compile(r"(?<= does not answer) \(.*")  # the error of SSH varies between attempts


@dataclass(frozen=True)
class Baseline:
    """What was already wrong before the first fault. The default is a healthy cluster.

    Attributes:
        problems: The problems that `cluster status` reported.
        checks: The checks that failed, each as (node, role, name of the check).
        silent_nodes: The database nodes whose servers did not answer.
    """

    problems: tuple[str, ...] = ()
    checks: frozenset[tuple[str, str, str]] = frozenset()
    silent_nodes: frozenset[str] = frozenset()

    def new_problems(self, problems: Iterable[str]) -> list[str]:
        """Return the problems that the cluster did not have before."""
        old = set(map(problem_key, self.problems))
        return [text for text in problems if problem_key(text) not in old]

    def has_failed(self, check: TestEnded) -> bool:
        """Return whether a check already failed before."""
        return (check.node, check.role, check.test) in self.checks

    def excuse(self, event: Event) -> Event:
        """Return an event of a verification. A check that already failed before is reported as skipped."""
        if isinstance(event, TestEnded) and event.outcome == "failed" and self.has_failed(event):
            return replace(event, outcome="skipped", message=f"it failed before the drill too: {event.message}")
        return event


HEALTHY = Baseline()


def problem_key(text: str) -> str:
    """Return a problem without the parts that vary while it lasts."""
    return NUMBER.sub("#", REASON.sub("", text))


def record_baseline(run: Run) -> Baseline:
    """Return the cluster's current problems. Only a cluster with problems is also verified."""
    document = gather(run.workspace.topology, run.workspace.inventory)
    if document["healthy"]:
        return HEALTHY
    rows = (row for database in DATABASES.of(document).values() for row in database["nodes"].items())
    silent = frozenset(node for node, row in rows if row["state"] is None)
    return Baseline(tuple(document["problems"]), failing_checks(run), silent)


def failing_checks(run: Run) -> frozenset[tuple[str, str, str]]:
    """Verify the cluster without reporting the results, and return the checks that fail."""
    try:
        verification = verify(run.workspace, lambda _: None, redact=run.redact)
    except ClusterError:
        return frozenset()  # the verification after the drill reports this error
    if verification.interrupted:
        raise KeyboardInterrupt
    return frozenset((row.node, row.role, row.test) for row in verification.results if row.outcome == "failed")
