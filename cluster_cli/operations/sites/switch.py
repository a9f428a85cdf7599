"""Move the writes of a database or a share to its other site, without losing any."""

from cluster_cli.base.counts import count
from cluster_cli.base.durations import short_duration
from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.site_reports import Reports
from cluster_cli.databases.fence_file import is_fenced
from cluster_cli.databases.live import Live, LiveShare
from cluster_cli.databases.plan import Plan, refused
from cluster_cli.operations.sites.hook import run_hook
from cluster_cli.operations.sites.nodes import (
    LiveSite,
    evidence,
    is_open,
    read_reports,
    record_for_move,
    recovery,
    refuse_silent_members,
    send_record,
    wait_until,
)
from cluster_cli.operations.sites.shares import freshly_copied

NEAR_SECONDS = 2.5  # a site counts as caught up if it has no backlog and lags by at most this many seconds
RESUME_SECONDS = 20.0  # for example after a backup, or after the loss of the receiving node
CATCH_UP_SECONDS = 30.0
MOVE_SECONDS = 20.0  # clients wait for at most this long before the writes return to the previous site
MOVE_PAUSE = 1.0  # between queries while clients wait; the nodes need their processors to finish the move
OPEN_SECONDS = 60.0


def make_plan(live: LiveSite) -> Plan:
    """Return the plan. Raises ClusterError if a site is down, or if this site does not follow the other."""
    reports = read_reports(live)
    lines, record, old = evidence(reports), reports.record, reports.pair.other(live.name)
    if is_open(reports, live.name):
        return Plan("", f"keep {live.name} as the active site", lines, details={"reports": reports})
    if record.active == live.name and not record.moving:
        why = f"it is the active site already, but {reports.problem(live.name) or 'it is still starting'}:"
        raise refused(f"{live.name} takes no writes", why, "see: cluster status", lines)
    if reports.latest(live.name) is None:
        raise refused(f"{live.name} cannot take writes", f"{reports.outage}:", recovery(live, reports), lines)
    if reports.latest(old) is None:
        hint = f"see: cluster status; if {old} is lost: cluster site promote {live.name}"
        raise refused("a switch needs both sites", f"{old} cannot hand over its last writes:", hint, lines)
    if not record.moving and not is_following(live, reports):
        why = f"{reports.problem(live.name) or 'replication has not started'}:"
        raise refused(f"{live.name} does not follow {old}", why, f"cluster site rejoin {live.name}", lines)
    refuse_silent_members(reports, reports.pair.data_nodes)
    if isinstance(live, Live):
        refuse_fences(live, Live(old, live.workspace.topology.databases[old], live.workspace))
    elif not record.moving:
        lines += (last_copy(reports, live.name),)
    return Plan("", f"move the writes from {old} to {live.name}", lines, details={"reports": reports})


def is_following(live: LiveSite, reports: Reports) -> bool:
    """Return whether this site follows the other one. If replication can resume by itself, wait for that."""

    def is_decided(now: Reports) -> bool:
        return now.receiver(live.name) is not None or now.needs_copy(live.name)

    if not is_decided(reports):
        reports = wait_until(live, reports, is_decided, RESUME_SECONDS, lambda _: "waiting for replication")
    return reports.receiver(live.name) is not None


def refuse_fences(*sites: Live) -> None:
    """Raise ClusterError if one of these sites of a database is fenced."""
    for site in filter(is_fenced, sites):
        raise refused(
            f"{site.name} is fenced", "a switch would allow writes again", f"cluster db unfence {site.name}"
        )


def last_copy(reports: Reports, site: str) -> str:
    """Return a line about the pause that a switch of a share causes. Raises ClusterError without a first copy."""
    if reports.delay(site) is None:
        hint = f"wait for it: cluster site rejoin {site}"
        raise refused(
            f"{site} has no complete copy of the files yet", "state of the nodes:", hint, evidence(reports)
        )
    return f"writes pause during a final copy; the previous copy took {short_duration(reports.copy_seconds(site))}"


def carry_out(live: LiveSite, plan: Plan) -> None:
    """Stop the writes, and wait until this site has taken over. If it cannot, reopen the other site for writes."""
    reports: Reports = plan.details["reports"]
    if reports.record.active != live.name:
        if not reports.record.moving:
            reports = freshly_copied(live, reports) if isinstance(live, LiveShare) else caught_up(live, reports)
        begin_move(live, reports)
    name, seconds = live.name, MOVE_SECONDS + 3 * reports.copy_seconds(live.name)
    reports = wait_until(
        live, reports, lambda now: has_moved(now, name), seconds, lambda now: missing(now, name), MOVE_PAUSE
    )
    if not has_moved(reports, name):
        raise return_writes(live, reports)
    wait_until_open(live, reports, OPEN_SECONDS)
    run_hook(live)


def begin_move(live: LiveSite, reports: Reports) -> None:
    """Give the record of the move to one node. Its service tells the others sooner than this command could."""
    record = record_for_move(reports, live.name)
    first = [state.node for state in reports.at(live.name)][:1]
    if not send_record(live, record, first):
        send_record(live, record, reports.records)


def has_moved(reports: Reports, site: str) -> bool:
    """Return whether a site has all writes of the other one, and is the active one."""
    return reports.record.active == site and not reports.record.moving


def missing(reports: Reports, site: str) -> str:
    """Return a text about what a site has yet to apply."""
    if reports.pair.is_share:
        return "the last changes to copy"
    return f"{count(reports.backlog(site) or 0, 'transaction')} to apply"


def caught_up(live: LiveSite, reports: Reports) -> Reports:
    """Wait until this site has caught up. The other site still takes writes meanwhile, so clients do not wait."""

    def is_near(now: Reports) -> bool:
        delays = (state.delay for state in now.at(live.name) if state.backlog == 0)
        return any(delay is not None and delay <= NEAR_SECONDS for delay in delays)

    reports = wait_until(live, reports, is_near, CATCH_UP_SECONDS, lambda now: missing(now, live.name))
    if not is_near(reports):
        why = f"after {CATCH_UP_SECONDS:g} s it still has {missing(reports, live.name)}; nothing was changed"
        raise refused(f"{live.name} is behind", why, "wait until there are fewer writes; see: cluster status")
    return reports


def return_writes(live: LiveSite, reports: Reports) -> ClusterError:
    """Move the writes back to the other site, and return the error for the failed switch."""
    old, why = reports.pair.other(live.name), reports.problem(live.name) or f"it has {missing(reports, live.name)}"
    send_record(live, record_for_move(reports, old), reports.records)
    reports = wait_until(
        live, reports, lambda now: is_open(now, old), MOVE_SECONDS, lambda _: f"returning to {old}"
    )
    if is_open(reports, old):
        return refused(f"the switch failed, and {old} takes the writes again", why, "see: cluster status")
    hint = f"choose the site with the latest data: cluster site promote {old} --dry-run"
    return refused("the switch failed, and no site takes writes", f"{why}:", hint, evidence(reports))


def wait_until_open(live: LiveSite, reports: Reports, seconds: float) -> Reports:
    """Wait until the active site takes writes. Raises ClusterError if that takes longer than `seconds`."""
    reports = wait_until(live, reports, lambda now: is_open(now, live.name), seconds, lambda _: "opening")
    if not is_open(reports, live.name):
        why = f"{reports.problem(live.name) or 'it is still applying what it has received'}:"
        what = f"{live.name} is the active site, but takes no writes yet"
        raise refused(what, why, "see: cluster status", evidence(reports))
    live.tell("", f"{live.name} takes the writes")
    return reports
