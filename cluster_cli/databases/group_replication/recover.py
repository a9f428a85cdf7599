"""Start a stopped MySQL group from a node that has all transactions."""

import time
from collections.abc import Mapping
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.databases.group_replication.nodes import (
    evidence,
    keep_out,
    let_join,
    members,
    online_members,
    wait_joined,
)
from cluster_cli.databases.live import Live
from cluster_cli.databases.mode import Outage
from cluster_cli.databases.plan import Plan, refused
from cluster_cli.services.database.group_replication_status import is_primary, takes_part
from cluster_node.mysql.group import DELETE_RELAY_LOG, OFFLINE, RECEIVED
from cluster_node.mysql.gtid_sets import GtidSet, union

BEGIN_SECONDS, JOIN_SECONDS, MEMBER_SECONDS = 120.0, 180.0, 20.0


def survey(live: Live, without: tuple[str, ...]) -> Outage:
    """Return the state of all nodes. An excluded node is shown, but does not have to answer."""
    nodes = members(live)
    silent = [name for name, row in nodes.items() if row["state"] is None and name not in without]
    runs = online_members(nodes)
    hint = "see: cluster status; for a node that is not a member: cluster rejoin NODE" if runs else ""
    server = f"start it, or only its server: cluster exec -n {silent[0]} 'systemctl start mysql'" if silent else ""
    return Outage(evidence(nodes), nodes, hint, silent, server)


def choose(live: Live, outage: Outage, without: tuple[str, ...]) -> Plan:
    """Return the plan with the node to start. Raises ClusterError if no node has all transactions."""
    included = {name: row for name, row in outage.states.items() if name not in without}
    first = complete_node(included)
    if not first:
        why = "each node lacks writes that another node has:"
        hint = "choose the node whose writes are discarded: --without NODE"
        raise refused("no node has all writes", why, hint, outage.evidence)
    will = f"start the group of {live.name} on {first}"
    return Plan(
        first, will, outage.evidence, stake(outage.states, included, without), {"included": list(included)}
    )


def complete_node(included: Mapping[str, Mapping[str, Any]]) -> str:
    """Return the first node that has the transactions of all these nodes; empty if there is none."""
    everything = union(GtidSet.parse(row["has"]) for row in included.values())
    return next((name for name, row in included.items() if everything <= GtidSet.parse(row["has"])), "")


def stake(
    nodes: Mapping[str, Mapping[str, Any]], included: Mapping[str, Mapping[str, Any]], without: tuple[str, ...]
) -> str:
    """Return a sentence about the transactions that are lost with the excluded nodes; empty if there are none."""
    if not without:
        return ""
    kept = union(GtidSet.parse(row["has"]) for row in included.values())
    words = []
    for name in without:
        own = GtidSet.parse(nodes[name]["has"]) - kept
        if nodes[name]["state"] is None:
            words.append(f"an unknown number of transactions that only {name} has")
        elif own:
            words.append(f"{len(own)} transactions that only {name} has ({own})")
    return f"{' and '.join(words)} may be lost" if words else ""


def carry_out(live: Live, plan: Plan) -> None:
    """Start the group, and wait until its nodes have joined."""
    for node in start(live, plan):
        try:
            wait_joined(live, node, JOIN_SECONDS)
        except ClusterError as error:
            live.tell("", f"{node} has not joined yet ({error.why}); for details: cluster rejoin {node} --dry-run")


def start(live: Live, plan: Plan) -> list[str]:
    """Stop replication on all nodes, start the group on one, and let the others join. Return all these nodes.

    The nodes join one at a time, and clients are admitted last. With MySQL 9.7.4, commits during a membership
    change were observed to block forever.
    """
    answering = [name for name, row in members(live).items() if row["state"] is not None]
    others = [name for name in answering if name != plan.node]
    live.on_all(answering, lambda node: keep_out(live, node))
    try:
        live.on_all(answering, lambda node: stop_replication(live, node))
        refuse_changed(members(live), plan)
    except ClusterError:
        live.on_all(answering, lambda node: let_join(live, node))
        raise
    clear_relay_log(live, plan.node, plan.node)
    bootstrap(live, plan.node)
    live.tell("", f"{plan.node} started the group of {live.name}")
    for node in others:
        clear_relay_log(live, node, plan.node)
        let_join(live, node)
        wait_for_member(live, node)
    let_join(live, plan.node)  # this also admits clients
    return answering


def refuse_changed(nodes: Mapping[str, Mapping[str, Any]], plan: Plan) -> None:
    """Raise ClusterError unless all nodes of the plan have stopped, and the chosen one still has all transactions.

    The old group may have regained its majority, and taken writes, since the plan was made.
    """
    included = {name: nodes[name] for name in (plan.node, *plan.details["included"])}
    if any(row["state"] != OFFLINE for row in included.values()) or complete_node(included) != plan.node:
        why = "the state of the nodes has changed:"
        raise refused("the group was not started", why, "run `cluster recover` again", evidence(nodes))


def clear_relay_log(live: Live, node: str, first: str) -> None:
    """Delete the relay log of a node, if the node `first` has applied all transactions in it."""
    received = transactions(live, node, RECEIVED)
    if received and received <= transactions(live, first, "SELECT @@GLOBAL.gtid_executed"):
        live.ask(node, DELETE_RELAY_LOG, BEGIN_SECONDS)


def transactions(live: Live, node: str, query: str) -> GtidSet:
    """Return the GTID set that a query finds on a node. The server prints a large set on several lines."""
    return GtidSet.parse("".join(row[0] for row in live.ask(node, query)))


def wait_for_member(live: Live, node: str) -> None:
    """Wait until a node has joined, but only briefly, because a node may need hours to catch up."""
    deadline = time.monotonic() + MEMBER_SECONDS
    while time.monotonic() < deadline and not takes_part(members(live)[node]):
        live.tell(node, "joining; clients are allowed afterwards")
        time.sleep(1)


def stop_replication(live: Live, node: str) -> None:
    """Stop replication on a node, including an attempt to join."""
    live.ask(node, "STOP GROUP_REPLICATION", BEGIN_SECONDS)


def bootstrap(live: Live, node: str) -> None:
    """Start the group on a node, and keep clients out. Raises ClusterError with the server's message."""
    try:
        shut = "SET GLOBAL offline_mode = ON; SET GLOBAL group_replication_bootstrap_group = ON"
        live.ask(node, f"{shut}; START GROUP_REPLICATION", BEGIN_SECONDS)
    except ClusterError:
        live.ask(node, "SET GLOBAL offline_mode = OFF")
        raise
    finally:
        live.ask(node, "SET GLOBAL group_replication_bootstrap_group = OFF")
    deadline = time.monotonic() + BEGIN_SECONDS
    while not is_primary({**members(live)[node], "offline": False}):
        if time.monotonic() > deadline:
            raise ClusterError(f"{node} did not become primary", hint="see: cluster status")
        time.sleep(1)
