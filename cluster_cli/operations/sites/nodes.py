"""Read the reports of the nodes of both sites, and run steps on them."""

import json
import shlex
import time
from collections.abc import Callable, Collection, Iterator
from dataclasses import asdict
from typing import Any

from cluster_cli.base.attempts import attempts
from cluster_cli.base.durations import short_duration
from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.site_reports import PROGRAM, Reports, question
from cluster_cli.databases.live import Live, LiveShare
from cluster_cli.databases.modes import mode_of
from cluster_cli.databases.plan import refused
from cluster_cli.databases.questions import outcomes
from cluster_cli.nodes.step_result import step_result
from cluster_cli.topology.site_pairs import Pair, pair_of, share_pair_of
from cluster_node.sites.record import Record
from cluster_node.sites.state import NodeState

AGAIN = "fix the cause, then run the same command again"
LiveSite = Live | LiveShare


def pair(live: LiveSite) -> Pair:
    """Return the pair of sites that a database or a share belongs to."""
    found = (share_pair_of if isinstance(live, LiveShare) else pair_of)(live.workspace.topology, live.name)
    assert found, "expected a database or share with two sites"
    return found


def read_reports(live: LiveSite, nodes: Collection[str] | None = None) -> Reports:
    """Return the reports of these nodes; by default of both sites and the witness."""
    both = pair(live)
    return Reports.of(
        both, outcomes(live, [each for each in both.nodes if not nodes or each in nodes], question(both))
    )


def wait_until(
    live: LiveSite,
    before: Reports,
    condition: Callable[[Reports], object],
    seconds: float,
    progress_text: Callable[[Reports], str],
    every: float = 0.3,
) -> Reports:
    """Return the reports as soon as they meet a condition, or the last ones after `seconds`.

    Args:
        before: Earlier reports. Nodes that did not answer then are not asked, because that takes long.
        progress_text: Returns a text about the progress.
        every: The pause between two queries, in seconds.
    """
    reports = before
    for _ in attempts(seconds, every):
        if condition(reports := read_reports(live, before.reached)):
            break
        live.tell(live.nodes[0], progress_text(reports))
    return reports


def step(live: LiveSite, node: str, *words: str, stdin: str = "", seconds: float = 900) -> dict[str, Any]:
    """Run a step of cluster_node/sites/main.py. Raises ClusterError with the node's reason."""
    answer = live.run(node, f"{PROGRAM} {shlex.join(words)}", stdin=stdin, seconds=seconds)
    return step_result(answer, f"step {words[0]} failed on {node}", f"{pair(live).kind} {live.name}", AGAIN)


def send_record(live: LiveSite, record: Record, nodes: Collection[str]) -> set[str]:
    """Store a record on these nodes, and return the nodes that now have the record's term.

    The nodes forward the record to the other nodes by themselves.
    """

    def send(node: str) -> bool:
        try:
            stored = step(live, node, "record", pair(live).first, stdin=json.dumps(asdict(record)), seconds=15)
        except ClusterError as error:
            live.tell(node, f"did not store the record: {error.why}")
            return False
        return bool(stored["term"] == record.term)

    return {node for node, stored in live.on_all(list(nodes), send).items() if stored}


def record_for_move(reports: Reports, site: str) -> Record:
    """Return the record that moves the writes to a site."""
    return reports.record.moved_to(site, time.time())


def is_open(reports: Reports, site: str) -> bool:
    """Return whether a site is active, and every member that may take writes is writable."""
    record = reports.record
    members = [state for state in reports.at(site) if state.may_write]
    is_active = record.active == site and not record.moving
    return is_active and bool(members) and all(each.writable and each.term == record.term for each in members)


def recovery(live: LiveSite, reports: Reports) -> str:
    """Return advice on how to start a site that has no working members."""
    if isinstance(live, LiveShare):
        return "start its nodes, then: cluster up"
    command = f"{mode_of(live).after_outage} {live.name}"
    return command if reports.at(live.name) else f"start its nodes (in a lab: cluster up), then: {command}"


def refuse_silent_members(reports: Reports, nodes: Collection[str]) -> None:
    """Raise ClusterError if one of these nodes runs a database server, but cluster-sites.service does not answer.

    A site would wait for such a node before it takes writes.
    """
    if silent := [node for node in reports.silent_members() if node in nodes]:
        what = f"the server of {silent[0]} runs, but cluster-sites.service there does not answer"
        hint = f"start the service with `cluster up --only sites`, or stop the server of {silent[0]}"
        raise refused(what, "a site takes no writes until this service answers:", hint, evidence(reports))


def evidence(reports: Reports) -> tuple[str, ...]:
    """Return one line about each node, for plans and errors."""
    return tuple(f"{node}: {', '.join(node_facts(reports, node))}" for node in reports.pair.nodes)


def node_facts(reports: Reports, node: str) -> Iterator[str]:
    """Yield what is known about a node."""
    if node not in reports.records:
        yield "cluster-sites.service does not run" if node in reports.reached else "does not answer"
    elif node not in reports.states:
        yield f"witness, has {reports.records[node].active} as the active site"
    else:
        yield from (brick_facts if reports.pair.is_share else state_facts)(reports.states[node])


def brick_facts(state: NodeState) -> Iterator[str]:
    """Yield the facts about a node with a copy of a share."""
    yield state.site
    yield "its copy is down" if not state.member else "takes writes" if state.writable else "read-only"
    if state.mark and state.delay is not None:
        yield f"has the files that {state.mark.site} had {short_duration(state.delay)} ago"
    if state.receiver and state.follows:
        yield f"copies from {state.receiver.source}"


def state_facts(state: NodeState) -> Iterator[str]:
    """Yield the facts about a node with a database server."""
    yield state.site
    if not state.member:
        yield "not in its group"
        return
    yield "takes writes" if state.writable else "read-only"
    yield f"at {state.position or 'the beginning'}"
    if state.receiver and state.follows:
        yield f"replicates from {state.receiver.source}"
