"""Take the steps that a database needs from an operator after a fault.

No operator can take them while a drill holds the cluster's lock. The steps change no configuration, and never
discard acknowledged writes. A Galera group needs none, because it starts again when all its nodes are back.
"""

import time

from cluster_cli.base.errors import ClusterError
from cluster_cli.databases.group_replication import recover
from cluster_cli.databases.live import Live
from cluster_cli.databases.mode import Outage
from cluster_cli.databases.operation import progress_reporter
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
KEY = "writes of {}"  # the key of that leftover, with the name of the database
DOWN_SECONDS = 5.0  # how long a group must be down, because it also seems down while it elects a primary


def recovery(name: str, failed: int) -> dict[str, str]:
    """Return the leftover for a database of which `failed` nodes have the fault."""
    return {"what": RECOVERY, "database": name, "failed": str(failed)}


def recoveries_of(topology: Topology, drill: Drill) -> dict[str, Leftover]:
    """Return the leftover of each database that may need an operator after a drill, by its key for the guard."""
    found: dict[str, Leftover] = {}
    for name, database in topology.databases.items():
        shared = len(set(database.nodes) & set(drill.target.nodes))
        if shared and database.mode != "galera":
            found[KEY.format(name)] = recovery(name, failed=min(shared, drill.fault.nodes or shared))
    return found


def recover_databases(run: Run, drill: Drill) -> None:
    """Let the databases on the drill's nodes take writes again. Raises ClusterError if one needs an operator."""
    topology = run.workspace.topology
    for leftover in recoveries_of(topology, drill).values():
        name = leftover["database"]
        live = Live(name, topology.databases[name], run.workspace, progress_reporter(run, drill.name))
        recover_database(live, leftover)


def recover_database(live: Live, leftover: Leftover) -> None:
    """Let a database take writes again, if all its servers are back."""
    if live.database.mode == "replication":
        resume_primary(live)
    else:
        restart_group(live, int(leftover["failed"]))


def restart_group(live: Live, failed: int) -> None:
    """Do what `cluster recover` does, if a MySQL group stays down although all its servers answer.

    Raises ClusterError if the group should have survived the failure of `failed` nodes.
    """
    if not outage_of(live):
        return
    time.sleep(DOWN_SECONDS)
    if not (outage := outage_of(live)):
        return
    if len(live.nodes) - failed >= majority_of(len(live.nodes)):
        why = f"its group is down, although the fault left it a majority; run: cluster recover {live.name}"
        raise ClusterError(f"database {live.name} needs an operator", why=why)
    live.tell("", f"{live.name} has lost its majority; starting it again, as `cluster recover` does")
    recover.start(live, recover.choose(live, outage, without=()))


def outage_of(live: Live) -> Outage | None:
    """Return the state of the servers if all of them answer, and none is in a working group."""
    outage = recover.survey(live, without=())
    return None if outage.hint_if_running or outage.silent else outage
