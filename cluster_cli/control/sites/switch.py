"""Make the passive site of a database or a share the active site, without losing any data.

In this module, "this site" is `live`, the site that takes over the writes. "The other site" hands them over. A
site "follows" another site if it replicates from that site.
"""

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.site_reports import Reports
from cluster_cli.control.plan import Plan, refusal_error
from cluster_cli.control.sites.hook import run_hook
from cluster_cli.control.sites.nodes import (
    accepts_writes,
    describe_nodes,
    read_reports,
    record_for_move,
    refuse_unresponsive_members,
    send_record,
    wait_until,
)
from cluster_cli.control.sites.site import LiveSite

RESUME_SECONDS = 20.0  # time for replication to resume, for example after a backup or a node failure
# Clients wait during the move. If the move takes longer than this, the previous site becomes active again.
MOVE_SECONDS = 20.0
MOVE_POLL_SECONDS = 1.0  # polling during the move is slow on purpose, to leave the nodes' CPUs free
WRITABLE_SECONDS = 60.0


def make_plan(live: LiveSite) -> Plan:
    """Return the plan. Raises ClusterError if a site is down, or if this site does not follow the other."""
    reports = read_reports(live)
    lines, record, old_site = describe_nodes(reports), reports.record, reports.pair.other(live.name)
    if accepts_writes(reports, live.name):
        return Plan("", f"keep {live.name} as the active site", lines, details={"reports": reports})
    if record.active == live.name and not record.moving:
        reason = f"it is already the active site, but {reports.problem(live.name) or 'it is still starting'}:"
        raise refusal_error(f"{live.name} does not accept writes", reason, "see: cluster status", lines)
    if reports.latest_member(live.name) is None:
        raise refusal_error(
            f"{live.name} cannot accept writes", f"{reports.outage_message}:", live.recovery_hint(reports), lines
        )
    if reports.latest_member(old_site) is None:
        hint = f"see: cluster status; if {old_site} is lost: cluster site promote {live.name}"
        raise refusal_error(
            "a switch needs both sites", f"{old_site} cannot hand over its last writes:", hint, lines
        )
    if not record.moving and not is_following(live, reports):
        reason = f"{reports.problem(live.name) or 'replication has not started'}:"
        raise refusal_error(
            f"{live.name} does not follow {old_site}", reason, f"cluster site rejoin {live.name}", lines
        )
    refuse_unresponsive_members(reports, reports.pair.data_nodes)
    lines += live.check_switch(reports)
    return Plan("", f"move the writes from {old_site} to {live.name}", lines, details={"reports": reports})


def is_following(live: LiveSite, reports: Reports) -> bool:
    """Return whether this site follows the other site. If replication can resume by itself, wait for it first."""

    def is_decided(current: Reports) -> bool:
        return current.receiver(live.name) is not None or current.needs_copy(live.name)

    if not is_decided(reports):
        reports = wait_until(live, reports, is_decided, RESUME_SECONDS, lambda _: "waiting for replication")
    return reports.receiver(live.name) is not None


def carry_out(live: LiveSite, plan: Plan) -> None:
    """Stop the writes, and wait until this site has taken over. If that fails, move the writes back."""
    reports: Reports = plan.details["reports"]
    if reports.record.active != live.name:
        if not reports.record.moving:
            reports = live.catch_up(reports)
        begin_move(live, reports)
    name, seconds = live.name, MOVE_SECONDS + 3 * reports.copy_seconds(live.name)
    reports = wait_until(
        live,
        reports,
        lambda current: has_moved(current, name),
        seconds,
        live.describe_backlog,
        MOVE_POLL_SECONDS,
    )
    if not has_moved(reports, name):
        raise roll_back_switch(live, reports)
    wait_until_writable(live, reports, WRITABLE_SECONDS)
    run_hook(live)


def begin_move(live: LiveSite, reports: Reports) -> None:
    """Start the move by sending one node a record that names the new active site.

    That node forwards the record to the other nodes faster than this command could send it to them. The record is
    sent to all nodes only if the first node fails to store it.
    """
    record = record_for_move(reports, live.name)
    first_node = [state.node for state in reports.states_at(live.name)][:1]
    if not send_record(live, record, first_node):
        send_record(live, record, reports.records)


def has_moved(reports: Reports, site: str) -> bool:
    """Return whether a site has received all of the other site's writes and has become the active site."""
    return reports.record.active == site and not reports.record.moving


def roll_back_switch(live: LiveSite, reports: Reports) -> ClusterError:
    """Move the writes back to the other site, and return the error for the failed switch."""
    old_site, reason = (
        reports.pair.other(live.name),
        reports.problem(live.name) or f"it has {live.describe_backlog(reports)}",
    )
    send_record(live, record_for_move(reports, old_site), reports.records)
    reports = wait_until(
        live,
        reports,
        lambda current: accepts_writes(current, old_site),
        MOVE_SECONDS,
        lambda _: f"returning to {old_site}",
    )
    if accepts_writes(reports, old_site):
        return refusal_error(
            f"the switch failed, and {old_site} accepts writes again", reason, "see: cluster status"
        )
    hint = f"choose the site with the latest data: cluster site promote {old_site} --dry-run"
    return refusal_error(
        "the switch failed, and neither site accepts writes", f"{reason}:", hint, describe_nodes(reports)
    )


def wait_until_writable(live: LiveSite, reports: Reports, seconds: float) -> Reports:
    """Wait until the active site accepts writes. Raises ClusterError if that takes longer than `seconds`."""
    reports = wait_until(
        live, reports, lambda current: accepts_writes(current, live.name), seconds, lambda _: "enabling writes"
    )
    if not accepts_writes(reports, live.name):
        reason = f"{reports.problem(live.name) or 'it is still applying what it has received'}:"
        message = f"{live.name} is the active site, but does not accept writes yet"
        raise refusal_error(message, reason, "see: cluster status", describe_nodes(reports))
    live.report("", f"{live.name} accepts writes")
    return reports
