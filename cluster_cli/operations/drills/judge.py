"""Decide whether a drill passed, from the objectives, the alerts, and the verification of the cluster."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.events import Step
from cluster_cli.operations.drills.alerts import Noticed, noticed
from cluster_cli.operations.drills.catalogue import Drill
from cluster_cli.operations.drills.clients import Clients
from cluster_cli.operations.drills.coverage import is_measured
from cluster_cli.operations.drills.guard import sentence
from cluster_cli.operations.drills.measures import Measured, measured, moments, violations
from cluster_cli.operations.drills.result import Drilled, utc
from cluster_cli.operations.drills.watch import WRITABLE
from cluster_cli.runs.run import Run
from cluster_cli.runs.verify import verify


@dataclass(frozen=True)
class Observed:
    """What happened in a drill. Times are Unix times.

    Attributes:
        nodes: The nodes that had the fault.
        began: When the fault began.
        ended: When the fault ended.
        healthy: When the cluster was healthy again.
        problems: The problems that remained after the drill.
        clients: The test clients with their results.
        unmeasured: The clients that did not work even before the fault, each with its error.
        rows: By client, the IDs of the writes that each node has.
        changes: The state changes of the nodes, as (time, node, description).
        failures: Other reasons why the drill fails, although the cluster may be healthy.
    """

    nodes: Sequence[str]
    began: float
    ended: float
    healthy: float
    problems: Sequence[str]
    clients: Clients
    unmeasured: Mapping[str, str]
    rows: Mapping[str, Sequence[set[int]]]
    changes: Sequence[tuple[float, str, str]]
    failures: Sequence[str] = ()


def judged(run: Run, drill: Drill, seen: Observed, *, whole: bool = True) -> Drilled:
    """Compare what the clients noticed with the objectives, and verify the whole cluster or the affected nodes."""
    began, results, topology = seen.began, seen.clients.results, run.workspace.topology
    failure = seen.clients.failure
    unmeasured = dict.fromkeys(seen.clients.names, failure) if failure else seen.unmeasured
    names = [name for name in seen.clients.names if name not in unmeasured]
    found = [measured(name, results, began, seen.healthy, seen.rows.get(name, ())) for name in names]
    alerts = known_alerts(run, drill, seen)
    times = moments(seen.changes, seen.nodes[0], began, seen.ended, found)
    healthy = None if seen.problems else round(seen.healthy - began, 2)
    checks = failed_checks(run, () if whole else seen.nodes)
    missed = [*violations(topology.slo, found), *missing_takeover(drill, seen, found), *missing_copy(drill, seen)]
    missed += seen.failures
    if alerts.unchecked:
        run.emit(Step(drill.name, alerts.unchecked, keep=True))
    return Drilled(
        drill=drill.name,
        what=drill.fault.what.format(node=seen.nodes[0], unit=drill.target.unit),
        nodes=seen.nodes,
        began=utc(began),
        moments={**times, "ended": round(seen.ended - began, 2), "healthy": healthy},
        clients=found,
        unmeasured=unmeasured,
        changes=[(round(at - began, 2), name, text) for at, name, text in seen.changes],
        alerts=alerts.names,
        reasons=[reason for reason in (failure, *missed, *seen.problems, alerts.missing, *checks) if reason],
        measured=is_measured(topology, drill.target, seen.clients.names, unmeasured),
    )


def missing_takeover(drill: Drill, seen: Observed, clients: Iterable[Measured]) -> Iterator[str]:
    """Yield a reason for each client that got no answer during the second half of the fault.

    Such an outage may meet the objective only because the fault was short. Some drills expect one.
    """
    seconds = seen.ended - seen.began
    for client in clients if drill.survivable else ():
        if any(first < seconds / 2 and last >= seconds for first, last in client.outages):
            yield f"{client.name}: no other node took over within the {seconds:.0f} s of the fault"


def missing_copy(drill: Drill, seen: Observed) -> Iterator[str]:
    """Yield a reason if the node had to copy its data, but did not accept writes again before the fault ended."""
    node = seen.nodes[0]
    returned = (at < seen.ended for at, name, text in seen.changes if (name, text) == (node, WRITABLE))
    if drill.fault.needs_copy and not any(returned):
        yield f"{node} had not copied the data after {seen.ended - seen.began:.0f} s; see: cluster logs -n {node}"


def known_alerts(run: Run, drill: Drill, seen: Observed) -> Noticed:
    """Return the alerts of the drill. If no monitoring node answers, the drill fails, but no error is raised."""
    try:
        return noticed(run.workspace, drill.fault, seen.nodes, seen.began, seen.ended)
    except ClusterError as error:
        return Noticed(missing=f"the alerts are unknown: {sentence(error)}")


def failed_checks(run: Run, nodes: Sequence[str] = ()) -> Iterator[str]:
    """Verify these nodes, by default all nodes, and yield each failed check.

    If the verification cannot run, yield its error instead.
    """
    try:
        verified = verify(run.workspace, run.emit, nodes=nodes, redact=run.redact)
    except ClusterError as error:
        yield sentence(error)
        return
    if verified.interrupted:  # pytest has caught the signal; raise it again, or the next drill would start
        raise KeyboardInterrupt
    for check in verified.results:
        if check.outcome == "failed":
            yield f"{check.node or 'the cluster'}: check failed: {check.test}: {check.message}".split("\n")[0]
