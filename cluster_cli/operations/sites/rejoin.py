"""Make a site follow the active one again. If it has writes that the active site lacks, save them first."""

from cluster_cli.base.counts import count
from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.site_reports import Reports
from cluster_cli.databases.live import Live
from cluster_cli.databases.plan import Plan, Preparation, refused
from cluster_cli.operations.sites import copy
from cluster_cli.operations.sites.extra_writes import summary
from cluster_cli.operations.sites.nodes import evidence, read_reports, step, wait_until
from cluster_node.mysql import positions
from cluster_node.sites.state import last_common, shares_history

START_SECONDS = 15.0


def make_plan(live: Live, clone: bool) -> Plan:
    """Return the plan. Raises ClusterError if the other site is not active, or if a node here does not answer."""
    reports = read_reports(live)
    lines, active = evidence(reports), reports.pair.other(live.name)
    source, own = reports.latest(active), reports.latest(live.name)
    if reports.record.active != active:
        hint = f"to let the other site follow it: cluster site rejoin {active}"
        raise refused(f"{live.name} is the active site", "state of the nodes:", hint, lines)
    if source is None or reports.record.moving or not source.owns_history:
        raise refused(
            f"the active site {active} is not working", "state of the nodes:", "see: cluster status", lines
        )
    if silent := [node for node in live.nodes if node not in reports.states]:
        raise refused(
            f"{', '.join(silent)} did not report",
            "state of the nodes:",
            "start the nodes and their services: cluster up",
            lines,
        )
    details = {"reports": reports, "clone": clone}
    if reports.notes_at(live.nodes):
        return Plan("", f"finish the copy of {active} to {live.name}", lines, details=details | {"copy": True})
    if own is None and clone:
        stake = f"the data of {live.name} is moved aside, and writes that {active} lacks are not listed"
        return Plan("", f"copy all data of {active} to {live.name}", lines, stake, details | {"copy": True})
    if own is None:
        return Plan("", "", lines, first=Preparation(f"start the group of {live.name}", start_group))
    if not clone and shares_history(own, source) and not reports.needs_copy(live.name):
        return Plan("", f"let {live.name} follow {active}", lines, details=details)
    fork = last_common(own, source)
    if extra := positions.distance(own.position, fork) if fork else 0:
        lines += (f"{live.name} has {count(extra, 'transaction')} after {fork} that {active} lacks",)
        details |= {"fork": fork}
    elif why := reports.problem(live.name):
        lines += (f"{live.name} cannot follow: {why}",)
    will = ("save those transactions, then " if extra else "") + f"copy all data of {active} to {live.name}"
    stake = f"the servers of {live.name} are stopped, and their data is moved aside"
    return Plan("", will, lines, stake, details | {"copy": True})


def start_group(live: Live) -> None:
    """Start the servers of a site. They stay read-only."""
    live.apply(live.database.voters, {})
    wait_until(live, read_reports(live), lambda now: now.latest(live.name), START_SECONDS, lambda _: "starting")


def carry_out(live: Live, plan: Plan) -> None:
    """Save the extra writes and copy the data if that is needed. Then wait until the site follows."""
    if plan.first:
        hint = f"cluster up; or replace its data: cluster site rejoin {live.name} --clone"
        raise refused(f"the group of {live.name} does not start", "state of the nodes:", hint, plan.evidence)
    reports: Reports = plan.details["reports"]
    if fork := plan.details.get("fork"):
        save_extra_writes(live, reports, fork, required=not plan.details["clone"])
    if plan.details.get("copy"):
        copy.copy_site(live, reports, afresh=plan.details["clone"])
    elif not all(state.member for state in reports.at(live.name)):
        start_group(live)
    copy.wait_until_following(live, reports)


def save_extra_writes(live: Live, reports: Reports, fork: str, *, required: bool) -> None:
    """Save the transactions after `fork` on a node that has them. If `required`, a failure raises an error."""
    latest, failures = reports.latest(live.name), []
    assert latest
    assert latest.history
    for state in reports.at(live.name):
        if state.member and positions.reaches(state.position, latest.position):
            try:
                saved = step(
                    live,
                    state.node,
                    "save",
                    reports.pair.first,
                    fork,
                    latest.history.id,
                    seconds=copy.COPY_SECONDS,
                )
            except ClusterError as error:
                failures.append(f"{state.node}: {error.why}")
                continue
            for line in summary(state.node, saved):
                live.tell("", line)
            live.tell("", f"to read them: cluster site writes {live.name}")
            return
    if required:
        hint = f"to continue without the list (the old data is kept): cluster site rejoin {live.name} --clone"
        raise refused(f"the extra writes of {live.name} could not be saved", "; ".join(failures), hint)
    live.tell("", f"the extra writes are only in the old data: {'; '.join(failures)}")
