"""Move the writes of a Galera group to another node, by redirecting the load balancers."""

from cluster_cli.control.database.balancers import current_writer, redirect_writes
from cluster_cli.control.database.galera.nodes import describe_nodes, member_states
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.mode import Candidates
from cluster_cli.control.plan import refusal_error
from cluster_cli.services.database.galera_status import is_healthy_member

# A node counts as caught up if it has at most this many queued write sets, which take less than a second to apply.
# The limit is not 0, because the queue is never empty while clients write.
MAX_QUEUED = 500


def find_candidates(live: LiveDatabase, _to: str | None) -> Candidates:
    """Return the nodes that can accept writes. Raises ClusterError if there is no load balancer."""
    if not live.database.through:
        raise refusal_error(
            "a switchover is not possible",
            "the database has no load balancer",
            "set `through` in the topology",
        )
    nodes, current = member_states(live), current_writer(live)
    backlog = {
        node: row["waiting"]
        for node, row in nodes.items()
        if is_healthy_member(row) and not row["read_only"] and node != current
    }
    return Candidates(describe_nodes(nodes), current, backlog, "be synced and not read-only")


def find_backlog(live: LiveDatabase, _old: str | None, new: str) -> int | None:
    """Return how many write sets a node has yet to apply, or None if there are at most MAX_QUEUED."""
    queued = member_states(live)[new]["waiting"]
    return queued if queued > MAX_QUEUED else None


def move_writes(live: LiveDatabase, old: str | None, new: str) -> None:
    """Point the load balancers at the new node, and close the connections to the previous node."""
    redirect_writes(live, new, old)
