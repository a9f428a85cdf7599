"""The steps that only shares have: wait for a copy of the files, and list the files that a site has saved."""

from collections.abc import Collection, Iterator, Mapping, Sequence

from cluster_cli.base.counts import count
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.site_reports import Reports
from cluster_cli.databases.live import LiveShare
from cluster_cli.databases.plan import Plan, refused
from cluster_cli.databases.questions import outcomes
from cluster_cli.operations.sites.nodes import evidence, is_open, read_reports, step, wait_until
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.shares import FOLDER
from cluster_cli.topology.site_pairs import share_pairs
from cluster_node.glusterfs.marks import Mark
from cluster_node.sites.shares.decisions import is_written_by, mark_of
from cluster_node.sites.shares.folders import SAVED

START_SECONDS, COPY_SECONDS = 30.0, 86400.0
LIST_SECONDS = 120.0
ROUNDS, QUICK_SECONDS = 3, 3.0  # a switch makes at most this many copies first, and stops after a quick one
SHOWN = 20  # files per directory; JSON has all
Saved = Mapping[str, Sequence[str]]  # the files in each directory


def make_plan(live: LiveShare, clone: bool) -> Plan:  # noqa: ARG001 - every copy of a share compares all files
    """Return the plan of `cluster site rejoin`. The nodes need no command to follow, so it only waits for them."""
    reports = read_reports(live)
    lines, active = evidence(reports), reports.pair.other(live.name)
    if reports.record.active != active:
        hint = f"to let the other site follow it: cluster site rejoin {active}"
        raise refused(f"{live.name} is the active site", "state of the nodes:", hint, lines)
    return Plan("", f"wait until {live.name} has the files of {active}", lines, details={"reports": reports})


def carry_out(live: LiveShare, plan: Plan) -> None:
    """Wait for a complete copy, and name the files that it has replaced."""
    reports: Reports = plan.details["reports"]
    active = reports.record.active

    def has_copy(now: Reports) -> bool:
        return bool(now.receiver(live.name)) and is_written_by(mark_of(now.states, live.name), now.record)

    def has_ended(now: Reports) -> bool:
        return has_copy(now) or not now.receiver(live.name)

    while not has_copy(reports):
        reports = wait_until(
            live, reports, lambda now: now.receiver(live.name), START_SECONDS, lambda _: "starting"
        )
        if not reports.receiver(live.name):
            why = f"{reports.problem(live.name) or 'no copy begins'}:"
            hint = "start what is down: cluster up; or see: cluster logs -s cluster-sites"
            raise refused(f"{live.name} does not follow {active}", why, hint, evidence(reports))
        reports = wait_until(live, reports, has_ended, COPY_SECONDS, lambda _: "copying the files")
    live.tell("", f"{live.name} follows {active}")
    if saved := saved_files(live):
        number = count(sum(map(len, saved.values())), "file")
        live.tell("", f"{live.name} has saved {number} that copying replaced: cluster site writes {live.name}")


def freshly_copied(live: LiveShare, reports: Reports) -> Reports:
    """Repeat the copy until it takes little time. Writes pause during the final copy, so it must be short."""
    for _ in range(ROUNDS):
        receiver, before = reports.receiver(live.name), mark_of(reports.states, live.name)
        if receiver is None:
            break
        step(live, receiver.node, "hurry", reports.pair.first, seconds=15)

        def has_ended(now: Reports, before: Mark | None = before) -> bool:
            return mark_of(now.states, live.name) != before or not now.receiver(live.name)

        reports = wait_until(live, reports, has_ended, COPY_SECONDS, lambda _: "copying the latest changes")
        if reports.copy_seconds(live.name) <= QUICK_SECONDS:
            break
    if not reports.receiver(live.name):
        why = f"{reports.problem(live.name) or 'the copy has stopped'}; nothing was changed"
        raise refused(f"{live.name} does not follow {reports.record.active}", why, "see: cluster status")
    return reports


def saved_folder(live: LiveShare) -> str:
    """Return the directory with the saved files, on the nodes that keep a copy."""
    return f"{FOLDER}/{live.name}/brick/{SAVED}"


def saved_files(live: LiveShare) -> Saved:
    """Return the saved files by directory, the newest first. Raises ClusterError if no node answers."""
    folder = saved_folder(live)
    command = f"test ! -d {folder} || find {folder} -mindepth 2 ! -type d -printf '%P\\0'"
    answers = [each for each in outcomes(live, live.share.nodes, command, LIST_SECONDS).values() if each.rc == 0]
    if not answers:
        raise ClusterError(f"no node of {live.name} answers", hint="see: cluster status", code=Exit.UNREACHABLE)
    found: dict[str, list[str]] = {}
    for path in sorted({path for answer in answers for path in answer.stdout.split("\0")[:-1]}):
        name, _, file = path.partition("/")
        found.setdefault(f"{folder}/{name}", []).append(file)
    return dict(reversed(found.items()))


def summary(live: LiveShare, saved: Saved) -> Iterator[str]:
    """Yield lines that say where saved files are, and name the first ones."""
    for folder, files in saved.items():
        yield f"{count(len(files), 'file')} in {folder} on {', '.join(live.share.nodes)}"
        yield from (f"  {file if file.isprintable() else ascii(file)}" for file in files[:SHOWN])
        if len(files) > SHOWN:
            yield f"  and {len(files) - SHOWN} more; `-o json` lists all"


def wait_for_shares(workspace: Workspace, reachable: Collection[str]) -> None:
    """Wait briefly until each share with two sites takes writes, and is being copied. Bricks start read-only."""
    for pair in share_pairs(workspace.topology).values():
        live = LiveShare(pair.first, workspace.topology.shares[pair.first], workspace)
        if not is_settled(reports := read_reports(live, reachable)):
            wait_until(live, reports, is_settled, START_SECONDS, lambda _: "")


def is_settled(reports: Reports) -> bool:
    """Return whether the nodes have taken the steps that they take by themselves after starting."""
    active = reports.record.active
    is_followed = reports.receiver(reports.pair.other(active)) and not reports.record.alone
    return not reports.records or reports.needs_copy(active) or bool(is_open(reports, active) and is_followed)
