"""The state of a Galera group, and what it guarantees for writes."""

from collections.abc import Iterator, Mapping
from typing import Any

from cluster_cli.base.counts import count
from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.members import majority
from cluster_cli.services.database.sql import MARIADB_COMMAND
from cluster_cli.topology.databases import Database

# Galera's documentation, "Galera status variables".
QUESTION = f"{MARIADB_COMMAND} -BNe \"SHOW STATUS LIKE 'wsrep%'; SELECT 'read_only', @@read_only\""
SYNCED = "Synced"
SPLIT = "acknowledged writes reach only some of the nodes"


def member(outcome: Outcome | None) -> dict[str, Any]:
    """Return the state that a node reports."""
    rows = (line.split("\t", 1) for line in outcome.stdout.splitlines()) if outcome and outcome.rc == 0 else ()
    known = {row[0]: row[1] for row in rows if len(row) == 2}
    return {
        "state": known.get("wsrep_local_state_comment"),
        "primary": known.get("wsrep_cluster_status") == "Primary",
        "members": int(known.get("wsrep_cluster_size", 0)),
        "waiting": int(known.get("wsrep_local_recv_queue", 0)),
        "position": known.get("wsrep_last_committed"),
        "read_only": known.get("read_only") == "1",
    }


def takes_part(row: Mapping[str, Any]) -> bool:
    """Return whether a node is synced and in the group with the majority."""
    return bool(row["primary"]) and row["state"] == SYNCED


def describe(database: Database, nodes: Mapping[str, Mapping[str, Any]], chosen: str | None) -> dict[str, Any]:
    """Return the state of the whole database. `chosen` is the node to which load balancers send writes, if any."""
    good = [name for name, row in nodes.items() if takes_part(row)]
    # The group still counts a failed node for a few seconds, so cap its count at the number of nodes that answer.
    # An arbiter is not queried: only the group's own count shows whether the arbiter is up.
    answering = sum(row["state"] is not None for row in nodes.values()) + bool(database.arbiter)
    votes = min(member_count(nodes), answering)
    tolerated = votes - majority(database.voters)
    writable = [name for name in good if not nodes[name]["read_only"]]
    position = max((int(nodes[name]["position"] or 0) for name in good), default=0)
    return {
        "primary": chosen if chosen in writable else None,
        "writable": bool(writable),
        "quorum": {"votes": len(database.voters), "present": votes, "has": bool(good)},
        "may_fail": max(0, min(tolerated, len(good) - 1)),
        "replicas": {
            name: {
                "running": takes_part(row),
                "behind": max(0, position - int(row["position"] or 0)) if takes_part(row) else None,
            }
            for name, row in nodes.items()
            if name != chosen
        },
        "guarantee": SPLIT if is_split(nodes) else guarantee(len(good), min(tolerated, len(good) - 1)),
    }


def member_count(nodes: Mapping[str, Mapping[str, Any]]) -> int:
    """Return the number of members according to the group."""
    return max((row["members"] for row in nodes.values() if takes_part(row)), default=0)


def is_split(nodes: Mapping[str, Mapping[str, Any]]) -> bool:
    """Return whether the working nodes are in different groups, judging by the group size that each reports."""
    sizes = [row["members"] for row in nodes.values() if takes_part(row)]
    return len(sizes) > 1 and (len(sizes) > max(sizes) or 1 in sizes)


def guarantee(good: int, tolerated: int) -> str:
    """Return a sentence about the safety of writes.

    Args:
        good: The number of nodes that have all data.
        tolerated: The number of further nodes that can fail without stopping writes.
    """
    if not good:
        return "no node takes writes; acknowledged writes are on the nodes' disks"
    more = (
        f"{count(tolerated, 'node')} can fail"
        if tolerated > 0
        else "if one more node fails, writes stop until it is back"
    )
    return f"every acknowledged write is on {good} node{'s' if good > 1 else ''}; {more}"


def problems(database: Database, row: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield problems as (node, sentence). The node is empty for a problem of the whole database."""
    for node, each in row["nodes"].items():
        if not takes_part(each):
            yield node, f"is not in the group ({each['state'] or 'its server does not answer'})"
    if is_split(row["nodes"]):
        sizes = ", ".join(f"{node} {each['members']}" for node, each in row["nodes"].items() if takes_part(each))
        yield "", f"has split into groups that accept different writes (group size by node: {sizes})"
    if (voting := member_count(row["nodes"])) > len(database.voters):
        yield (
            "",
            f"{voting} nodes vote, but the topology has {len(database.voters)}: stop the extra server",
        )
    complete = all(takes_part(each) for each in row["nodes"].values())
    if database.arbiter and complete and row["quorum"]["present"] < len(database.voters):
        yield database.arbiter, "does not vote"


def next_command(name: str, row: Mapping[str, Any], node: str) -> str:
    """Return the command that solves a problem of a node, or of the whole database if `node` is empty.

    A node joins the group when its server starts, and `cluster up` starts the server.
    """
    if not row["quorum"]["has"]:
        return f"cluster recover {name}"
    if not node and is_split(row["nodes"]):
        return "if this persists, stop the servers with the wrong data, move their data aside, then: cluster up"
    if not node and not row["writable"]:
        return f"cluster db unfence {name}"  # the group works, but its servers are read-only
    return f"cluster up --only database{f' --node {node}' if node else ''}"
