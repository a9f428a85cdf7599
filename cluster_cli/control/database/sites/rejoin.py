"""Make a database's passive site replicate from the active site again.

If the passive site has writes that the active site lacks, these writes are first saved to a file. In this module,
"this site" is `live`, the passive site.
"""

from cluster_cli.base.counts import count
from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.site_reports import Reports
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.sites import copy
from cluster_cli.control.database.sites.extra_writes import summary_lines
from cluster_cli.control.database.sites.space import check_space
from cluster_cli.control.plan import Plan, Preparation, refusal_error
from cluster_cli.control.sites.nodes import describe_nodes, read_reports, run_step, wait_until
from cluster_node.mysql import positions
from cluster_node.sites.state import last_common_position, shares_history

START_SECONDS = 15.0


def make_plan(live: LiveDatabase, clone: bool) -> Plan:
    """Return the plan of `cluster site rejoin`.

    Raises ClusterError if the other site is not active and healthy, or if a node of this site does not respond,
    or has no room for a copy.
    """
    reports = read_reports(live)
    lines, active = describe_nodes(reports), reports.pair.other(live.name)
    source, site_state = reports.latest_member(active), reports.latest_member(live.name)
    if reports.record.active != active:
        hint = f"to let the other site follow it: cluster site rejoin {active}"
        raise refusal_error(f"{live.name} is the active site", "state of the nodes:", hint, lines)
    if source is None or reports.record.moving or not source.owns_history:
        raise refusal_error(
            f"the active site {active} is not healthy", "state of the nodes:", "see: cluster status", lines
        )
    if unresponsive := [node for node in live.nodes if node not in reports.states]:
        raise refusal_error(
            f"{', '.join(unresponsive)} sent no status report",
            "state of the nodes:",
            "start the nodes and their services: cluster up",
            lines,
        )
    details = {"reports": reports, "clone": clone}
    if reports.copy_notes(live.nodes):
        return Plan("", f"finish copying {active} to {live.name}", lines, details=details | {"copy": True})
    if site_state is None and clone:
        lines += (check_space(live, source.node, live.nodes),)
        warning = f"the data of {live.name} will be moved aside; writes that {active} lacks will not be listed"
        return Plan("", f"copy all data of {active} to {live.name}", lines, warning, details | {"copy": True})
    if site_state is None:
        return Plan("", "", lines, preparation=Preparation(f"start the group of {live.name}", start_group))
    if not clone and shares_history(site_state, source) and not reports.needs_copy(live.name):
        return Plan("", f"let {live.name} follow {active}", lines, details=details)
    fork = last_common_position(site_state, source)
    if extra_count := positions.distance(site_state.position, fork) if fork else 0:
        lines += (f"{live.name} has {count(extra_count, 'transaction')} after {fork} that {active} lacks",)
        details |= {"fork": fork}
    elif reason := reports.problem(live.name):
        lines += (f"{live.name} cannot follow {active}: {reason}",)
    lines += (check_space(live, source.node, live.nodes),)
    description = (
        "save those transactions, then " if extra_count else ""
    ) + f"copy all data of {active} to {live.name}"
    warning = f"the servers of {live.name} will be stopped, and their data will be moved aside"
    return Plan("", description, lines, warning, details | {"copy": True})


def start_group(live: LiveDatabase) -> None:
    """Start the site's database servers. They stay read-only."""
    live.apply(live.database.voters, {})
    wait_until(
        live,
        read_reports(live),
        lambda current: current.latest_member(live.name),
        START_SECONDS,
        lambda _: "starting",
    )


def carry_out(live: LiveDatabase, plan: Plan) -> None:
    """Make this site replicate from the active site, and wait until replication works.

    Two steps come first if they are necessary. Writes that exist only at this site are saved to a file. Then all
    data is copied from the active site.
    """
    if plan.preparation:
        hint = f"run `cluster up`, or replace the site's data: cluster site rejoin {live.name} --clone"
        raise refusal_error(f"the group of {live.name} does not start", "state of the nodes:", hint, plan.evidence)
    reports: Reports = plan.details["reports"]
    if fork := plan.details.get("fork"):
        save_extra_writes(live, reports, fork, required=not plan.details["clone"])
    if plan.details.get("copy"):
        copy.copy_site(live, reports, start_over=plan.details["clone"])
    elif not all(state.member for state in reports.states_at(live.name)):
        start_group(live)
    copy.wait_until_following(live, reports)


def save_extra_writes(live: LiveDatabase, reports: Reports, fork: str, *, required: bool) -> None:
    """Save the transactions after the position `fork` to a file, on a node that has these transactions.

    `fork` is the last position that both sites have in common. If no node can save the transactions, the failure
    is raised as ClusterError when `required` is true, and is only reported when `required` is false.
    """
    latest, failures = reports.latest_member(live.name), []
    assert latest
    assert latest.history
    for state in reports.states_at(live.name):
        if state.member and positions.reaches(state.position, latest.position):
            try:
                saved = run_step(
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
            for line in summary_lines(state.node, saved):
                live.report("", line)
            live.report("", f"to read them: cluster site writes {live.name}")
            return
    if required:
        hint = f"to continue without saving them (the old data is kept): cluster site rejoin {live.name} --clone"
        raise refusal_error(f"the extra writes of {live.name} could not be saved", "; ".join(failures), hint)
    live.report("", f"the extra writes were not saved, and remain only in the old data: {'; '.join(failures)}")
