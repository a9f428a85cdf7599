"""Recover a database after a fault, with the steps that an operator would normally take.

A drill (a test that injects a fault) has to take these steps itself. An operator cannot take them, because the
drill holds the cluster's lock. The steps change no configuration, and never discard acknowledged writes. A Galera
group needs no such steps, because it restarts by itself when all its nodes are back.

If the drill is killed, a separate process, the guard, recovers the database (see guard.py). A "leftover" is a
mapping that tells the guard what to do.
"""

import time

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.database.group_replication import recover
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.mode import Outage
from cluster_cli.control.progress import progress_reporter
from cluster_cli.operations.drills.catalogue import Drill
from cluster_cli.operations.drills.primaries import resume_primary
from cluster_cli.operations.drills.undo import Leftover
from cluster_cli.runs.run import Run
from cluster_cli.topology.model import Topology
from cluster_node.base.majority import majority_of

# How long the cluster may take to become healthy again by itself. A real machine that lost power needs minutes to
# boot.
LAB_SECONDS, MACHINE_SECONDS = 300.0, 600.0
RECOVERY = "recovery"  # the value of "what" in a leftover that asks the guard to recover a database
RECOVERY_KEY = "writes of {}"  # the guard's key for that leftover; the placeholder is the database's name
# A MySQL group also appears to be down while it elects a primary. So a group is restarted only if it is still down
# after this time.
DOWN_SECONDS = 5.0


def recovery_leftover(name: str, failed: int) -> dict[str, str]:
    """Return the leftover that makes the guard recover a database. `failed` is the number of affected nodes."""
    return {"what": RECOVERY, "database": name, "failed": str(failed)}


def recovery_leftovers(topology: Topology, drill: Drill) -> dict[str, Leftover]:
    """Return a leftover for each database that may need a recovery after a drill. The keys follow RECOVERY_KEY."""
    leftovers: dict[str, Leftover] = {}
    for name, database in topology.databases.items():
        shared = len(set(database.nodes) & set(drill.target.nodes))
        if shared and database.mode != "galera":
            leftovers[RECOVERY_KEY.format(name)] = recovery_leftover(
                name, failed=min(shared, drill.fault.nodes or shared)
            )
    return leftovers


def recover_databases(run: Run, drill: Drill) -> None:
    """Make the databases on the drill's nodes writable again. Raises ClusterError if that needs an operator."""
    topology = run.workspace.topology
    for leftover in recovery_leftovers(topology, drill).values():
        name = leftover["database"]
        live = LiveDatabase(name, topology.databases[name], run.workspace, progress_reporter(run, drill.name))
        recover_database(live, leftover)


def recover_database(live: LiveDatabase, leftover: Leftover) -> None:
    """Make a database writable again, if all its servers are back."""
    if live.database.mode == "replication":
        resume_primary(live)
    else:
        restart_group(live, int(leftover["failed"]))


def restart_group(live: LiveDatabase, failed: int) -> None:
    """Do what `cluster recover` does, if a MySQL group stays down although all its servers respond.

    `failed` is the number of nodes that had the fault. If the remaining nodes were a majority, the group should
    have stayed up. In that case, raise ClusterError instead of restarting the group.
    """
    if not group_outage(live):
        return
    time.sleep(DOWN_SECONDS)
    if not (outage := group_outage(live)):
        return
    if len(live.nodes) - failed >= majority_of(len(live.nodes)):
        reason = f"its group is down, although the fault spared a majority; run: cluster recover {live.name}"
        raise ClusterError(f"database {live.name} needs an operator", why=reason)
    live.report("", f"{live.name} has lost its majority; starting it again, as `cluster recover` does")
    recover.start_group(live, recover.plan_recovery(live, outage, excluded=()))


def group_outage(live: LiveDatabase) -> Outage | None:
    """Return the servers' state if all servers respond and none is in a healthy group. Otherwise return None."""
    outage = recover.survey(live, excluded=())
    return None if outage.hint_if_running or outage.unresponsive else outage
