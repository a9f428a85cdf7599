"""Decide whether a drill passed, from the service level objectives, the alerts, and the cluster's verification."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.events import Step
from cluster_cli.operations.drills.alerts import AlertCheck, check_alerts
from cluster_cli.operations.drills.baseline import HEALTHY, Baseline
from cluster_cli.operations.drills.catalogue import Drill, is_measured
from cluster_cli.operations.drills.clients import Clients
from cluster_cli.operations.drills.guard import error_line
from cluster_cli.operations.drills.measures import (
    ClientMeasurement,
    lost_writes,
    measure_client,
    milestone_times,
    slo_violations,
)
from cluster_cli.operations.drills.result import DrillResult, format_utc
from cluster_cli.operations.drills.watch import WRITABLE
from cluster_cli.runs.run import Run
from cluster_cli.runs.verify import verify


@dataclass(frozen=True)
class Observation:
    """What happened in a drill. Times are Unix times.

    Attributes:
        nodes: The nodes that had the fault.
        began: When the fault began.
        ended: When the fault ended.
        healthy_at: When the cluster was healthy again.
        problems: The problems that remained after the drill.
        clients: The test clients with their results.
        unmeasured: The clients that were already failing before the fault, each with its error.
        rows: The writes that were found after the drill. Each client's name maps to a list with one set per node.
            A set contains the IDs of the client's writes that were found on that node.
        changes: The state changes of the nodes, as (time, node, description).
        failures: Further reasons why the drill fails, even if the cluster is healthy.
        stopped_at: When the clients stopped, if that was before `healthy_at`.
    """

    nodes: Sequence[str]
    began: float
    ended: float
    healthy_at: float
    problems: Sequence[str]
    clients: Clients
    unmeasured: Mapping[str, str]
    rows: Mapping[str, Sequence[set[int]]]
    changes: Sequence[tuple[float, str, str]]
    failures: Sequence[str] = ()
    stopped_at: float | None = None


def judge_drill(
    run: Run, drill: Drill, observed: Observation, *, verify_all: bool = True, baseline: Baseline = HEALTHY
) -> DrillResult:
    """Compare the clients' results with the objectives, and verify the whole cluster or the affected nodes."""
    began, results, topology = observed.began, observed.clients.results, run.workspace.topology
    failure = observed.clients.failure
    unmeasured = dict.fromkeys(observed.clients.names, failure) if failure else observed.unmeasured
    all_measurements = [
        measure_client(
            name, results, began, observed.stopped_at or observed.healthy_at, observed.rows.get(name, ())
        )
        for name in observed.clients.names
    ]
    measurements = [client for client in all_measurements if client.name not in unmeasured]
    alerts = drill_alerts(run, drill, observed)
    milestones = milestone_times(observed.changes, observed.nodes[0], began, observed.ended, measurements)
    healthy = None if observed.problems else round(observed.healthy_at - began, 2)
    checks = failed_checks(run, () if verify_all else observed.nodes, baseline)
    missed_goals = [
        *slo_violations(topology.slo, measurements),
        *lost_writes(topology.slo, (client for client in all_measurements if client.name in unmeasured)),
        *missing_takeover(drill, observed, measurements),
        *missing_copy(drill, observed),
    ]
    missed_goals += observed.failures
    if alerts.unchecked:
        run.emit(Step(drill.name, alerts.unchecked, keep=True))
    return DrillResult(
        drill=drill.name,
        what=drill.fault.description.format(node=observed.nodes[0], unit=drill.target.unit),
        nodes=observed.nodes,
        began=format_utc(began),
        moments={**milestones, "ended": round(observed.ended - began, 2), "healthy": healthy},
        clients=measurements,
        unmeasured=unmeasured,
        changes=[(round(at - began, 2), name, text) for at, name, text in observed.changes],
        alerts=alerts.names,
        reasons=[
            reason for reason in (failure, *missed_goals, *observed.problems, alerts.missing, *checks) if reason
        ],
        measured=is_measured(topology, drill.target, [client.name for client in measurements]),
    )


def missing_takeover(drill: Drill, observed: Observation, clients: Iterable[ClientMeasurement]) -> Iterator[str]:
    """Yield a reason for each client that got no response during the second half of the fault.

    This check detects that no failover happened. The limit on the length of an outage (`slo.outage`) is not enough
    for that: if the fault is shorter than the limit, the drill would pass even without a failover. Drills that
    expect an outage are not checked.
    """
    seconds, waits = observed.ended - observed.began, drill.target.takeover_seconds
    cause = f"; by its settings, the service first waits {waits} s" if waits >= seconds / 2 else ""
    for client in clients if drill.survivable else ():
        if any(start < seconds / 2 and end >= seconds for start, end in client.outages):
            yield f"{client.name}: no other node took over within the {seconds:.0f} s of the fault{cause}"


def missing_copy(drill: Drill, observed: Observation) -> Iterator[str]:
    """Yield a reason if the node had to copy its data, but did not accept writes again before the fault ended."""
    node = observed.nodes[0]
    returned = (at < observed.ended for at, name, text in observed.changes if (name, text) == (node, WRITABLE))
    if drill.fault.needs_copy and not any(returned):
        seconds = observed.ended - observed.began
        yield f"{node} had not copied the data within {seconds:.0f} s; see: cluster logs -n {node}"


def drill_alerts(run: Run, drill: Drill, observed: Observation) -> AlertCheck:
    """Return the alerts of the drill. If no monitoring node responds, fail the drill instead of raising."""
    try:
        return check_alerts(run.workspace, drill.fault, observed.nodes, observed.began, observed.ended)
    except ClusterError as error:
        return AlertCheck(missing=f"the alerts are unknown: {error_line(error)}")


def failed_checks(run: Run, nodes: Sequence[str] = (), baseline: Baseline = HEALTHY) -> Iterator[str]:
    """Verify `nodes`, by default all nodes, and yield each failed check that did not fail before the drills.

    If the verification cannot run, yield its error instead.
    """
    try:
        verification = verify(
            run.workspace, lambda event: run.emit(baseline.excuse(event)), nodes=nodes, redact=run.redact
        )
    except ClusterError as error:
        yield error_line(error)
        return
    if verification.interrupted:  # pytest has caught the signal; raise it again, or the next drill would start
        raise KeyboardInterrupt
    for check in verification.results:
        if check.outcome == "failed" and not baseline.has_failed(check):
            yield f"{check.node or 'the cluster'}: check failed: {check.test}: {check.message}".split("\n")[0]
