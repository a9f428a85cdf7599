"""Make a site take the writes even if the other site is lost and cannot hand them over."""

from dataclasses import replace
from enum import Enum

from cluster_cli.base.counts import count
from cluster_cli.base.durations import short_duration
from cluster_cli.contract.members import majority
from cluster_cli.contract.site_reports import Reports
from cluster_cli.databases.live import Live
from cluster_cli.databases.modes import mode_of
from cluster_cli.databases.plan import Plan, refused
from cluster_cli.operations.sites.hook import run_hook
from cluster_cli.operations.sites.nodes import (
    AGAIN,
    LiveSite,
    evidence,
    is_open,
    pair,
    read_reports,
    record_for_move,
    recovery,
    refuse_silent_members,
    send_record,
    step,
    wait_until,
)
from cluster_cli.operations.sites.switch import has_moved, wait_until_open
from cluster_cli.topology.fields import SECOND
from cluster_node.mysql import positions
from cluster_node.sites.record import Record, lease_terms

MARGIN_SECONDS = 3  # time that a node needs to notice the end of its lease, and to end running writes
FENCE_SECONDS = 30.0
APPLY_SECONDS = 3600.0  # a site first applies all changes that it has received


class Protection(Enum):
    """What keeps the other site from taking writes."""

    FENCE = "all its nodes answer, and are made read-only"
    LEASE = "it stops by itself when its lease ends"
    NONE = ""


def make_plan(live: LiveSite) -> Plan:
    """Return the plan.

    Raises ClusterError if this site has no usable data, or if `cluster site switch` can move the writes instead.
    """
    reports = read_reports(live)
    lines, old, own = evidence(reports), reports.pair.other(live.name), reports.latest(live.name)
    if is_open(reports, live.name) and not reports.takes_writes(old):
        return Plan("", f"keep {live.name} as the active site", lines, details={"reports": reports})
    if own is None:
        raise refused(f"{live.name} cannot take writes", f"{reports.outage}:", recovery(live, reports), lines)
    if not reports.has_data(live.name) and reports.record.active != live.name:
        what = f"{live.name} has never had a copy of the data"
        raise refused(what, "state of the nodes:", "restore a backup instead: cluster restore --help", lines)
    if reports.takes_writes(old) and reports.receiver(live.name):
        hint = f"move the writes without a loss: cluster site switch {live.name}"
        raise refused(f"{old} is working", f"it takes writes, and {live.name} follows it:", hint, lines)
    if reports.notes_at(live.nodes):
        hint = "finish it: cluster up"
        raise refused(f"the copy of the data to {live.name} is unfinished", "state of the nodes:", hint, lines)
    refuse_silent_members(reports, live.nodes)
    protection = protection_from(live, reports)
    details = {"reports": reports, "protection": protection}
    lines += (
        *(lost_files if reports.pair.is_share else loss)(live, reports),
        f"{old}: {protection.value or 'nothing keeps it from taking writes'}",
    )
    if reports.at(old) and not reports.latest(old):
        start = f"{mode_of(live).after_outage} {old}" if isinstance(live, Live) else "cluster up"
        lines += (f"nodes of {old} answer; to start it again without a loss: {start}",)
    return Plan("", f"let {live.name} take the writes", lines, stake(live.name, old, protection), details)


def protection_from(live: LiveSite, reports: Reports) -> Protection:
    """Return what will keep the other site from taking writes."""
    both, record = reports.pair, reports.record
    if all(node in reports.states for node in both.data_nodes if node not in live.nodes):
        return Protection.FENCE
    is_agreed = record.lease == lease_terms(both.settings.witness, both.settings.lease // SECOND)
    has_lease = is_agreed and not record.alone and both.settings.witness in reports.records
    return (
        Protection.LEASE if has_lease and len(reports.at(live.name)) >= majority(live.nodes) else Protection.NONE
    )


def loss(live: LiveSite, reports: Reports) -> tuple[str, ...]:
    """Return lines about what this site has received, and what it probably lacks."""
    states, old = reports.at(live.name), reports.pair.other(live.name)
    received = [state.receiver.received for state in states if state.receiver]
    position = positions.joined([*(state.position for state in states), *received])
    lines = [f"{live.name} has received everything up to {position or 'the beginning'}"]
    delay = reports.delay(live.name)
    silence = min((state.silence for state in states if state.silence is not None), default=None)
    if delay is None or silence is None:
        return (*lines, f"missing: unknown, because {old} has not reported to it since its services started")
    known, estimate = (
        count(reports.backlog(live.name) or 0, "transaction"),
        short_duration(max(1.0, delay - silence)),
    )
    lines.append(f"the last contact with {old} was {short_duration(silence)} ago; {live.name} was {known} behind")
    return (*lines, f"missing: about {estimate} of writes before that contact, and all writes after it")


def lost_files(live: LiveSite, reports: Reports) -> tuple[str, ...]:
    """Return lines about what this site of a share lacks."""
    old, delay = reports.pair.other(live.name), reports.delay(live.name)
    if delay is None:
        return (f"missing: everything that {old} has written since {live.name} last took writes",)
    return (
        f"missing: the changes at {old} since the last complete copy, which began {short_duration(delay)} ago",
    )


def stake(new: str, old: str, protection: Protection) -> str:
    """Return the warning that the operator must confirm."""
    text = f"writes that only {old} has will be missing from {new}"
    if protection is Protection.NONE:
        text += f". If {old} is still running or comes back, both sites may take writes: switch it off first"
    return text


def carry_out(live: LiveSite, plan: Plan) -> None:
    """Take the writes unless this site has them already, and run the hook."""
    if protection := plan.details.get("protection"):
        take_writes(live, plan.details["reports"], protection)
        old = pair(live).other(live.name)
        live.tell("", f"when {old} is back: cluster site rejoin {old}")
    run_hook(live)


def take_writes(live: LiveSite, reports: Reports, protection: Protection) -> None:
    """Stop the other site as far as possible, apply what has arrived, and take the writes."""
    record = record_for_move(reports, live.name)
    record = replace(record, alone=record.alone or protection is Protection.NONE)
    stored = send_record(live, record, reports.records)
    reports = wait_for_other_site(live, reports, protection, record, stored)
    if not has_moved(reports, live.name):
        take_over(live, reports, record)
    wait_until_open(live, reports, APPLY_SECONDS)


def wait_for_other_site(
    live: LiveSite, reports: Reports, protection: Protection, record: Record, stored: set[str]
) -> Reports:
    """Wait until the other site takes no writes. Raises ClusterError if the promised protection does not hold."""
    both, old = reports.pair, reports.pair.other(live.name)
    old_nodes = [node for node in both.data_nodes if node not in live.nodes]

    def is_fenced(now: Reports) -> bool:
        states = [now.states.get(node) for node in old_nodes]
        return all(state and state.term == record.term and not state.writable for state in states)

    if protection is Protection.FENCE:
        reports = wait_until(live, reports, is_fenced, FENCE_SECONDS, lambda _: f"making {old} read-only")
        if not is_fenced(reports):
            raise refused(f"{old} could not be made read-only", "state of the nodes:", AGAIN, evidence(reports))
    elif protection is Protection.LEASE:
        if both.settings.witness not in stored or len(stored.intersection(live.nodes)) < majority(live.nodes):
            raise refused(f"the lease of {old} could not be ended", "too few nodes stored the new record", AGAIN)
        seconds = both.settings.lease / SECOND + MARGIN_SECONDS
        live.tell("", f"waiting {short_duration(seconds)} until the lease of {old} has ended")
        reports = wait_until(live, reports, lambda now: has_moved(now, live.name), seconds, lambda _: "waiting")
    return reports


def take_over(live: LiveSite, reports: Reports, record: Record) -> None:
    """Tell the nodes of this site to take writes without waiting for the other site's last transactions."""
    own = [node for node in live.nodes if node in reports.records]
    live.on_all(own, lambda node: step(live, node, "confirm", pair(live).first, str(record.term), seconds=15))
    if not send_record(live, record.next_step(alone=True), reports.records):
        raise refused(f"{live.name} could not take the writes", "no node stored the new record", AGAIN)
