"""Report the state of a MySQL group, and the guarantee that the group gives for writes."""

from collections.abc import Iterator, Mapping

from cluster_cli.base.counts import count
from cluster_cli.base.outcome import Outcome
from cluster_cli.services.database.status_rows import DatabaseRow, ModeRow, ServerRow, has_quorum, present_votes
from cluster_cli.topology.databases import Database
from cluster_node.base.majority import majority_of
from cluster_node.mysql.group import ONLINE, PRIMARY, UNREACHABLE, has_majority
from cluster_node.mysql.gtid_sets import GtidSet, union

# See "Performance Schema Replication Tables" in MySQL's manual. The lag is the age of the oldest transaction that
# is being applied.
SQL = """
SELECT 'uuid', @@server_uuid;
SELECT 'read_only', @@GLOBAL.read_only;
SELECT 'offline', @@GLOBAL.offline_mode;
SELECT 'member', CONCAT_WS(' ', member_id, member_state, IF(member_role = '', '-', member_role), member_host)
  FROM performance_schema.replication_group_members;
SELECT 'has', REPLACE(@@GLOBAL.gtid_executed, '\\n', '');
SELECT 'has', REPLACE(received_transaction_set, '\\n', '') FROM performance_schema.replication_connection_status
  WHERE channel_name = 'group_replication_applier';
SELECT 'waiting', COALESCE(SUM(count_transactions_remote_in_applier_queue), 0)
  FROM performance_schema.replication_group_member_stats WHERE member_id = @@server_uuid;
SELECT 'lag', COALESCE(MAX(GREATEST(0, TIMESTAMPDIFF(MICROSECOND, applying_transaction_original_commit_timestamp,
  NOW(6)))), 0) / 1000000 FROM performance_schema.replication_applier_status_by_worker
  WHERE channel_name = 'group_replication_applier' AND applying_transaction <> '';
"""
STATE_COMMAND = f'mysql --no-defaults --connect-timeout=3 -BN --raw -e "{" ".join(SQL.split())}"'


def member(outcome: Outcome | None) -> ServerRow:
    """Return a node's reported state. Each `member` row of STATE_COMMAND has a UUID, state, role and address."""
    lines = outcome.stdout.splitlines() if outcome and outcome.rc == 0 else []
    rows = [line.split("\t", 1) for line in lines if "\t" in line]
    values = {row[0]: row[1] for row in rows}
    group = [row[1].split(" ") for row in rows if row[0] == "member"]
    own_entry = next((entry for entry in group if entry[0] == values.get("uuid")), None)
    return {
        "state": (own_entry[1] if own_entry else "OFFLINE") if "uuid" in values else None,
        "role": own_entry[2] if own_entry else "",
        "uuid": values.get("uuid", ""),
        "read_only": values.get("read_only") == "1",
        "offline": values.get("offline") == "1",
        "members": len(group),
        "unreachable": sum(entry[1] == UNREACHABLE for entry in group),
        "has": str(union(GtidSet.parse(row[1]) for row in rows if row[0] == "has")),
        "waiting": int(values.get("waiting", 0)),
        # Report no lag for the primary. Its applier threads can still show changes from before it was elected,
        # which would look like lag.
        "lag_seconds": 0.0 if own_entry and own_entry[2] == PRIMARY else float(values.get("lag", 0)),
    }


def is_healthy_member(row: ServerRow) -> bool:
    """Return whether a node is online and belongs to the part of the group that has the majority."""
    return row["state"] == ONLINE and has_majority(row["members"], row["unreachable"]) and not row["offline"]


def is_primary(row: ServerRow) -> bool:
    """Return whether a node is the primary of the group."""
    return is_healthy_member(row) and row["role"] == PRIMARY


def describe(
    database: Database,
    nodes: Mapping[str, ServerRow],
    chosen: str | None,  # noqa: ARG001
) -> ModeRow:
    """Return the state of the whole database. `chosen` is not used, because the group reports its primary."""
    healthy = [name for name, row in nodes.items() if is_healthy_member(row)]
    primary = next((name for name in healthy if is_primary(nodes[name])), None)
    # The group still counts a failed node for a few seconds, so cap the votes at the number of nodes that reply.
    votes = min(member_count(nodes), sum(row["state"] is not None for row in nodes.values()))
    tolerated = max(0, votes - majority_of(votes))
    all_transactions = union(GtidSet.parse(nodes[name]["has"]) for name in healthy)
    return {
        "primary": primary,
        "writable": primary is not None and not nodes[primary]["read_only"],
        "quorum": {"votes": len(database.nodes), "present": votes, "has": bool(healthy)},
        "may_fail": tolerated,
        "replicas": {
            name: {
                "running": is_healthy_member(row),
                "lag_seconds": row["lag_seconds"] if is_healthy_member(row) else None,
                "behind": len(all_transactions - GtidSet.parse(row["has"])) if row["state"] else None,
            }
            for name, row in nodes.items()
            if name != primary
        },
        "guarantee": describe_guarantee(len(healthy), votes, tolerated),
    }


def member_count(nodes: Mapping[str, ServerRow]) -> int:
    """Return the number of reachable members according to the group."""
    return max(
        (row["members"] - row["unreachable"] for row in nodes.values() if is_healthy_member(row)), default=0
    )


def describe_guarantee(healthy: int, votes: int, tolerated: int) -> str:
    """Return a sentence about the safety of writes.

    Args:
        healthy: The number of nodes that have all the data.
        votes: The number of reachable members.
        tolerated: The number of further nodes that can fail without stopping writes.
    """
    if not healthy:
        return "no node accepts writes; acknowledged writes are on the disks of a majority of the nodes"
    tolerance = (
        f"{count(tolerated, 'node')} can fail"
        if tolerated
        else "if one more node fails, writes will stop until it is back"
    )
    if votes == 1:
        return "every acknowledged write is on 1 node, the only one left; if it fails, writes will stop"
    return f"a majority of the {votes} nodes received every write before it was acknowledged; {tolerance}"


def counts_unknown_nodes(row: DatabaseRow) -> bool:
    """Return whether the group has more members than the nodes that answer."""
    return member_count(row["nodes"]) > present_votes(row)


def problems(database: Database, row: DatabaseRow) -> Iterator[tuple[str, str]]:
    """Yield problems as (node, sentence). The node is empty for a problem of the whole database."""
    for node, node_state in row["nodes"].items():
        if not is_healthy_member(node_state):
            yield node, f"is not in the group ({node_state['state'] or 'its server does not answer'})"
    if (voting := member_count(row["nodes"])) > len(database.nodes):
        yield (
            "",
            f"its group has {voting} nodes, but the topology has {len(database.nodes)}: stop the extra server",
        )
    primaries = [name for name, node_state in row["nodes"].items() if is_primary(node_state)]
    if len(primaries) > 1:
        yield "", f"{' and '.join(primaries)} both claim to be primary"


def next_command(name: str, row: DatabaseRow, node: str) -> str:
    """Return the command that solves a problem of a node, or of the whole database if `node` is empty."""
    if not has_quorum(row):
        return f"cluster recover {name}"
    if not node and not row["writable"]:
        return f"cluster db unfence {name}"  # the group is healthy, but its primary is read-only
    if node and row["nodes"][node]["state"] is not None:
        return f"cluster rejoin {node}"
    return f"cluster up --only database{f' --node {node}' if node else ''}"
