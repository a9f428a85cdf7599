"""Run one drill: start the test clients, inject and end the fault, wait for recovery, and evaluate the result."""

import time
from collections.abc import Iterator
from contextlib import ExitStack

from cluster_cli.base.attempts import attempts
from cluster_cli.base.errors import ClusterError
from cluster_cli.base.events import Step
from cluster_cli.control.drill_client import control_of
from cluster_cli.control.faults import PRIMARY_LOST, FaultError, ImpossibleFaultError
from cluster_cli.operations.drills import deleted_rows
from cluster_cli.operations.drills.baseline import HEALTHY, Baseline
from cluster_cli.operations.drills.catalogue import Drill, all_targets
from cluster_cli.operations.drills.cause import InjectedFault, Settings, inject_fault
from cluster_cli.operations.drills.clients import Clients
from cluster_cli.operations.drills.declared_clients import check_entries, client_processes, clients_for, prepared
from cluster_cli.operations.drills.faults import own_code
from cluster_cli.operations.drills.guard import Guard, error_line
from cluster_cli.operations.drills.job import job_problems, unreported_errors
from cluster_cli.operations.drills.judge import Observation, failed_checks, judge_drill
from cluster_cli.operations.drills.lost_primary import rejoin_old_primary
from cluster_cli.operations.drills.recoveries import (
    LAB_SECONDS,
    MACHINE_SECONDS,
    recover_databases,
    recovery_leftovers,
)
from cluster_cli.operations.drills.result import DrillResult, format_utc
from cluster_cli.operations.drills.watch import NodeSampler, find_state_changes
from cluster_cli.operations.status.gather import gather
from cluster_cli.runs.run import Run

WARM_UP_SECONDS = 1.0  # how long the clients run before the fault
STABLE_SECONDS = 4.0  # how long the cluster must stay healthy to count as recovered
STATUS_SECONDS = 1.0  # pause between status queries, because the queries slow down the recovery of the nodes


def run_drill(
    run: Run, drill: Drill, guard: Guard, settings: Settings, *, is_last: bool = True, baseline: Baseline = HEALTHY
) -> DrillResult:
    """Run a drill, and return its result, even if the fault could not be injected.

    The last drill of a series verifies the whole cluster. Earlier drills verify only the affected nodes.
    The problems in `baseline` do not count.
    """
    with guard.expecting(recovery_leftovers(run.workspace.topology, drill)):
        try:
            observed = observe(run, drill, guard, settings, baseline)
            return judge_drill(run, drill, observed, verify_all=is_last, baseline=baseline)
        except FaultError as error:
            return not_injected_result(run, drill, guard, error, is_last=is_last, baseline=baseline)


def not_injected_result(
    run: Run, drill: Drill, guard: Guard, error: FaultError, *, is_last: bool, baseline: Baseline = HEALTHY
) -> DrillResult:
    """Return the result of a drill whose fault could not be injected.

    The injection may have succeeded on other nodes, so this function also waits until the cluster is healthy.
    """
    start_time, is_impossible = time.time(), isinstance(error, ImpossibleFaultError)
    healthy_at, problems = wait_until_healthy(run, drill, baseline)
    problems += guard.new_failures()
    checks = list(failed_checks(run, (), baseline)) if is_last else []
    return DrillResult(
        drill.name,
        drill.fault.description.format(
            node=error.where if error.where in run.workspace.topology.nodes else "a node", unit=drill.target.unit
        ),
        format_utc(start_time),
        moments={"healthy": None if problems else round(healthy_at - start_time, 2)},
        reasons=[*([] if is_impossible else [error_line(error)]), *problems, *checks],
        impossible=error.why if is_impossible else "",
    )


def observe(run: Run, drill: Drill, guard: Guard, settings: Settings, baseline: Baseline) -> Observation:
    """Inject the fault while the test clients run, and wait until the cluster is healthy again."""
    workspace, emptied_client = run.workspace, deleted_rows.affected_client(run, drill)
    checking = getattr(own_code(drill.target), "checking", None)
    declared = clients_for(workspace.topology, drill)
    controls = [control_of(workspace, client, settings.clients_on) for client in declared]
    with ExitStack() as cleanup:
        findings = [cleanup.enter_context(checking(run, drill.target, drill.name))] if checking else []
        ready = [(control, cleanup.enter_context(prepared(control, guard))) for control in controls]
        processes = list(client_processes(ready, drill, {node for _, node in baseline.unhealthy}))
        with ExitStack() as running:
            watch = running.enter_context(NodeSampler(workspace))
            findings += [running.enter_context(control.watching()) for control in controls]
            clients = running.enter_context(Clients(processes))
            unmeasured = failing_clients(clients, max((row.start_seconds for row in declared), default=0.0))
            if emptied_client in unmeasured:
                reason = (
                    f"the clients cannot write to {emptied_client}; run the clients on a node: --clients-on NODE"
                )
                raise ImpossibleFaultError(
                    "the fault could not be injected", where=drill.target.nodes[0], why=reason
                )
            time.sleep(WARM_UP_SECONDS)
            injected = inject_fault(run, drill, guard, settings)
            nodes, began, ended = injected.nodes, injected.began, injected.ended
            failed = list(run_post_fault_steps(run, drill, injected))
            healthy_at, problems = wait_until_healthy(run, drill, baseline)
        stopped_at, backlog = healthy_at, copy_backlog(run, drill) if problems else 0
        unmeasured.update(clients.excuse(nodes, keep_times=drill.fault.affects_process or not drill.fault.nodes))
        rows: dict[str, list[set[int]]] = {}
        for control in (control for control in controls if control.client.writes):
            name = control.client.name
            expected = clients.acknowledged(name, since=ended if name == emptied_client else 0)
            rows[name], unreadable = check_entries(control, expected, baseline)
            failed += unreadable
    while problems and backlog:  # the wait continues, without clients, while a node catches up
        healthy_at, problems = wait_until_healthy(run, drill, baseline)
        backlog = left if (left := copy_backlog(run, drill)) < backlog else 0
    failures = [problem for found in findings for problem in found]
    if emptied_client:
        try:
            restored = deleted_rows.restore_rows(run, drill, guard, workspace.host(nodes[0]), began)
            rows[emptied_client] = [numbers | restored for numbers in rows[emptied_client] or [set()]]
        except ClusterError as error:
            failures.append(error_line(error))
    problems += [*failed, *guard.new_failures()]
    state_changes = list(find_state_changes(watch.samples, began))
    return Observation(
        nodes, began, ended, healthy_at, problems, clients, unmeasured, rows, state_changes, failures, stopped_at
    )


def run_post_fault_steps(run: Run, drill: Drill, injected: InjectedFault) -> Iterator[str]:
    """Run the checks and recovery steps that follow the end of a fault, and yield a message for each failure."""
    text = (
        f"the fault has ended after {injected.ended - injected.began:.0f} s; waiting until the cluster is healthy"
    )
    run.emit(Step(drill.name, text, keep=True))
    host = run.workspace.host(injected.nodes[0])
    yield from unreported_errors(host, drill, injected.began)
    yield from job_problems(host, drill)
    if injected.failover_error:
        yield injected.failover_error
    if drill.fault.name == PRIMARY_LOST:
        yield from rejoin_old_primary(run, drill, host.name, repair_seconds(run))


def copy_backlog(run: Run, drill: Drill) -> int:
    """Return how many items, such as files, the services on the drill's nodes have yet to copy between nodes."""
    topology, nodes = run.workspace.topology, set(drill.target.nodes)
    document = gather(topology, run.workspace.inventory)
    groups = (group for target in all_targets(topology) for group in target.members)
    return sum(group.backlog(document) for group in groups if nodes & set(group.nodes))


def repair_seconds(run: Run) -> float:
    """Return how long the cluster may take to become healthy again."""
    topology = run.workspace.topology
    return LAB_SECONDS if all(map(topology.shares_kernel, topology.nodes)) else MACHINE_SECONDS


def failing_clients(clients: Clients, extra_seconds: float = 0.0) -> dict[str, str]:
    """Return the error of each client that never succeeded.

    Raises ClusterError if no client succeeded, and `--clients-on` could help.
    """
    failing = clients.failed_from_the_start(extra_seconds)
    if set(clients.names) <= set(failing) and not all(process.is_declared for process in clients.processes):
        hint = "run the clients on a node: --clients-on NODE"
        raise ClusterError("no test client gets an answer", why="; ".join(failing.values()), hint=hint)
    return failing


def wait_until_healthy(run: Run, drill: Drill, baseline: Baseline) -> tuple[float, list[str]]:
    """Wait until the cluster has no problems but those of `baseline`, and show the others meanwhile.

    The cluster counts as healthy only after it has stayed healthy for a few seconds. A single check could be
    wrong, because a node that was frozen at first reports its state from before the fault.

    Returns:
        The Unix time at which the cluster became healthy or the wait ended, and the problems that remain.
    """
    seconds, healthy_since = repair_seconds(run), 0.0
    problems: list[str] = []
    for _ in attempts(seconds, interval=STATUS_SECONDS):
        try:
            recover_databases(run, drill)
        except ClusterError as error:
            # An operator must repair this, and needs the cluster's lock that the drill holds. So stop waiting.
            return time.time(), [error_line(error)]
        document, previous = gather(run.workspace.topology, run.workspace.inventory), problems[:1]
        current = baseline.new_problems(document["problems"])
        problems = current or ["the cluster did not stay healthy"]
        if current and problems[:1] != previous:
            run.emit(Step(drill.name, f"waiting until the cluster is healthy: {problems[0]}"))
        healthy_since = 0.0 if current else healthy_since or time.time()
        if healthy_since and time.time() - healthy_since >= STABLE_SECONDS:
            return healthy_since, []
    return time.time(), [f"still not healthy after {seconds:g} s: {text}" for text in problems]
