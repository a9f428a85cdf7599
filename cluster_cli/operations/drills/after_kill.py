"""Recover a database in place of a drill that was killed or interrupted. The guard does this."""

import sys
from collections.abc import Mapping

from cluster_cli.base.attempts import attempts
from cluster_cli.base.errors import ClusterError
from cluster_cli.databases import failover
from cluster_cli.databases.live import Live
from cluster_cli.databases.replication.nodes import node_states, writers
from cluster_cli.databases.shell import writer
from cluster_cli.operations.drills.primaries import bring_back
from cluster_cli.operations.drills.recoveries import MACHINE_SECONDS, recover_database
from cluster_cli.operations.drills.undo import Leftover
from cluster_cli.render.workspace import Workspace
from cluster_node.replication.paths import COPY_LOCK, RUN

NO_COPY = f"test ! -e {RUN}/{COPY_LOCK} || flock --nonblock --shared {RUN}/{COPY_LOCK} true"


def database(workspace: Workspace, leftover: Leftover) -> Live:
    """Return the database of a leftover."""
    name = leftover["database"]
    return Live(name, workspace.topology.databases[name], workspace)


def wait_for_nodes(workspace: Workspace, leftover: Leftover) -> None:
    """Wait until all nodes of the database have booted, and none of them receives a copy.

    A copy continues on the nodes after the drill was killed. Raises ClusterError if this takes too long.
    """
    live = database(workspace, leftover)
    codes: Mapping[str, int] = {}
    for _ in attempts(MACHINE_SECONDS, every=1):
        codes = live.on_all(live.nodes, lambda node: live.run(node, NO_COPY).rc)
        if not any(codes.values()):
            return
    node = max(codes, key=codes.__getitem__)
    raise ClusterError(f"{node} does not answer, or still receives a copy", hint="see: cluster status")


def recover(workspace: Workspace, leftover: Leftover) -> None:
    """Let the database take writes again. If it does not yet, raise ClusterError. The call can be repeated."""
    live, old = database(workspace, leftover), leftover.get("old_primary")
    if old:
        finish_failover(live, old)
    recover_database(live, leftover)
    try:
        writer(live)
    except ClusterError as error:
        raise ClusterError(f"database {live.name} takes no writes", hint="see: cluster status") from error
    if old and not ((state := node_states(live)[old]) and (state.leads or state.replicates)):
        raise ClusterError(f"{old} has not rejoined", hint=f"cluster rejoin {old}")


def finish_failover(live: Live, old: str) -> None:
    """Repeat an interrupted failover, and let the old primary rejoin. Print what a new copy has replaced.

    The old primary must not take the writes back, because the promotion of a replica may still be running.
    """
    if not writers(node_states(live)):
        plan = failover.make_plan(live, to=None, accept_loss=False)
        if plan.details["from"] == old:
            failover.carry_out(live, plan)
    if replaced := bring_back(live, old):
        print(replaced, file=sys.stderr)
