"""Follow the runbook for a lost primary in mode replication: `cluster failover`, and then `cluster rejoin`.

The failover never accepts a loss. If it refuses, the drill fails, and the old primary takes the writes again.
"""

from collections.abc import Iterator
from contextlib import suppress
from threading import Event, Thread

from cluster_cli.base.attempts import attempts
from cluster_cli.base.errors import ClusterError
from cluster_cli.databases import failover
from cluster_cli.databases.active_site import active_site
from cluster_cli.databases.live import Live
from cluster_cli.databases.operation import progress_reporter
from cluster_cli.databases.replication.nodes import NodeStates, node_states, writers
from cluster_cli.operations.drills.catalogue import Drill
from cluster_cli.operations.drills.guard import Guard, sentence
from cluster_cli.operations.drills.node_fault import ImpossibleError
from cluster_cli.operations.drills.primaries import bring_back
from cluster_cli.operations.drills.recoveries import KEY, recovery
from cluster_cli.operations.drills.undo import LATER_SECONDS, remove_rows_later
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import Run
from cluster_cli.topology.fields import SECOND

ROOM_FOR_A_COPY = 'test "$(du -sk {0}/ | cut -f1)" -lt "$(df -k --output=avail {0}/ | tail -n 1)"'


def database(run: Run, drill: Drill) -> Live:
    """Return the database of a drill. Commands on it report their progress as steps of the drill."""
    name = drill.target.name.partition("/")[2]
    return Live(name, run.workspace.topology.databases[name], run.workspace, progress_reporter(run, drill.name))


def primary_of(run: Run, drill: Drill, chosen: str | None) -> str:
    """Return the primary. Raises ImpossibleError if a failover is not safe, or another node was `chosen`."""
    live = database(run, drill)
    states = node_states(live)
    node = chosen or next(iter(writers(states)), live.nodes[0])
    why = next(obstacles(live, states, node), "")
    if not why and live.run(node, ROOM_FOR_A_COPY.format(drill.target.data), seconds=60).rc:
        why = f"{node} may need a new copy of the data, and has no room for it"
    if why:
        raise ImpossibleError("the fault could not be injected", where=node, why=why)
    return node


def obstacles(live: Live, states: NodeStates, primary: str) -> Iterator[str]:
    """Yield the reasons why a failover away from this node would refuse, take long, or do harm."""
    if writers(states) != [primary]:
        yield f"only the node that takes the writes of {live.name} can have this fault"
    elif not ((own := states[primary]) and own.waits_for_replicas and own.clients and not own.stuck):
        yield f"no replica confirms the writes of {primary}; see: cluster status"
    for node in live.database.delayed:
        yield f"a failover can make {node} apply its delayed changes at once"
    for node, state in states.items():
        if node == primary:
            continue
        if not state or state.follows != primary or not state.replicates or state.held:
            yield f"{node} does not replicate from {primary}; see: cluster status"
        elif state.lag is None or state.lag * SECOND > live.database.max_lag:
            yield f"{node} is too far behind {primary}; see: cluster status"


def fail_over(run: Run, drill: Drill, guard: Guard) -> str:
    """Promote a replica. Return why that failed, or "" if it succeeded."""
    live = database(run, drill)
    try:
        plan = failover.make_plan(live, to=None, accept_loss=False)
        live.tell("", f"failover: {plan.will}")
        guard.expect(KEY.format(live.name), {**recovery(live.name, failed=1), "old_primary": plan.details["from"]})
        failover.carry_out(live, plan)
    except ClusterError as error:
        return f"the failover failed: {sentence(error)}"
    return ""


def return_old_primary(run: Run, drill: Drill, node: str, seconds: float) -> Iterator[str]:
    """Wait up to `seconds` for the old primary to boot, and bring it back. Yield a reason if that fails."""
    live, over = database(run, drill), Event()
    Thread(target=keep_test_rows, args=(run.workspace, over), daemon=True).start()
    try:
        for _ in attempts(seconds, every=1):
            if node_states(live)[node]:
                break
        bring_back(live, node)
    except ClusterError as error:
        yield f"the old primary did not return: {sentence(error)}"
    finally:
        over.set()


def keep_test_rows(workspace: Workspace, over: Event) -> None:
    """Restart the timers that remove the test rows until the event is set, because a copy can take hours."""
    while not over.wait(LATER_SECONDS / 10):
        for name, each in workspace.topology.databases.items():
            with suppress(ClusterError):  # no site may be active at the moment
                remove_rows_later(active_site(Live(name, each, workspace)))
