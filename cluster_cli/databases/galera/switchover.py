"""Move the writes of a Galera group to another node, by changing the load balancers."""

from cluster_cli.databases.balancers import send_writes, writer
from cluster_cli.databases.galera.nodes import evidence, members
from cluster_cli.databases.live import Live
from cluster_cli.databases.mode import Candidates
from cluster_cli.databases.plan import refused
from cluster_cli.services.database.galera_status import takes_part

# A node with at most this many queued write sets counts as caught up: it applies them in less than a second. While
# clients write, the queue is never empty.
NEAR = 500


def candidates(live: Live, _to: str | None) -> Candidates:
    """Return the nodes that can take the writes. Raises ClusterError if there is no load balancer."""
    if not live.database.through:
        raise refused(
            "a switchover is not possible",
            "the database has no load balancer",
            "set `through` in the topology",
        )
    nodes, now = members(live), writer(live)
    waiting = {
        node: row["waiting"]
        for node, row in nodes.items()
        if takes_part(row) and not row["read_only"] and node != now
    }
    return Candidates(evidence(nodes), now, waiting, "be synced and not read-only")


def missing(live: Live, _old: str | None, new: str) -> str:
    """Return the number of write sets that a node has yet to apply, as text; empty if at most NEAR."""
    left = members(live)[new]["waiting"]
    return f"{left} write sets" if left > NEAR else ""


def move(live: Live, old: str | None, new: str) -> None:
    """Change the load balancers, and close the connections to the previous node."""
    send_writes(live, new, old)
