"""Find and recover the databases that the fault of a drill has affected.

An operator cannot recover them meanwhile, because the drill holds the cluster's lock.

If the drill is killed, a separate process, the guard, recovers the database (see guard.py). A "leftover" is a
mapping that tells the guard what to do.
"""

from cluster_cli.control.database.drill.recovery import recover_database
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.progress import progress_reporter
from cluster_cli.operations.drills.catalogue import Drill
from cluster_cli.operations.drills.undo import Leftover
from cluster_cli.runs.run import Run
from cluster_cli.topology.model import Topology

# How long the cluster may take to become healthy again by itself. A real machine that lost power needs minutes to
# boot.
LAB_SECONDS, MACHINE_SECONDS = 300.0, 600.0
RECOVERY = "recovery"  # the value of "what" in a leftover that asks the guard to recover a database
RECOVERY_KEY = "writes of {}"  # the guard's key for that leftover; the placeholder is the database's name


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
        recover_database(live, int(leftover["failed"]))
