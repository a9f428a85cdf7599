"""Read the status reports from the nodes at both sites, and run steps on these nodes.

A "record" names the active site. Its "term" is a number that grows whenever an operator chooses the active site.
"""

import json
import shlex
import time
from collections.abc import Callable, Collection, Iterator
from dataclasses import asdict
from typing import Any

from cluster_cli.base.attempts import attempts
from cluster_cli.base.durations import short_duration
from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.site_reports import PROGRAM, Reports, report_command
from cluster_cli.control.live import (
    Live,
    collect_outcomes,
)
from cluster_cli.control.plan import refusal_error
from cluster_cli.nodes.step_result import parse_step_result
from cluster_cli.topology.site_pairs import Pair, all_pairs
from cluster_node.sites.record import Record
from cluster_node.sites.state import NodeState

RETRY_HINT = "fix the cause, then run the same command again"


def site_pair(live: Live) -> Pair:
    """Return the pair of sites that a database or a share belongs to."""
    return next(
        pair for pair in all_pairs(live.workspace.topology) if pair.kind == live.kind and live.name in pair.sites
    )


def read_reports(live: Live, nodes: Collection[str] | None = None) -> Reports:
    """Return the reports of these nodes. By default, query both sites and the witness (the tie-breaker node)."""
    sites = site_pair(live)
    return Reports.parse(
        sites,
        collect_outcomes(
            live, [node for node in sites.nodes if not nodes or node in nodes], report_command(sites)
        ),
    )


def wait_until(
    live: Live,
    previous: Reports,
    condition: Callable[[Reports], object],
    seconds: float,
    progress_text: Callable[[Reports], str],
    interval: float = 0.3,
) -> Reports:
    """Return the reports as soon as they meet a condition, or the latest reports after `seconds`.

    Args:
        previous: Earlier reports. Nodes that were unreachable for those reports are not queried again, to avoid
            long timeouts.
        progress_text: A function that returns the progress message.
        interval: The pause between two queries, in seconds.
    """
    reports = previous
    for _ in attempts(seconds, interval):
        if condition(reports := read_reports(live, previous.reached)):
            break
        live.report(live.nodes[0], progress_text(reports))
    return reports


def run_step(live: Live, node: str, *args: str, stdin: str = "", seconds: float = 900) -> dict[str, Any]:
    """Run a step of cluster_node/sites/main.py. If it fails, raise ClusterError with the node's reason."""
    result = live.run(node, f"{PROGRAM} {shlex.join(args)}", stdin=stdin, seconds=seconds)
    return parse_step_result(result, f"step {args[0]} failed on {node}", f"{live.kind} {live.name}", RETRY_HINT)


def send_record(live: Live, record: Record, nodes: Collection[str]) -> set[str]:
    """Store a record on these nodes, and return the nodes that now have the record's term.

    The nodes forward the record to the other nodes by themselves.
    """

    def send(node: str) -> bool:
        try:
            stored = run_step(
                live, node, "record", site_pair(live).first, stdin=json.dumps(asdict(record)), seconds=15
            )
        except ClusterError as error:
            live.report(node, f"did not store the record: {error.why}")
            return False
        return bool(stored["term"] == record.term)

    return {node for node, stored in live.on_all(list(nodes), send).items() if stored}


def record_for_move(reports: Reports, site: str) -> Record:
    """Return the record that makes `site` the active site."""
    return reports.record.moved_to(site, time.time())


def accepts_writes(reports: Reports, site: str) -> bool:
    """Return whether a site is active, and every member that is meant to accept writes is writable."""
    record = reports.record
    members = [state for state in reports.states_at(site) if state.may_write]
    is_active = record.active == site and not record.moving
    return (
        is_active and bool(members) and all(member.writable and member.term == record.term for member in members)
    )


def refuse_unresponsive_members(reports: Reports, nodes: Collection[str]) -> None:
    """Raise ClusterError if one of these nodes runs a database server, but cluster-sites.service does not respond.

    A site does not accept writes until that service responds on such a node.
    """
    if unresponsive := [node for node in reports.unreported_members() if node in nodes]:
        message = f"the database server on {unresponsive[0]} is running, but cluster-sites.service does not answer"
        hint = f"start the service with `cluster up --only sites`, or stop the server of {unresponsive[0]}"
        raise refusal_error(
            message, "a site does not accept writes until this service answers:", hint, describe_nodes(reports)
        )


def describe_nodes(reports: Reports) -> tuple[str, ...]:
    """Return one line about each node, for plans and errors."""
    return tuple(f"{node}: {', '.join(node_facts(reports, node))}" for node in reports.pair.nodes)


def node_facts(reports: Reports, node: str) -> Iterator[str]:
    """Yield what is known about a node."""
    if node not in reports.records:
        yield "cluster-sites.service does not run" if node in reports.reached else "does not answer"
    elif node not in reports.states:
        yield f"witness, records {reports.records[node].active} as the active site"
    else:
        yield from (brick_facts if reports.pair.is_share else database_facts)(reports.states[node])


def brick_facts(state: NodeState) -> Iterator[str]:
    """Yield the facts about a node that stores the files of a share (in a GlusterFS brick)."""
    yield state.site
    yield "its brick is down" if not state.member else "accepts writes" if state.writable else "read-only"
    if state.mark and state.delay is not None:
        yield f"has the files that {state.mark.site} had {short_duration(state.delay)} ago"
    if state.receiver and state.follows:
        yield f"copies from {state.receiver.source}"


def database_facts(state: NodeState) -> Iterator[str]:
    """Yield the facts about a node with a database server."""
    yield state.site
    if not state.member:
        yield "not a member of its group"
        return
    yield "accepts writes" if state.writable else "read-only"
    yield f"at {state.position or 'the beginning'}"
    if state.receiver and state.follows:
        yield f"replicates from {state.receiver.source}"
