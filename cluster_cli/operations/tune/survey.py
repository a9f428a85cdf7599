"""Measure a cluster, and collect the findings of all rules."""

import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, get_args

from cluster_cli.base.durations import short_duration
from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.topology_change import whole_text
from cluster_cli.operations.tune import balancers, caches, databases, servers, workers
from cluster_cli.operations.tune.editing import prepare_values
from cluster_cli.operations.tune.measurements import Measurements
from cluster_cli.operations.tune.peaks import read_peaks
from cluster_cli.operations.tune.proposal import Finding, Kind, Note, Proposal
from cluster_cli.operations.upgrade.unapplied import applied_at
from cluster_cli.render.workspace import Workspace

KINDS: tuple[Kind, ...] = get_args(Kind)  # in the order in which they are tried: failures first, machines last
MIN_SAMPLES, ENOUGH_SECONDS = 8, 300
SHOWN, MIN_ROUTE_REQUESTS = 5, 10


@dataclass(frozen=True)
class Survey:
    """The findings for a period."""

    measured: Measurements
    proposals: Sequence[Proposal]
    notes: Sequence[Note]


def usable_seconds(workspace: Workspace, wanted: int) -> int:
    """Return the period to look at. What was measured before the last change says nothing about today."""
    since = applied_at(workspace)
    return max(1, min(wanted, int(time.time() - since))) if since else wanted


def lack_of_data(measured: Measurements, wanted: int) -> Note | None:
    """Return why nothing can be judged, or None."""
    if measured.seconds < min(wanted, ENOUGH_SECONDS):
        waiting = short_duration(min(wanted, ENOUGH_SECONDS) - measured.seconds)
        return Note(
            f"too little data: the topology was applied {short_duration(measured.seconds)} ago; wait {waiting}"
        )
    if max(measured.figures["samples"].values(), default=0) < MIN_SAMPLES:
        return Note(f"too little data: the period has fewer than {MIN_SAMPLES} samples; use a longer one")
    return None


def survey(workspace: Workspace, measured: Measurements, wanted: int, kinds: Sequence[str] = ()) -> Survey:
    """Return the findings. `wanted` is the period that the user asked for, and `kinds` selects the proposals."""
    if note := lack_of_data(measured, wanted):
        return Survey(measured, (), (note,))
    found: list[Finding] = [Note(text) for text in measured.missing]
    found += [
        Note(f"{node}: it has no metrics") for node in workspace.topology.nodes if not measured.of("samples", node)
    ]
    for rule in (databases, caches, balancers, workers):
        found += rule.findings(measured)
    if not kinds or "servers" in kinds:
        text = whole_text(workspace)
        found += servers.findings(measured, text, partial(read_peaks, workspace))
    selected = (item for item in found if isinstance(item, Proposal) and (not kinds or item.kind in kinds))
    proposals = sorted((checked(workspace, item) for item in selected), key=lambda item: KINDS.index(item.kind))
    return Survey(measured, proposals, [item for item in found if isinstance(item, Note)])


def checked(workspace: Workspace, proposal: Proposal) -> Proposal:
    """Return the proposal, marked as manual if the file cannot be edited safely."""
    try:
        if proposal.values and not proposal.by_hand:
            prepare_values(workspace, proposal.values)
    except ClusterError as error:
        return replace(proposal, by_hand=f"{error.why or error.what}; edit the file yourself")
    return proposal


def slowest_routes(measured: Measurements) -> list[dict[str, Any]]:
    """Return the routes with the highest mean time."""

    def rows(name: str) -> Iterator[dict[str, Any]]:
        tables = [traffic.routes for traffic in measured.requests_to(name).values()]
        for route in dict.fromkeys(route for table in tables for route in table):
            numbers, totals, longest = zip(*(table[route] for table in tables if route in table), strict=True)
            if sum(numbers) >= MIN_ROUTE_REQUESTS:
                times = {"mean_seconds": sum(totals) / sum(numbers), "longest_seconds": max(longest)}
                yield {"web": name, "route": route, "requests": sum(numbers), **times}

    found = [row for name in measured.topology.web for row in rows(name)]
    return sorted(found, key=lambda row: -row["mean_seconds"])[:SHOWN]


def slowest_statements(measured: Measurements) -> list[dict[str, Any]]:
    """Return the statements that take the most time on the busiest server of each database."""
    found = []
    for name, database in measured.topology.databases.items():
        answering = [node for node in database.nodes if measured.servers.get(node, {}).get("statements")]
        if node := max(answering, key=lambda node: measured.of("statements", node), default=None):
            found += [{"database": name, "node": node, **row} for row in measured.servers[node]["statements"]]
    return found
