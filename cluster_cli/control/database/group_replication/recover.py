"""Start a stopped MySQL group from a node that has all transactions."""

import time
from collections.abc import Mapping

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.database.group_replication.nodes import (
    describe_nodes,
    disable_auto_join,
    enable_auto_join,
    member_states,
    online_members,
    wait_until_joined,
)
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.mode import Outage
from cluster_cli.control.plan import Plan, refusal_error
from cluster_cli.services.database.group_replication_status import is_healthy_member, is_primary
from cluster_cli.services.database.status_rows import ServerRow
from cluster_node.mysql.group import DELETE_RELAY_LOG, OFFLINE, RECEIVED_GTIDS_QUERY
from cluster_node.mysql.gtid_sets import GtidSet, union

BOOTSTRAP_SECONDS, JOIN_SECONDS, MEMBER_SECONDS = 120.0, 180.0, 20.0


def survey(live: LiveDatabase, excluded: tuple[str, ...]) -> Outage:
    """Return the state of all nodes. A node in `excluded` is listed too, but does not have to respond."""
    nodes = member_states(live)
    unresponsive = [name for name, row in nodes.items() if row["state"] is None and name not in excluded]
    online = online_members(nodes)
    hint = "see: cluster status; for a node that is not a member: cluster rejoin NODE" if online else ""
    start_hint = (
        f"start the node, or just MySQL: cluster exec -n {unresponsive[0]} 'systemctl start mysql'"
        if unresponsive
        else ""
    )
    return Outage(describe_nodes(nodes), nodes, hint, unresponsive, start_hint)


def plan_recovery(live: LiveDatabase, outage: Outage, excluded: tuple[str, ...]) -> Plan:
    """Return a plan that names the node to start. Raises ClusterError if no node has all transactions."""
    included = {name: row for name, row in outage.states.items() if name not in excluded}
    first_node = find_complete_node(included)
    if not first_node:
        reason = "each node lacks writes that another node has:"
        hint = "choose a node whose writes will be discarded: --without NODE"
        raise refusal_error("no node has all writes", reason, hint, outage.evidence)
    description = f"start the group of {live.name} on {first_node}"
    return Plan(
        first_node,
        description,
        outage.evidence,
        describe_loss(outage.states, included, excluded),
        {"included": list(included)},
    )


def find_complete_node(included: Mapping[str, ServerRow]) -> str:
    """Return the first node that has the transactions of all these nodes; empty if there is none."""
    all_gtids = union(GtidSet.parse(row["has"]) for row in included.values())
    return next((name for name, row in included.items() if all_gtids <= GtidSet.parse(row["has"])), "")


def describe_loss(
    nodes: Mapping[str, ServerRow], included: Mapping[str, ServerRow], excluded: tuple[str, ...]
) -> str:
    """Return a sentence about the transactions that only the excluded nodes have; empty if there are none."""
    if not excluded:
        return ""
    kept_gtids = union(GtidSet.parse(row["has"]) for row in included.values())
    losses = []
    for name in excluded:
        lost_gtids = GtidSet.parse(nodes[name]["has"]) - kept_gtids
        if nodes[name]["state"] is None:
            losses.append(f"an unknown number of transactions that only {name} has")
        elif lost_gtids:
            losses.append(f"{len(lost_gtids)} transactions that only {name} has ({lost_gtids})")
    return f"{' and '.join(losses)} may be lost" if losses else ""


def carry_out(live: LiveDatabase, plan: Plan) -> None:
    """Start the group, and wait until its nodes have joined."""
    for node in start_group(live, plan):
        try:
            wait_until_joined(live, node, JOIN_SECONDS)
        except ClusterError as error:
            live.report(
                "", f"{node} has not joined yet ({error.why}); for details: cluster rejoin {node} --dry-run"
            )


def start_group(live: LiveDatabase, plan: Plan) -> list[str]:
    """Stop replication on all nodes, start the group on one node, and let the others join.

    Return the nodes whose server responded.

    With MySQL 9.7.4, a commit during a membership change can block forever. To avoid that, the nodes join one at
    a time, and clients are allowed to connect only afterwards.
    """
    responding = [name for name, row in member_states(live).items() if row["state"] is not None]
    others = [name for name in responding if name != plan.node]
    live.on_all(responding, lambda node: disable_auto_join(live, node))
    try:
        live.on_all(responding, lambda node: stop_replication(live, node))
        refuse_changed(member_states(live), plan)
    except ClusterError:
        live.on_all(responding, lambda node: enable_auto_join(live, node))
        raise
    clear_relay_log(live, plan.node, plan.node)
    bootstrap(live, plan.node)
    live.report("", f"{plan.node} started the group of {live.name}")
    for node in others:
        clear_relay_log(live, node, plan.node)
        enable_auto_join(live, node)
        wait_for_member(live, node)
    enable_auto_join(live, plan.node)  # this also admits clients
    return responding


def refuse_changed(nodes: Mapping[str, ServerRow], plan: Plan) -> None:
    """Check that the plan's nodes are all offline, and that the chosen node still has all transactions.

    Raises ClusterError otherwise. The check is needed because the old group might have regained its majority and
    accepted writes after the plan was made.
    """
    included = {name: nodes[name] for name in (plan.node, *plan.details["included"])}
    if any(row["state"] != OFFLINE for row in included.values()) or find_complete_node(included) != plan.node:
        reason = "the state of the nodes has changed:"
        raise refusal_error(
            "the group was not started", reason, "run `cluster recover` again", describe_nodes(nodes)
        )


def clear_relay_log(live: LiveDatabase, node: str, first_node: str) -> None:
    """Delete the relay log of a node, if `first_node` has applied all transactions in that log."""
    received = query_gtids(live, node, RECEIVED_GTIDS_QUERY)
    if received and received <= query_gtids(live, first_node, "SELECT @@GLOBAL.gtid_executed"):
        live.query(node, DELETE_RELAY_LOG, BOOTSTRAP_SECONDS)


def query_gtids(live: LiveDatabase, node: str, query: str) -> GtidSet:
    """Return the GTID set that a query returns on a node. The lines of a large set are joined into one."""
    return GtidSet.parse("".join(row[0] for row in live.query(node, query)))


def wait_for_member(live: LiveDatabase, node: str) -> None:
    """Wait for a node to join, but only for MEMBER_SECONDS, because a node may need hours to catch up."""
    deadline = time.monotonic() + MEMBER_SECONDS
    while time.monotonic() < deadline and not is_healthy_member(member_states(live)[node]):
        live.report(node, "joining; clients will be admitted afterwards")
        time.sleep(1)


def stop_replication(live: LiveDatabase, node: str) -> None:
    """Stop replication on a node, including an attempt to join."""
    live.query(node, "STOP GROUP_REPLICATION", BOOTSTRAP_SECONDS)


def bootstrap(live: LiveDatabase, node: str) -> None:
    """Start the group on a node, and keep clients out. Raises ClusterError with the server's message."""
    try:
        setup = "SET GLOBAL offline_mode = ON; SET GLOBAL group_replication_bootstrap_group = ON"
        live.query(node, f"{setup}; START GROUP_REPLICATION", BOOTSTRAP_SECONDS)
    except ClusterError:
        live.query(node, "SET GLOBAL offline_mode = OFF")
        raise
    finally:
        live.query(node, "SET GLOBAL group_replication_bootstrap_group = OFF")
    deadline = time.monotonic() + BOOTSTRAP_SECONDS
    while not is_primary({**member_states(live)[node], "offline": False}):
        if time.monotonic() > deadline:
            raise ClusterError(f"{node} did not become primary", hint="see: cluster status")
        time.sleep(1)
