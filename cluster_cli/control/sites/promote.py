"""Make a site the active site, even if the other site is lost and cannot hand over.

In this module, "this site" is `live`, the site that becomes active. "The other site" is the previously active one.
A "lease" is a site's permission to accept writes. The lease expires unless it is renewed.
"""

from dataclasses import replace
from enum import Enum

from cluster_cli.base.durations import short_duration
from cluster_cli.contract.members import majority
from cluster_cli.contract.site_reports import Reports
from cluster_cli.control.plan import Plan, refusal_error
from cluster_cli.control.sites.hook import run_hook
from cluster_cli.control.sites.nodes import (
    RETRY_HINT,
    accepts_writes,
    describe_nodes,
    read_reports,
    record_for_move,
    refuse_unresponsive_members,
    run_step,
    send_record,
    site_pair,
    wait_until,
)
from cluster_cli.control.sites.site import LiveSite
from cluster_cli.control.sites.switch import has_moved, wait_until_writable
from cluster_cli.topology.fields import SECOND
from cluster_node.sites.record import Record, lease_terms

MARGIN_SECONDS = 3  # time for a node to notice that its lease has expired, and to stop the writes in progress
FENCE_SECONDS = 30.0
APPLY_SECONDS = 3600.0  # long, because a site first applies all changes that it has received


class Protection(Enum):
    """What prevents the other site from accepting writes."""

    FENCE = "all its nodes answer, and will be made read-only"
    LEASE = "it will stop accepting writes when its lease expires"
    NONE = ""


def make_plan(live: LiveSite) -> Plan:
    """Return the plan.

    Raises ClusterError if this site has no usable data, or if `cluster site switch` can move the writes instead.
    """
    reports = read_reports(live)
    lines, old_site, site_state = (
        describe_nodes(reports),
        reports.pair.other(live.name),
        reports.latest_member(live.name),
    )
    if accepts_writes(reports, live.name) and not reports.accepts_writes(old_site):
        return Plan("", f"keep {live.name} as the active site", lines, details={"reports": reports})
    if site_state is None:
        raise refusal_error(
            f"{live.name} cannot accept writes", f"{reports.outage_message}:", live.recovery_hint(reports), lines
        )
    if not reports.has_data(live.name) and reports.record.active != live.name:
        message = f"{live.name} has never had a copy of the data"
        raise refusal_error(
            message, "state of the nodes:", "restore a backup instead: cluster restore --help", lines
        )
    if reports.accepts_writes(old_site) and reports.receiver(live.name):
        hint = f"to move the writes without losing data, run: cluster site switch {live.name}"
        raise refusal_error(
            f"{old_site} is healthy", f"it accepts writes, and {live.name} follows it:", hint, lines
        )
    if reports.copy_notes(live.nodes):
        hint = "finish the copy: cluster up"
        raise refusal_error(
            f"the copy of the data to {live.name} is unfinished", "state of the nodes:", hint, lines
        )
    refuse_unresponsive_members(reports, live.nodes)
    protection = choose_protection(live, reports)
    details = {"reports": reports, "protection": protection}
    lines += (
        *live.describe_loss(reports),
        f"{old_site}: {protection.value or 'nothing prevents it from accepting writes'}",
    )
    if reports.states_at(old_site) and not reports.latest_member(old_site):
        start_command = live.start_command(old_site)
        lines += (
            f"nodes of {old_site} still answer; to restart that site without losing data, run: {start_command}",
        )
    return Plan(
        "", f"make {live.name} the active site", lines, data_loss_warning(live.name, old_site, protection), details
    )


def choose_protection(live: LiveSite, reports: Reports) -> Protection:
    """Return what will prevent the other site from accepting writes."""
    sites, record = reports.pair, reports.record
    if all(node in reports.states for node in sites.data_nodes if node not in live.nodes):
        return Protection.FENCE
    lease_matches = record.lease == lease_terms(sites.settings.witness, sites.settings.lease // SECOND)
    has_lease = lease_matches and not record.alone and sites.settings.witness in reports.records
    return (
        Protection.LEASE
        if has_lease and len(reports.states_at(live.name)) >= majority(live.nodes)
        else Protection.NONE
    )


def data_loss_warning(new_site: str, old_site: str, protection: Protection) -> str:
    """Return the warning that the operator must confirm."""
    text = f"writes that only {old_site} has will be missing from {new_site}"
    if protection is Protection.NONE:
        text += (
            f". If {old_site} is still running or comes back, both sites may accept writes. Switch it off first"
        )
    return text


def carry_out(live: LiveSite, plan: Plan) -> None:
    """Make this site the active site, unless it already is. Then run the operator's hook program."""
    if protection := plan.details.get("protection"):
        activate_site(live, plan.details["reports"], protection)
        old_site = site_pair(live).other(live.name)
        live.report("", f"when {old_site} is back, run: cluster site rejoin {old_site}")
    run_hook(live)


def activate_site(live: LiveSite, reports: Reports, protection: Protection) -> None:
    """Stop the other site's writes if possible, apply the received changes, and start to accept writes."""
    record = record_for_move(reports, live.name)
    record = replace(record, alone=record.alone or protection is Protection.NONE)
    stored_on = send_record(live, record, reports.records)
    reports = wait_for_other_site(live, reports, protection, record, stored_on)
    if not has_moved(reports, live.name):
        take_over(live, reports, record)
    wait_until_writable(live, reports, APPLY_SECONDS)


def wait_for_other_site(
    live: LiveSite, reports: Reports, protection: Protection, record: Record, stored_on: set[str]
) -> Reports:
    """Wait until the other site stops accepting writes. Raises ClusterError if the planned protection fails."""
    sites, old_site = reports.pair, reports.pair.other(live.name)
    old_nodes = [node for node in sites.data_nodes if node not in live.nodes]

    def is_fenced(current: Reports) -> bool:
        states = [current.states.get(node) for node in old_nodes]
        return all(state and state.term == record.term and not state.writable for state in states)

    if protection is Protection.FENCE:
        reports = wait_until(live, reports, is_fenced, FENCE_SECONDS, lambda _: f"making {old_site} read-only")
        if not is_fenced(reports):
            raise refusal_error(
                f"{old_site} could not be made read-only",
                "state of the nodes:",
                RETRY_HINT,
                describe_nodes(reports),
            )
    elif protection is Protection.LEASE:
        if sites.settings.witness not in stored_on or len(stored_on.intersection(live.nodes)) < majority(
            live.nodes
        ):
            raise refusal_error(
                f"the lease of {old_site} could not be ended", "too few nodes stored the new record", RETRY_HINT
            )
        seconds = sites.settings.lease / SECOND + MARGIN_SECONDS
        live.report("", f"waiting {short_duration(seconds)} for the lease of {old_site} to expire")
        reports = wait_until(
            live, reports, lambda current: has_moved(current, live.name), seconds, lambda _: "waiting"
        )
    return reports


def take_over(live: LiveSite, reports: Reports, record: Record) -> None:
    """Tell the nodes of this site to accept writes without waiting for the other site's last transactions."""
    site_nodes = [node for node in live.nodes if node in reports.records]
    live.on_all(
        site_nodes,
        lambda node: run_step(live, node, "confirm", site_pair(live).first, str(record.term), seconds=15),
    )
    if not send_record(live, record.next_step(alone=True), reports.records):
        raise refusal_error(
            f"{live.name} could not become the active site", "no node stored the new record", RETRY_HINT
        )
