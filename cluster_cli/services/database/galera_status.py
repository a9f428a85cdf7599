"""Report the state of a Galera group, and the guarantee that the group gives for writes."""

from collections.abc import Iterator, Mapping

from cluster_cli.base.counts import count
from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.members import majority
from cluster_cli.services.database.sql import MARIADB_COMMAND
from cluster_cli.services.database.status_rows import DatabaseRow, ModeRow, ServerRow, has_quorum, present_votes
from cluster_cli.topology.databases import Database

# See "Galera status variables" in Galera's documentation.
STATE_COMMAND = f"{MARIADB_COMMAND} -BNe \"SHOW STATUS LIKE 'wsrep%'; SELECT 'read_only', @@read_only\""
SYNCED = "Synced"
SPLIT_GUARANTEE = "acknowledged writes reach only some of the nodes"


def member(outcome: Outcome | None) -> ServerRow:
    """Return the state that a node reports."""
    rows = (line.split("\t", 1) for line in outcome.stdout.splitlines()) if outcome and outcome.rc == 0 else ()
    variables = {row[0]: row[1] for row in rows if len(row) == 2}
    return {
        "state": variables.get("wsrep_local_state_comment"),
        "primary": variables.get("wsrep_cluster_status") == "Primary",
        "members": int(variables.get("wsrep_cluster_size", 0)),
        "waiting": int(variables.get("wsrep_local_recv_queue", 0)),
        "position": variables.get("wsrep_last_committed"),
        "read_only": variables.get("read_only") == "1",
    }


def is_healthy_member(row: ServerRow) -> bool:
    """Return whether a node is synced and belongs to the part of the group that has the majority."""
    return row["primary"] and row["state"] == SYNCED


def describe(database: Database, nodes: Mapping[str, ServerRow], chosen: str | None) -> ModeRow:
    """Return the state of the whole database. `chosen` is the node to which load balancers send writes, if any."""
    healthy = [name for name, row in nodes.items() if is_healthy_member(row)]
    # The group still counts a failed node for a few seconds, so cap the votes at the number of nodes that reply.
    # An arbiter (a voter without data) is not queried, so it is assumed to reply. Whether the arbiter is really up
    # is visible only in the group size that the other nodes report.
    responding = sum(row["state"] is not None for row in nodes.values()) + bool(database.arbiter)
    votes = min(member_count(nodes), responding)
    tolerated = votes - majority(database.voters)
    writable = [name for name in healthy if not nodes[name]["read_only"]]
    position = max((int(nodes[name]["position"] or 0) for name in healthy), default=0)
    return {
        "primary": chosen if chosen in writable else None,
        "writable": bool(writable),
        "quorum": {"votes": len(database.voters), "present": votes, "has": bool(healthy)},
        "may_fail": max(0, min(tolerated, len(healthy) - 1)),
        "replicas": {
            name: {
                "running": is_healthy_member(row),
                "behind": max(0, position - int(row["position"] or 0)) if is_healthy_member(row) else None,
            }
            for name, row in nodes.items()
            if name != chosen
        },
        "guarantee": SPLIT_GUARANTEE
        if is_split(nodes)
        else describe_guarantee(len(healthy), min(tolerated, len(healthy) - 1)),
    }


def member_count(nodes: Mapping[str, ServerRow]) -> int:
    """Return the group size that the healthy nodes report."""
    return max((row["members"] for row in nodes.values() if is_healthy_member(row)), default=0)


def is_split(nodes: Mapping[str, ServerRow]) -> bool:
    """Return whether the healthy nodes are in different groups, judging by the group size that each reports."""
    sizes = [row["members"] for row in nodes.values() if is_healthy_member(row)]
    return len(sizes) > 1 and (len(sizes) > max(sizes) or 1 in sizes)


def describe_guarantee(healthy: int, tolerated: int) -> str:
    """Return a sentence about the safety of writes.

    Args:
        healthy: The number of nodes that have all the data.
        tolerated: The number of further nodes that can fail without stopping writes.
    """
    if not healthy:
        return "no node accepts writes; acknowledged writes are on the nodes' disks"
    tolerance = (
        f"{count(tolerated, 'node')} can fail"
        if tolerated > 0
        else "if one more node fails, writes will stop until it is back"
    )
    return f"every acknowledged write is on {healthy} node{'s' if healthy > 1 else ''}; {tolerance}"


def counts_unknown_nodes(row: DatabaseRow) -> bool:
    """Return whether the group has more members than the nodes that answer."""
    return member_count(row["nodes"]) > present_votes(row)


def problems(database: Database, row: DatabaseRow) -> Iterator[tuple[str, str]]:
    """Yield problems as (node, sentence). The node is empty for a problem of the whole database."""
    for node, node_state in row["nodes"].items():
        if not is_healthy_member(node_state):
            yield node, f"is not in the group ({node_state['state'] or 'its server does not answer'})"
    if is_split(row["nodes"]):
        sizes = ", ".join(
            f"{node} {node_state['members']}"
            for node, node_state in row["nodes"].items()
            if is_healthy_member(node_state)
        )
        yield "", f"it has split into groups that accept different writes (group size by node: {sizes})"
    if (voting := member_count(row["nodes"])) > len(database.voters):
        yield (
            "",
            f"{voting} nodes vote, but the topology has {len(database.voters)}: stop the extra server",
        )
    all_healthy = all(is_healthy_member(node_state) for node_state in row["nodes"].values())
    if database.arbiter and all_healthy and present_votes(row) < len(database.voters):
        yield database.arbiter, "does not vote"


def next_command(name: str, row: DatabaseRow, node: str) -> str:
    """Return the command that solves a problem of a node, or of the whole database if `node` is empty.

    A node joins the group when its server starts, and `cluster up` starts the server.
    """
    if not has_quorum(row):
        return f"cluster recover {name}"
    if not node and is_split(row["nodes"]):
        return "if this persists, stop the servers with the wrong data, move that data aside, and run `cluster up`"
    if not node and not row["writable"]:
        return f"cluster db unfence {name}"  # the group is healthy, but its servers are read-only
    return f"cluster up --only database{f' --node {node}' if node else ''}"
