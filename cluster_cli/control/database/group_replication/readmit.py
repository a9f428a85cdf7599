"""After a MySQL node was restored from a backup, let it rejoin its group and catch up from binary logs.

Normally, a joining node catches up from the binary logs of the other members. In two cases, MySQL sends a full
copy (a clone) instead: if the members no longer have the needed logs, or if the node is more than
`group_replication_clone_threshold` transactions behind (MySQL's manual, "Distributed Recovery"). To avoid a full
copy, this module first checks that a member has the needed logs. It also increases the threshold during the join.
"""

import time
from collections.abc import Mapping, Sequence

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.database.exchange import run_step
from cluster_cli.control.database.group_replication import login
from cluster_cli.control.database.group_replication.nodes import (
    JOIN_UNIT,
    Nodes,
    describe_nodes,
    disable_auto_join,
    enable_auto_join,
    find_primary,
    member_states,
    online_members,
    run_checked,
)
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.mode import Preconditions
from cluster_cli.control.database.restored_position import RestoredPosition
from cluster_cli.control.live import collect_outcomes
from cluster_cli.control.plan import refusal_error
from cluster_cli.services.database.group_replication_status import is_healthy_member
from cluster_cli.services.database.sql import PURGED_GTIDS_COMMAND
from cluster_cli.services.database.status_rows import ServerRow
from cluster_node.mysql.group import ONLINE, RECOVERING
from cluster_node.mysql.gtid_sets import GtidSet, union

# MySQL's error messages if the server is starting to join its group, or is already fetching changes.
ALREADY_JOINING = ("START or STOP GROUP_REPLICATION is ongoing", "with a running replica io thread")
JOIN_SECONDS = 86400.0  # the time limit for the whole join
NON_MEMBER_SECONDS = 180.0  # how long to wait for a running server to become a member or to start catching up
POLL_SECONDS = 1.0
LAST_ERRORS = (
    f"journalctl -u mysql -u {JOIN_UNIT} -n 40 --no-pager -o cat | "
    "grep -E 'ERROR|not found|not yet|no group' | tail -n 3"
)
DISABLE_CLONE = "SET GLOBAL group_replication_clone_threshold = 9223372036854775807"
CONFIGURED_THRESHOLD = (
    "my_print_defaults mysqld | tr - _ | sed -nE 's/^__(loose_)?group_replication_clone_threshold=//p' | tail -n 1"
)


def preconditions(live: LiveDatabase, node: str) -> Preconditions:
    """Return the preconditions for restoring the node: it is not the primary, and another node is healthy."""
    nodes = member_states(live)
    others = other_members(nodes, node)
    hint = "see: cluster status; after an outage of all nodes: cluster recover"
    no_source = None if others else (f"no node other than {node} is healthy", hint)
    in_use_hint = f"first: cluster switchover {live.name}" if find_primary(nodes) == node else ""
    stake = f"the data of {node} will be set aside; meanwhile, {live.name} will run on {' and '.join(others)}"
    description = f"restore {node} from a backup, then fetch newer changes from the binary logs of the other nodes"
    return Preconditions(describe_nodes(nodes), no_source, in_use_hint, description, stake)


def other_members(nodes: Nodes, node: str) -> list[str]:
    """Return the online members other than this node."""
    return [name for name in online_members(nodes) if name != node]


def remaining_changes(live: LiveDatabase, node: str, restored: RestoredPosition) -> str:
    """Return a sentence about the changes the node will fetch. Raises ClusterError if they are not available."""
    nodes = member_states(live)
    others = other_members(nodes, node)
    restored_gtids, group_gtids = (
        GtidSet.parse(restored.gtid),
        union(GtidSet.parse(nodes[name]["has"]) for name in others),
    )
    if not others:
        raise refusal_error("no other node answers", "the state of the group is unknown", "see: cluster status")
    if reason := refusal_reason(restored_gtids, group_gtids, purged_gtids(live, others)):
        hint = (
            f"copy the data from another node: cluster rejoin {node} --clone; or make a newer backup: "
            f"cluster backup run {live.name}"
        )
        raise ClusterError(f"{node} cannot be restored from this backup", why=reason, hint=hint)
    missing_count = len(group_gtids - restored_gtids)
    fetch_text = f"fetches the {missing_count} missing transactions from the binary logs of the other nodes"
    return f"{node} starts at {restored.gtid} and {fetch_text}; no full copy is needed"


def purged_gtids(live: LiveDatabase, nodes: Sequence[str]) -> dict[str, GtidSet]:
    """Return, for each of these nodes, the transactions that are no longer in its binary logs."""
    results = collect_outcomes(live, nodes, PURGED_GTIDS_COMMAND)
    return {name: GtidSet.parse(result.stdout) for name, result in results.items() if result.rc == 0}


def refusal_reason(restored_gtids: GtidSet, group_gtids: GtidSet, purged: Mapping[str, GtidSet]) -> str:
    """Return why a restored node cannot catch up from binary logs, or "" if it can.

    The node tries each member in turn, so one member with all the needed logs is enough.

    Args:
        restored_gtids: The transactions of the restored node.
        group_gtids: The transactions of all members.
        purged: For each member, the transactions that its binary logs no longer have.
    """
    if extra := restored_gtids - group_gtids:
        return f"the backup has transactions that the group lacks: {extra}"
    if not any(transactions <= restored_gtids for transactions in purged.values()):
        needed = {name: transactions - restored_gtids for name, transactions in purged.items()}
        removed = (
            "; ".join(f"{len(transactions)} on {name} ({transactions})" for name, transactions in needed.items())
            or "unknown"
        )
        return (
            f"no node has all transactions after {restored_gtids} in its binary logs; "
            f"purged transactions: {removed}"
        )
    return ""


def gtid_history(_live: LiveDatabase, _node: str, restored: RestoredPosition) -> Sequence[str]:
    """Return the GTIDs that the node has after the restore, which are exactly those of the backup."""
    return (restored.gtid,)


def carry_out(live: LiveDatabase, node: str, restored: RestoredPosition) -> None:
    """Prepare the restored server, let it join, and report whether it received a full copy."""
    document = restored.to_json(gtid_history(live, node, restored))
    position = str(run_step(live, node, "settle", stdin=document)["position"])
    disable_auto_join(live, node)
    if member_states(live)[node]["state"] not in (ONLINE, RECOVERING):
        live.report("", remaining_changes(live, node, RestoredPosition(position)))
        prepare_join(live, node)
    run_step(live, node, "release")
    start_node(live, node)
    live.query(
        node,
        f"SET GLOBAL group_replication_clone_threshold = {int(run_checked(live, node, CONFIGURED_THRESHOLD))}",
    )
    if not run_step(live, node, "look")["own"]:
        live.report(
            "", f"the binary logs no longer had all changes: {node} received a full copy from another node"
        )
    live.report("", f"{node} is a member of {live.name} again")


def prepare_join(live: LiveDatabase, node: str) -> None:
    """Set the replication passwords, and prevent a full copy.

    The server may still be joining because an earlier attempt was interrupted. That attempt has already applied
    these settings, so in that case just wait for the server to join.
    """
    deadline = time.monotonic() + NON_MEMBER_SECONDS
    while True:
        try:
            login.set_passwords(live, node)
            live.query(node, DISABLE_CLONE)
            return
        except ClusterError as error:
            if not any(message in error.why for message in ALREADY_JOINING) or time.monotonic() > deadline:
                raise
        if member_states(live)[node]["state"] in (ONLINE, RECOVERING):
            return
        live.report(node, "an earlier attempt to join is still running")
        time.sleep(POLL_SECONDS)


def start_node(live: LiveDatabase, node: str) -> None:
    """Start the node with its current data, and wait until it is online. Raises ClusterError if it fails."""
    if not run_step(live, node, "look")["running"]:
        run_step(live, node, "join")
    enable_auto_join(live, node)
    deadline, non_member_deadline = time.monotonic() + JOIN_SECONDS, time.monotonic() + NON_MEMBER_SECONDS
    while not is_healthy_member(row := (nodes := member_states(live))[node]):
        now = time.monotonic()
        if row["state"] in (RECOVERING, None):
            non_member_deadline = now + NON_MEMBER_SECONDS
        unit = run_step(live, node, "look")["unit"]
        if unit in ("failed", "inactive") or now > min(deadline, non_member_deadline):
            reason = live.run(node, LAST_ERRORS).out.strip() or f"it is {row['state'] or unit}"
            hint = f"see: cluster logs -n {node}; to go back: cluster restore {live.name} --node {node} --undo"
            raise ClusterError(f"{node} did not join its group", why=reason, hint=hint)
        live.report(node, join_progress(row, nodes, node))
        time.sleep(POLL_SECONDS)


def join_progress(row: ServerRow, nodes: Nodes, node: str) -> str:
    """Return the progress of a joining node as text."""
    if not row["state"]:
        return "its server is starting"
    group_gtids = union(GtidSet.parse(nodes[name]["has"]) for name in other_members(nodes, node))
    missing = len(group_gtids - GtidSet.parse(row["has"]))
    return f"joining ({row['state']}), {missing} transactions missing, {row['waiting']} queued"
