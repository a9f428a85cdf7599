"""Follow the runbook for a lost primary in mode `replication`: `cluster failover`, and then `cluster rejoin`.

The drill never allows the failover to lose data. If the failover is refused, the drill fails, and the old primary
accepts writes again.
"""

from collections.abc import Iterator
from contextlib import suppress
from threading import Event, Thread

from cluster_cli.base.attempts import attempts
from cluster_cli.base.errors import ClusterError
from cluster_cli.control.database import failover
from cluster_cli.control.database.active_site import active_site
from cluster_cli.control.database.drill.primaries import bring_back_primary
from cluster_cli.control.database.drill.schema import CLEANUP_DELAY_SECONDS, remove_rows_later
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.replication.nodes import NodeStates, node_states, writers
from cluster_cli.control.faults import ImpossibleFaultError
from cluster_cli.control.progress import progress_reporter
from cluster_cli.operations.drills.catalogue import Drill
from cluster_cli.operations.drills.guard import Guard, error_line
from cluster_cli.operations.drills.recoveries import RECOVERY_KEY, recovery_leftover
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import Run
from cluster_cli.topology.fields import SECOND

HAS_SPACE_FOR_COPY = 'test "$(du -sk {0}/ | cut -f1)" -lt "$(df -k --output=avail {0}/ | tail -n 1)"'


def live_database(run: Run, drill: Drill) -> LiveDatabase:
    """Return the drill's database. Operations on the database report their progress as steps of the drill."""
    name = drill.target.name.partition("/")[2]
    return LiveDatabase(
        name, run.workspace.topology.databases[name], run.workspace, progress_reporter(run, drill.name)
    )


def primary_to_kill(run: Run, drill: Drill, requested: str | None) -> str:
    """Return the primary.

    Raises ImpossibleFaultError if a failover would be unsafe, or if the user chose a node (`requested`) that is
    not the primary.
    """
    live = live_database(run, drill)
    states = node_states(live)
    node = requested or next(iter(writers(states)), live.nodes[0])
    reason = next(failover_obstacles(live, states, node), "")
    if not reason and live.run(node, HAS_SPACE_FOR_COPY.format(drill.target.data), seconds=60).rc:
        reason = f"{node} may need a new copy of the data, but lacks the disk space for it"
    if reason:
        raise ImpossibleFaultError("the fault could not be injected", where=node, why=reason)
    return node


def failover_obstacles(live: LiveDatabase, states: NodeStates, primary: str) -> Iterator[str]:
    """Yield the reasons why a failover away from `primary` would be refused, be slow, or do harm."""
    if writers(states) != [primary]:
        yield f"only the writable primary of {live.name} can have this fault"
    elif not (
        (primary_state := states[primary])
        and primary_state.waits_for_replicas
        and primary_state.clients
        and not primary_state.is_stuck
    ):
        yield f"no replica confirms the writes of {primary}; see: cluster status"
    for node in live.database.delayed:
        yield f"a failover can make {node} apply its delayed changes immediately"
    for node, state in states.items():
        if node == primary:
            continue
        if not state or state.follows != primary or not state.replicates or state.held:
            yield f"{node} does not replicate from {primary}; see: cluster status"
        elif state.lag is None or state.lag * SECOND > live.database.max_lag:
            yield f"{node} is too far behind {primary}; see: cluster status"


def fail_over(run: Run, drill: Drill, guard: Guard) -> str:
    """Promote a replica. Return why that failed, or "" if it succeeded."""
    live = live_database(run, drill)
    try:
        plan = failover.make_plan(live, to=None, accept_loss=False)
        live.report("", f"failover: {plan.will}")
        guard.expect(
            RECOVERY_KEY.format(live.name),
            {**recovery_leftover(live.name, failed=1), "old_primary": plan.details["from"]},
        )
        failover.carry_out(live, plan)
    except ClusterError as error:
        return f"the failover failed: {error_line(error)}"
    return ""


def rejoin_old_primary(run: Run, drill: Drill, node: str, seconds: float) -> Iterator[str]:
    """Wait up to `seconds` for the old primary to boot, and bring it back. Yield a reason if that fails."""
    live, done = live_database(run, drill), Event()
    Thread(target=keep_test_rows, args=(run.workspace, done), daemon=True).start()
    try:
        for _ in attempts(seconds, interval=1):
            if node_states(live)[node]:
                break
        bring_back_primary(live, node)
    except ClusterError as error:
        yield f"the old primary was not brought back: {error_line(error)}"
    finally:
        done.set()


def keep_test_rows(workspace: Workspace, done: Event) -> None:
    """Keep postponing the automatic removal of the test rows until `done` is set.

    The old primary may need a full copy of the data before it rejoins, and copying can take hours.
    """
    while not done.wait(CLEANUP_DELAY_SECONDS / 10):
        for name, config in workspace.topology.databases.items():
            with suppress(ClusterError):  # it is possible that neither site is active at the moment
                remove_rows_later(active_site(LiveDatabase(name, config, workspace)))
