"""Move the primary of a MySQL group to another member."""

from cluster_cli.base.errors import ClusterError
from cluster_cli.databases.balancers import send_writes, writes_paused
from cluster_cli.databases.group_replication.nodes import evidence, members, primary
from cluster_cli.databases.live import Live
from cluster_cli.databases.mode import Candidates
from cluster_cli.databases.plan import refused
from cluster_cli.services.database.group_replication_status import takes_part
from cluster_cli.topology.site_pairs import pair_of

RUNNING_SECONDS = 10  # running transactions are aborted after this time
ANSWER_SECONDS = 60.0


def candidates(live: Live, _to: str | None) -> Candidates:
    """Return the members that can become primary. Raises ClusterError if there is no primary."""
    nodes = members(live)
    lines, now = evidence(nodes), primary(nodes)
    if now is None:
        raise refused("the group has no primary", "it is not running:", "see: cluster recover", lines)
    waiting = {node: row["waiting"] for node, row in nodes.items() if takes_part(row) and node != now}
    return Candidates(lines, now, waiting, "be an online member of the group")


def missing(live: Live, _old: str | None, new: str) -> str:
    """Return the number of transactions that a node has yet to apply, as text; empty if it is up to date."""
    row = members(live)[new]
    return f"{row['waiting']} transactions" if row["waiting"] > 0 and row["lag_seconds"] > 1 else ""


def move(live: Live, old: str | None, new: str) -> None:
    """Let the group switch over while writes are paused. Raises ClusterError if it chose another node."""
    assert old, "the plan has the primary"
    statement = f"SELECT group_replication_set_as_primary('{members(live)[new]['uuid']}', {RUNNING_SECONDS})"
    has_two_sites = pair_of(live.workspace.topology, live.name) is not None
    with writes_paused(live, old):
        # The group refuses to change a primary that replicates from the other site, so stop that replication.
        live.ask(old, f"STOP REPLICA; {statement}" if has_two_sites else statement, ANSWER_SECONDS)
        if (after := primary(members(live))) != new:
            why = f"{after or 'no node'} is the primary"
            raise ClusterError("the writes were not moved", why=why, hint="see: cluster status")
        send_writes(live, new, old)
