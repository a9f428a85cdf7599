"""Make another member of a MySQL group the primary."""

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.database.balancers import pause_writes, redirect_writes
from cluster_cli.control.database.group_replication.nodes import describe_nodes, find_primary, member_states
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.mode import Candidates
from cluster_cli.control.plan import refusal_error
from cluster_cli.services.database.group_replication_status import is_healthy_member
from cluster_cli.topology.site_pairs import pair_of

TRANSACTION_SECONDS = 10  # MySQL aborts the transactions that still run after this time
STATEMENT_SECONDS = 60.0


def find_candidates(live: LiveDatabase, _to: str | None) -> Candidates:
    """Return the members that can become primary. Raises ClusterError if there is no primary."""
    nodes = member_states(live)
    lines, current = describe_nodes(nodes), find_primary(nodes)
    if current is None:
        raise refusal_error("the group has no primary", "the group is not running:", "see: cluster recover", lines)
    backlog = {node: row["waiting"] for node, row in nodes.items() if is_healthy_member(row) and node != current}
    return Candidates(lines, current, backlog, "be an online member of the group")


def find_backlog(live: LiveDatabase, _old: str | None, new: str) -> int | None:
    """Return the number of transactions that `new` has yet to apply, or None if it has caught up."""
    row = member_states(live)[new]
    return row["waiting"] if row["waiting"] > 0 and row["lag_seconds"] > 1 else None


def move_writes(live: LiveDatabase, old: str | None, new: str) -> None:
    """Make `new` the primary while writes are paused. Raises ClusterError if `new` did not become the primary."""
    assert old, "the plan always names the old primary"
    statement = (
        f"SELECT group_replication_set_as_primary('{member_states(live)[new]['uuid']}', {TRANSACTION_SECONDS})"
    )
    has_two_sites = pair_of(live.workspace.topology, live.name) is not None
    with pause_writes(live, old):
        # With two sites, the current primary may replicate from the other site. The group refuses to switch to
        # a new primary while that replication is running, so stop it first.
        live.query(old, f"STOP REPLICA; {statement}" if has_two_sites else statement, STATEMENT_SECONDS)
        if (actual_primary := find_primary(member_states(live))) != new:
            reason = f"{actual_primary or 'no node'} is the primary"
            raise ClusterError("the switchover failed", why=reason, hint="see: cluster status")
        redirect_writes(live, new, old)
