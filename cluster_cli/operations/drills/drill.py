"""Run one drill: start the test clients, inject and end the fault, wait for recovery, and evaluate the result."""

import time
from collections.abc import Iterator, Mapping

from cluster_cli.base.attempts import attempts
from cluster_cli.base.errors import ClusterError
from cluster_cli.base.events import Step
from cluster_cli.operations.drills import deleted_rows
from cluster_cli.operations.drills.cache_clients import cache_clients
from cluster_cli.operations.drills.catalogue import Drill
from cluster_cli.operations.drills.cause import Caused, Settings, cause
from cluster_cli.operations.drills.clients import Clients
from cluster_cli.operations.drills.database_clients import database_clients, rows_on_nodes
from cluster_cli.operations.drills.fault import PRIMARY_LOST
from cluster_cli.operations.drills.guard import Guard, sentence
from cluster_cli.operations.drills.job import job_problems, unnoticed_fault
from cluster_cli.operations.drills.judge import Observed, failed_checks, judged
from cluster_cli.operations.drills.log_clients import log_clients, records_on_receivers
from cluster_cli.operations.drills.lost_primary import return_old_primary
from cluster_cli.operations.drills.node_fault import FaultError, ImpossibleError
from cluster_cli.operations.drills.recoveries import LAB_SECONDS, MACHINE_SECONDS, recover_databases, recoveries_of
from cluster_cli.operations.drills.result import Drilled, utc
from cluster_cli.operations.drills.shipping import shipped_counts, unshipped
from cluster_cli.operations.drills.watch import Watch, changes
from cluster_cli.operations.drills.web_clients import web_clients
from cluster_cli.operations.drills.writers import all_writers
from cluster_cli.operations.status.gather import gather
from cluster_cli.runs.run import Run

BEFORE_SECONDS = 1.0  # how long the clients run before the fault
STABLE_SECONDS = 4.0
STATUS_SECONDS = 1.0  # pause between status queries, because the queries slow down the recovery of the nodes


def perform(run: Run, drill: Drill, guard: Guard, settings: Settings, *, is_last: bool = True) -> Drilled:
    """Run a drill, and return its result, even if the fault could not be injected.

    The last drill of a series verifies the whole cluster. The others verify the nodes that had the fault.
    """
    with guard.expecting(recoveries_of(run.workspace.topology, drill)):
        try:
            return judged(run, drill, observe(run, drill, guard, settings), whole=is_last)
        except FaultError as error:
            return not_caused(run, drill, guard, error, is_last=is_last)


def not_caused(run: Run, drill: Drill, guard: Guard, error: FaultError, *, is_last: bool) -> Drilled:
    """Return the result of a drill whose fault could not be injected.

    The fault may already have been injected on another node, so this also waits until the cluster is healthy.
    """
    began, is_impossible = time.time(), isinstance(error, ImpossibleError)
    healthy, problems = repaired(run, drill)
    problems += guard.new_failures()
    checks = list(failed_checks(run)) if is_last else []
    return Drilled(
        drill.name,
        drill.fault.what.format(node=error.where, unit=drill.target.unit),
        utc(began),
        moments={"healthy": None if problems else round(healthy - began, 2)},
        reasons=[*([] if is_impossible else [sentence(error)]), *problems, *checks],
        impossible=error.why if is_impossible else "",
    )


def observe(run: Run, drill: Drill, guard: Guard, settings: Settings) -> Observed:
    """Inject the fault while clients work, and wait until the cluster is healthy again."""
    workspace, emptied = run.workspace, deleted_rows.client_of(run, drill)
    shipped = shipped_counts(workspace, drill.target)
    with database_clients(workspace, guard) as databases:
        caches = list(cache_clients(workspace))
        request = {"web": list(web_clients(workspace)), "database": databases, "cache": caches}
        with (
            Watch(workspace) as watch,
            all_writers(workspace) as writers,
            Clients(request, settings.clients_on) as clients,
            log_clients(workspace, drill.target) as records,
        ):
            unmeasured = idle_clients(clients)
            if emptied in unmeasured:
                why = f"the clients cannot write to {emptied}; run the clients on a node: --clients-on NODE"
                raise ImpossibleError("the fault could not be injected", where=drill.target.nodes[0], why=why)
            time.sleep(BEFORE_SECONDS)
            caused = cause(run, drill, guard, settings)
            nodes, began, ended = caused.nodes, caused.began, caused.ended
            failed = list(finish(run, drill, caused))
            healthy, problems = repaired(run, drill)
        rows = records_on_receivers(workspace, records)
        clients.include(records)
        for name in (each["name"] for each in databases):
            found = rows_on_nodes(
                workspace, name, clients.acknowledged(name, since=ended if name == emptied else 0)
            )
            rows[name] = [numbers for numbers in found.values() if numbers is not None]
            if unread := ", ".join(node for node, numbers in found.items() if numbers is None):
                failed.append(f"{name}: the test rows on {unread} cannot be read, so writes may be lost")
        rows |= {each["name"]: [clients.kept(each["name"])] for each in caches}
    failures = [problem for each in writers for problem in each.problems()]
    failures += unshipped(run, drill.name, shipped)
    if emptied:
        try:
            restored = deleted_rows.restored(run, drill, guard, workspace.host(nodes[0]), began)
            rows[emptied] = [numbers | restored for numbers in rows[emptied]]
        except ClusterError as error:
            failures.append(sentence(error))
    problems += [*failed, *guard.new_failures()]
    seen = list(changes(watch.samples, began))
    return Observed(nodes, began, ended, healthy, problems, clients, unmeasured, rows, seen, failures)


def finish(run: Run, drill: Drill, caused: Caused) -> Iterator[str]:
    """Take the steps that follow the end of a fault, and yield what went wrong."""
    text = f"the fault has ended after {caused.ended - caused.began:.0f} s; waiting until the cluster is healthy"
    run.emit(Step(drill.name, text, keep=True))
    host = run.workspace.host(caused.nodes[0])
    yield from unnoticed_fault(host, drill, caused.began)
    yield from job_problems(host, drill)
    if caused.failover_error:
        yield caused.failover_error
    if drill.fault.name == PRIMARY_LOST:
        yield from return_old_primary(run, drill, host.name, repair_seconds(run))


def repair_seconds(run: Run) -> float:
    """Return how long the cluster may take to become healthy again."""
    return LAB_SECONDS if run.workspace.topology.is_lab else MACHINE_SECONDS


def idle_clients(clients: Clients) -> Mapping[str, str]:
    """Return the clients that never succeeded, each with its error. Raises ClusterError if no client succeeded."""
    idle = clients.failed_from_the_start()
    if clients.names and set(clients.names) <= set(idle):
        hint = "run the clients on a node: --clients-on NODE"
        raise ClusterError("no test client gets an answer", why="; ".join(idle.values()), hint=hint)
    return idle


def repaired(run: Run, drill: Drill) -> tuple[float, list[str]]:
    """Wait until the cluster is healthy, and show its problems meanwhile.

    The cluster must stay healthy for a few seconds, because a node that was frozen reports its old state at first.

    Returns:
        The Unix time at which the cluster became healthy or the wait ended, and the problems that remain.
    """
    seconds, since = repair_seconds(run), 0.0
    problems: list[str] = []
    for _ in attempts(seconds, every=STATUS_SECONDS):
        try:
            recover_databases(run, drill)
        except ClusterError as error:  # stop waiting, because the operator needs the cluster's lock
            return time.time(), [sentence(error)]
        document, before = gather(run.workspace.topology, run.workspace.inventory), problems[:1]
        problems = document["problems"] or ["the cluster did not stay healthy"]
        if document["problems"] and problems[:1] != before:
            run.emit(Step(drill.name, f"waiting until the cluster is healthy: {problems[0]}"))
        since = (since or time.time()) if document["healthy"] else 0.0
        if since and time.time() - since >= STABLE_SECONDS:
            return since, []
    return time.time(), [f"not repaired after {seconds:g} s: {text}" for text in problems]
