"""Carry out the site operations that are specific to shares.

The operations wait until the files have been copied from the active site to the passive site. They also list the
"saved files": when the copy replaces a file at the passive site, the old version is moved aside and kept.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence

from cluster_cli.base.counts import count
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.site_reports import Reports
from cluster_cli.control.live import collect_outcomes
from cluster_cli.control.plan import Plan, refusal_error
from cluster_cli.control.shares.live import LiveShare
from cluster_cli.control.sites.nodes import accepts_writes, describe_nodes, read_reports, run_step, wait_until
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.shares import BRICKS_DIRECTORY
from cluster_cli.topology.site_pairs import share_pairs
from cluster_node.glusterfs.marks import Mark
from cluster_node.sites.shares.decisions import is_written_by, site_mark
from cluster_node.sites.shares.folders import SAVED_FOLDER

START_SECONDS, COPY_SECONDS = 30.0, 86400.0
LIST_SECONDS = 120.0
# Before the active site is switched, the changed files are copied in rounds. This stops when a round takes at most
# QUICK_SECONDS, or after MAX_ROUNDS rounds.
MAX_ROUNDS, QUICK_SECONDS = 3, 3.0
MAX_FILES_SHOWN = 20  # files per directory; the JSON output lists all files
SavedFiles = Mapping[str, Sequence[str]]  # the saved files, by directory


def make_plan(live: LiveShare, clone: bool) -> Plan:  # noqa: ARG001 - a share always compares all files
    """Return the plan of `cluster site rejoin`. The nodes start copying by themselves, so the plan is to wait."""
    reports = read_reports(live)
    lines, active = describe_nodes(reports), reports.pair.other(live.name)
    if reports.record.active != active:
        hint = f"to let the other site follow it: cluster site rejoin {active}"
        raise refusal_error(f"{live.name} is the active site", "state of the nodes:", hint, lines)
    return Plan("", f"wait until {live.name} has the files of {active}", lines, details={"reports": reports})


def carry_out(live: LiveShare, plan: Plan) -> None:
    """Wait until all files have been copied. Then report how many replaced files the site has saved."""
    reports: Reports = plan.details["reports"]
    active = reports.record.active

    def has_copy(current: Reports) -> bool:
        return bool(current.receiver(live.name)) and is_written_by(
            site_mark(current.states, live.name), current.record
        )

    def is_finished(current: Reports) -> bool:
        return has_copy(current) or not current.receiver(live.name)

    while not has_copy(reports):
        reports = wait_until(
            live, reports, lambda current: current.receiver(live.name), START_SECONDS, lambda _: "starting"
        )
        if not reports.receiver(live.name):
            reason = f"{reports.problem(live.name) or 'copying has not started'}:"
            hint = "start stopped services with `cluster up`, or see: cluster logs -s cluster-sites"
            raise refusal_error(f"{live.name} does not follow {active}", reason, hint, describe_nodes(reports))
        reports = wait_until(live, reports, is_finished, COPY_SECONDS, lambda _: "copying the files")
    live.report("", f"{live.name} follows {active}")
    if saved := saved_files(live):
        file_count = count(sum(map(len, saved.values())), "file")
        live.report(
            "", f"{live.name} saved {file_count} that the copy replaced; see: cluster site writes {live.name}"
        )


def copy_latest_changes(live: LiveShare, reports: Reports) -> Reports:
    """Prepare a site switch: copy the latest changes repeatedly until a round is quick. Return the newest reports.

    The switch ends with a final copy, during which writes pause. These earlier rounds keep that pause short,
    because they leave little to transfer.
    """
    for _ in range(MAX_ROUNDS):
        receiver, previous_mark = reports.receiver(live.name), site_mark(reports.states, live.name)
        if receiver is None:
            break
        run_step(live, receiver.node, "hurry", reports.pair.first, seconds=15)

        def is_finished(current: Reports, previous_mark: Mark | None = previous_mark) -> bool:
            return site_mark(current.states, live.name) != previous_mark or not current.receiver(live.name)

        reports = wait_until(live, reports, is_finished, COPY_SECONDS, lambda _: "copying the latest changes")
        if reports.copy_seconds(live.name) <= QUICK_SECONDS:
            break
    if not reports.receiver(live.name):
        reason = f"{reports.problem(live.name) or 'copying has stopped'}; nothing was changed"
        raise refusal_error(f"{live.name} does not follow {reports.record.active}", reason, "see: cluster status")
    return reports


def saved_folder(live: LiveShare) -> str:
    """Return the directory that holds the saved files, on each node that stores the share."""
    return f"{BRICKS_DIRECTORY}/{live.name}/brick/{SAVED_FOLDER}"


def saved_files(live: LiveShare) -> SavedFiles:
    """Return the saved files by directory, the newest first. Raises ClusterError if no node responds."""
    folder = saved_folder(live)
    command = f"test ! -d {folder} || find {folder} -mindepth 2 ! -type d -printf '%P\\0'"
    results = [
        outcome
        for outcome in collect_outcomes(live, live.share.nodes, command, LIST_SECONDS).values()
        if outcome.rc == 0
    ]
    if not results:
        raise ClusterError(f"no node of {live.name} answers", hint="see: cluster status", code=Exit.UNREACHABLE)
    files_by_folder: dict[str, list[str]] = {}
    for path in sorted({path for result in results for path in result.stdout.split("\0")[:-1]}):
        name, _, file = path.partition("/")
        files_by_folder.setdefault(f"{folder}/{name}", []).append(file)
    return dict(reversed(files_by_folder.items()))


def summary_lines(live: LiveShare, saved: SavedFiles) -> Iterator[str]:
    """Yield a heading for each directory with saved files, followed by the first file names."""
    for folder, files in saved.items():
        yield f"{count(len(files), 'file')} in {folder} on {', '.join(live.share.nodes)}"
        yield from (f"  {file if file.isprintable() else ascii(file)}" for file in files[:MAX_FILES_SHOWN])
        if len(files) > MAX_FILES_SHOWN:
            yield f"  and {len(files) - MAX_FILES_SHOWN} more; `-o json` lists all"


def wait_for_shares(workspace: Workspace, reachable: Collection[str], _report: object) -> None:
    """Wait briefly until each two-site share accepts writes and is being copied to its passive site.

    A share needs a moment after its setup before it accepts writes, because its GlusterFS bricks start read-only.
    """
    for pair in share_pairs(workspace.topology).values():
        live = LiveShare(pair.first, workspace.topology.shares[pair.first], workspace)
        if not is_settled(reports := read_reports(live, reachable)):
            wait_until(live, reports, is_settled, START_SECONDS, lambda _: "")


def is_settled(reports: Reports) -> bool:
    """Return whether the nodes have completed the steps that they carry out automatically after starting."""
    active = reports.record.active
    is_followed = reports.receiver(reports.pair.other(active)) and not reports.record.alone
    return (
        not reports.records or reports.needs_copy(active) or bool(accepts_writes(reports, active) and is_followed)
    )
