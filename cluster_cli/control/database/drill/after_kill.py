"""Recover a database after a drill (a test that injects a fault) was killed or interrupted.

The guard (operations/drills/guard.py) calls these functions. It is a separate process that undoes such a drill.
A "leftover" describes a change that the guard must undo.
"""

import sys
from collections.abc import Mapping

from cluster_cli.base.attempts import attempts
from cluster_cli.base.errors import ClusterError
from cluster_cli.control.database import failover
from cluster_cli.control.database.drill.primaries import bring_back_primary
from cluster_cli.control.database.drill.recovery import recover_database
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.replication.nodes import node_states, writers
from cluster_cli.control.database.shell import find_writer
from cluster_cli.render.workspace import Workspace
from cluster_node.replication.paths import COPY_LOCK, RUN

Leftover = Mapping[str, str]
BOOT_SECONDS = 600.0
NO_COPY_RUNNING = f"test ! -e {RUN}/{COPY_LOCK} || flock --nonblock --shared {RUN}/{COPY_LOCK} true"


def live_database(workspace: Workspace, leftover: Leftover) -> LiveDatabase:
    """Return the database that a leftover refers to."""
    name = leftover["database"]
    return LiveDatabase(name, workspace.topology.databases[name], workspace)


def wait_for_nodes(workspace: Workspace, leftover: Leftover) -> None:
    """Wait until all nodes of the database have booted, and no node is receiving a copy of the data.

    A copy that began during the drill continues even after the drill was killed. Raises ClusterError if the wait
    times out.
    """
    live = live_database(workspace, leftover)
    codes: Mapping[str, int] = {}
    for _ in attempts(BOOT_SECONDS, interval=1):
        codes = live.on_all(live.nodes, lambda node: live.run(node, NO_COPY_RUNNING).rc)
        if not any(codes.values()):
            return
    node = max(codes, key=codes.__getitem__)
    raise ClusterError(f"{node} does not answer, or is still copying data", hint="see: cluster status")


def recover(workspace: Workspace, leftover: Leftover) -> None:
    """Make the database accept writes again. Raises ClusterError if that fails; the call is safe to retry."""
    live, old_primary = live_database(workspace, leftover), leftover.get("old_primary")
    if old_primary:
        finish_failover(live, old_primary)
    recover_database(live, int(leftover["failed"]))
    try:
        find_writer(live)
    except ClusterError as error:
        raise ClusterError(f"database {live.name} accepts no writes", hint="see: cluster status") from error
    if old_primary and not (
        (state := node_states(live)[old_primary]) and (state.acts_as_primary or state.replicates)
    ):
        raise ClusterError(f"{old_primary} has not rejoined", hint=f"cluster rejoin {old_primary}")


def finish_failover(live: LiveDatabase, old_primary: str) -> None:
    """Repeat an interrupted failover, and make the old primary rejoin.

    The promotion of a replica might still be running, so the old primary must not accept writes again. That is
    why the failover is finished rather than reverted. If the old primary's data is replaced with a copy from
    another node, print what happened to the replaced data.
    """
    if not writers(node_states(live)):
        plan = failover.make_plan(live, to=None, accept_loss=False)
        if plan.details["from"] == old_primary:
            failover.carry_out(live, plan)
    if replaced := bring_back_primary(live, old_primary):
        print(replaced, file=sys.stderr)
