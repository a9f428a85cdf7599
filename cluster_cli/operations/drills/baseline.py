"""Record the problems that a cluster has before its drills, so that they do not count against a drill."""

import re
from collections.abc import Iterable
from dataclasses import dataclass, replace

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.events import Event, TestEnded
from cluster_cli.contract.drills import DrillClient
from cluster_cli.operations.drills.catalogue import all_targets
from cluster_cli.operations.status.changes import NUMBER
from cluster_cli.operations.status.gather import gather
from cluster_cli.runs.run import Run
from cluster_cli.runs.verify import verify
from cluster_cli.topology.model import Topology

REASON = re.compile(r"(?<= does not answer) \(.*")  # the error of SSH varies between attempts


@dataclass(frozen=True)
class Baseline:
    """What was already wrong before the first fault. The default is a healthy cluster.

    Attributes:
        problems: The problems that `cluster status` reported.
        checks: The checks that failed, each as (node, role, name of the check).
        unhealthy: The nodes that were not healthy in a service, each as (name of the drill target, node).
    """

    problems: tuple[str, ...] = ()
    checks: frozenset[tuple[str, str, str]] = frozenset()
    unhealthy: frozenset[tuple[str, str]] = frozenset()

    def new_problems(self, problems: Iterable[str]) -> list[str]:
        """Return the problems that the cluster did not have before."""
        old = set(map(problem_key, self.problems))
        return [text for text in problems if problem_key(text) not in old]

    def unhealthy_copies(self, topology: Topology, client: DrillClient) -> set[str]:
        """Return the nodes that were not healthy in the service that declares a test client."""
        targets = [target for target in all_targets(topology) if client.name in (c.name for c in target.clients)]
        return {node for target in targets for name, node in self.unhealthy if name == target.name}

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
    unhealthy = frozenset(
        (target.name, node)
        for target in all_targets(run.workspace.topology)
        for node in target.nodes
        if not target.members[0].is_healthy(document, node)
    )
    return Baseline(tuple(document["problems"]), failing_checks(run), unhealthy)


def failing_checks(run: Run) -> frozenset[tuple[str, str, str]]:
    """Verify the cluster without reporting the results, and return the checks that fail."""
    try:
        verification = verify(run.workspace, lambda _: None, redact=run.redact)
    except ClusterError:
        return frozenset()  # the verification after the drill reports this error
    if verification.interrupted:
        raise KeyboardInterrupt
    return frozenset((row.node, row.role, row.test) for row in verification.results if row.outcome == "failed")
