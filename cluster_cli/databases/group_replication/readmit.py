"""Let a MySQL node that was restored from a backup join its group again, by means of binary logs.

A joining node catches up from the binary logs of the other members. It gets a full copy instead if they no longer
have the logs that it needs, or if it is more than `group_replication_clone_threshold` transactions behind (MySQL's
manual, "Distributed Recovery"). This module avoids a full copy.
"""

import time
from collections.abc import Mapping, Sequence
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.databases.exchange import step
from cluster_cli.databases.group_replication import login
from cluster_cli.databases.group_replication.nodes import (
    JOIN_UNIT,
    Nodes,
    evidence,
    keep_out,
    let_join,
    members,
    online_members,
    primary,
    run_checked,
)
from cluster_cli.databases.live import Live
from cluster_cli.databases.mode import Preconditions
from cluster_cli.databases.plan import refused
from cluster_cli.databases.questions import outcomes
from cluster_cli.databases.restored_position import RestoredPosition
from cluster_cli.services.database.group_replication_status import takes_part
from cluster_cli.services.database.sql import PURGED_GTIDS_COMMAND
from cluster_node.mysql.group import ONLINE, RECOVERING
from cluster_node.mysql.gtid_sets import GtidSet, union

# MySQL's error messages if the server is starting to join its group, or is already fetching changes.
ONGOING = ("START or STOP GROUP_REPLICATION is ongoing", "with a running replica io thread")
JOIN_SECONDS = 86400.0  # the time limit for the whole join
OUT_SECONDS = 180.0  # the time limit for a running server that is neither a member nor recovering
PERIOD = 1.0
LAST_ERRORS = (
    f"journalctl -u mysql -u {JOIN_UNIT} -n 40 --no-pager -o cat | "
    "grep -E 'ERROR|not found|not yet|no group' | tail -n 3"
)
NO_COPY = "SET GLOBAL group_replication_clone_threshold = 9223372036854775807"
CONFIGURED_THRESHOLD = (
    "my_print_defaults mysqld | tr - _ | sed -nE 's/^__(loose_)?group_replication_clone_threshold=//p' | tail -n 1"
)


def preconditions(live: Live, node: str) -> Preconditions:
    """Return the preconditions for restoring the node: it is not the primary, and another one is healthy."""
    nodes = members(live)
    others = other_members(nodes, node)
    hint = "see: cluster status; after an outage of all nodes: cluster recover"
    no_source = None if others else (f"no other node than {node} is healthy", hint)
    in_use = f"first: cluster switchover {live.name}" if primary(nodes) == node else ""
    stake = f"the data of {node} is set aside; until it is back, {live.name} runs on {' and '.join(others)}"
    will = f"restore {node} from a backup, then fetch newer changes from the binary logs of the other nodes"
    return Preconditions(evidence(nodes), no_source, in_use, will, stake)


def other_members(nodes: Nodes, node: str) -> list[str]:
    """Return the online members other than this node."""
    return [name for name in online_members(nodes) if name != node]


def remaining_changes(live: Live, node: str, restored: RestoredPosition) -> str:
    """Return a sentence about the changes the node will fetch. Raises ClusterError if they are not available."""
    nodes = members(live)
    others = other_members(nodes, node)
    own, group = GtidSet.parse(restored.gtid), union(GtidSet.parse(nodes[name]["has"]) for name in others)
    if not others:
        raise refused("no other node answers", "the state of the group is unknown", "see: cluster status")
    if why := refusal(own, group, purged(live, others)):
        hint = (
            f"copy it from another node: cluster rejoin {node} --clone; or make a newer backup: "
            f"cluster backup run {live.name}"
        )
        raise ClusterError(f"{node} cannot be restored from this backup", why=why, hint=hint)
    rest = f"fetches the {len(group - own)} missing transactions from the binary logs of the other nodes"
    return f"{node} starts at {restored.gtid} and {rest}; no full copy is needed"


def purged(live: Live, nodes: Sequence[str]) -> dict[str, GtidSet]:
    """Return the transactions that are no longer in the binary logs of these nodes, by node."""
    answers = outcomes(live, nodes, PURGED_GTIDS_COMMAND)
    return {name: GtidSet.parse(answer.stdout) for name, answer in answers.items() if answer.rc == 0}


def refusal(own: GtidSet, group: GtidSet, purged: Mapping[str, GtidSet]) -> str:
    """Return why a restored node cannot join by binary logs, or "" if it can.

    The node tries each member in turn, so it is enough if one of them still has all logs that the node needs.

    Args:
        own: The transactions of the restored node.
        group: The transactions of all members.
        purged: For each member, the transactions that its binary logs no longer have.
    """
    if extra := own - group:
        return f"the backup has transactions that the group lacks: {extra}"
    if not any(transactions <= own for transactions in purged.values()):
        needed = {name: transactions - own for name, transactions in purged.items()}
        removed = (
            "; ".join(f"{len(transactions)} on {name} ({transactions})" for name, transactions in needed.items())
            or "unknown"
        )
        return f"no node has all transactions after {own} in its binary logs; removed: {removed}"
    return ""


def history(_live: Live, _node: str, restored: RestoredPosition) -> Sequence[str]:
    """Return the GTIDs that the node has after the restore, which are exactly those of the backup."""
    return (restored.gtid,)


def carry_out(live: Live, node: str, restored: RestoredPosition) -> None:
    """Prepare the restored server, let it join, and report whether it received a full copy."""
    document = restored.document(history(live, node, restored))
    position = str(step(live, node, "settle", stdin=document)["position"])
    keep_out(live, node)
    if members(live)[node]["state"] not in (ONLINE, RECOVERING):
        live.tell("", remaining_changes(live, node, RestoredPosition(position)))
        prepare(live, node)
    step(live, node, "release")
    start_again(live, node)
    live.ask(
        node,
        f"SET GLOBAL group_replication_clone_threshold = {int(run_checked(live, node, CONFIGURED_THRESHOLD))}",
    )
    if not step(live, node, "look")["own"]:
        live.tell("", f"the binary logs no longer had all changes: {node} received a full copy from another node")
    live.tell("", f"{node} is a member of {live.name} again")


def prepare(live: Live, node: str) -> None:
    """Set the replication passwords, and prevent a full copy.

    The server may still be joining because of an interrupted earlier attempt. That attempt has already made these
    settings, so wait for the join.
    """
    deadline = time.monotonic() + OUT_SECONDS
    while True:
        try:
            login.set_passwords(live, node)
            live.ask(node, NO_COPY)
            return
        except ClusterError as error:
            if not any(words in error.why for words in ONGOING) or time.monotonic() > deadline:
                raise
        if members(live)[node]["state"] in (ONLINE, RECOVERING):
            return
        live.tell(node, "an earlier attempt to join is still running")
        time.sleep(PERIOD)


def start_again(live: Live, node: str) -> None:
    """Start the node with its current data, and wait until it is online. Raises ClusterError if it fails."""
    if not step(live, node, "look")["running"]:
        step(live, node, "join")
    let_join(live, node)
    deadline, out_deadline = time.monotonic() + JOIN_SECONDS, time.monotonic() + OUT_SECONDS
    while not takes_part(row := (nodes := members(live))[node]):
        now = time.monotonic()
        if row["state"] in (RECOVERING, None):
            out_deadline = now + OUT_SECONDS
        unit = step(live, node, "look")["unit"]
        if unit in ("failed", "inactive") or now > min(deadline, out_deadline):
            reason = live.run(node, LAST_ERRORS).out.strip() or f"it is {row['state'] or unit}"
            hint = f"see: cluster logs -n {node}; to go back: cluster restore {live.name} --node {node} --undo"
            raise ClusterError(f"{node} did not join its group", why=reason, hint=hint)
        live.tell(node, join_progress(row, nodes, node))
        time.sleep(PERIOD)


def join_progress(row: Mapping[str, Any], nodes: Nodes, node: str) -> str:
    """Return the progress of a joining node as text."""
    if not row["state"]:
        return "its server starts"
    group = union(GtidSet.parse(nodes[name]["has"]) for name in other_members(nodes, node))
    missing = len(group - GtidSet.parse(row["has"]))
    return f"joining ({row['state']}), {missing} transactions missing, {row['waiting']} queued"
