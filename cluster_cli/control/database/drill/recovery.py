"""Recover a database after the fault of a drill, with the steps that an operator would normally take.

The steps change no configuration, and never discard acknowledged writes. A Galera group needs no such steps,
because it restarts by itself when all its nodes are back.
"""

import time

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.database.drill.primaries import resume_primary
from cluster_cli.control.database.group_replication import recover
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.mode import Outage
from cluster_node.base.majority import majority_of

# A MySQL group also appears to be down while it elects a primary. So a group is restarted only if it is still down
# after this time.
DOWN_SECONDS = 5.0


def recover_database(live: LiveDatabase, failed: int) -> None:
    """Make a database writable again, if all its servers are back. `failed` nodes had the fault."""
    if live.database.mode == "replication":
        resume_primary(live)
    else:
        restart_group(live, failed)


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
