"""Copy the data to a site that is still empty. `cluster up` runs this extra step for databases with two sites."""

from collections.abc import Collection, Iterator

from cluster_cli.contract.site_reports import Reports
from cluster_cli.control.database.backup_history import wait_for_full_backups
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.sites import copy
from cluster_cli.control.database.sites.site import DatabaseSite
from cluster_cli.control.progress import in_run
from cluster_cli.control.sites import promote
from cluster_cli.control.sites.nodes import accepts_writes, read_reports, wait_until
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import Run
from cluster_cli.topology.database_copies import backed_up_databases
from cluster_cli.topology.site_pairs import pairs
from cluster_node.sites.state import NodeState, shares_history

STAGE = "site-copy"
SETTLE_SECONDS = 20.0
# How long `cluster up` waits for a site's first backup to finish before it verifies the nodes. Without this wait,
# the verification could fail, because a Galera node serves no reads near the end of a backup.
BACKUP_SECONDS = 60
COUNT_TABLES_SQL = """SELECT COUNT(*) FROM information_schema.tables
    WHERE table_schema NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys')"""


def finish_copies(run: Run, reachable: Collection[str]) -> None:
    """Finish interrupted copies. The servers of a site cannot start while its copy is unfinished."""
    for live, reports in passive_sites(run, reachable):
        if reports.copy_notes(live.nodes) and reports.states_at(live.name):
            with run.stage(STAGE, f"Finish the copy of the data to {live.name}"):
                copy.replace_data(in_run(live, run, STAGE), reports)


def fill_empty_sites(run: Run, reachable: Collection[str]) -> None:
    """Copy the active site's data to each passive site that has no tables and cannot get them by replication.

    Each passive site first gets a short time in which replication can start by itself.
    """
    for live, initial_reports in passive_sites(run, reachable):
        reports = wait_until(live, initial_reports, is_settled, SETTLE_SECONDS, lambda _: "")
        site_state, source = reports.latest_member(live.name), reports.latest_member(reports.record.active)
        if (
            site_state
            and source
            and source.owns_history
            and not shares_history(site_state, source)
            and is_empty(live, site_state)
        ):
            with run.stage(STAGE, f"Copy the data to {live.name}"):
                copy.copy_site(in_run(live, run, STAGE), reports)
                copy.wait_until_following(in_run(live, run, STAGE), reports)
                if live.name in backed_up_databases(run.workspace.topology):
                    wait_for_full_backups(in_run(live, run, STAGE), BACKUP_SECONDS)


def is_empty(live: LiveDatabase, site_state: NodeState) -> bool:
    """Return whether a site has no tables."""
    return live.query(site_state.node, COUNT_TABLES_SQL) == [["0"]]


def activate_for_restore(workspace: Workspace, restorable: Collection[str]) -> None:
    """In a rebuilt cluster, make a database's second site active if only that site can be restored.

    `restorable` has the names of the sites that can be restored from the backups.
    """
    for pair in pairs(workspace.topology).values():
        if pair.second in restorable and pair.first not in restorable:
            live = DatabaseSite(pair.second, workspace.topology.databases[pair.second], workspace)
            reports = read_reports(live)
            if reports.record.active != live.name:
                promote.activate_site(live, reports, promote.Protection.FENCE)


def is_settled(reports: Reports) -> bool:
    """Return whether the nodes have finished the steps that they take by themselves after starting."""
    active = reports.record.active
    passive, source = reports.pair.other(active), reports.latest_member(active)
    if not accepts_writes(reports, active):
        return reports.needs_copy(active) or "fenced" in reports.problem(active)
    is_following = reports.receiver(passive) and reports.delay(passive) is not None
    return bool(source and source.owns_history and (is_following or reports.needs_copy(passive)))


def passive_sites(run: Run, reachable: Collection[str]) -> Iterator[tuple[LiveDatabase, Reports]]:
    """Yield the passive site of each pair with its reports, if all of the site's nodes are part of the run."""
    workspace = run.workspace
    databases = workspace.topology.databases
    for pair in pairs(workspace.topology).values():
        reports = read_reports(LiveDatabase(pair.first, databases[pair.first], workspace), reachable)
        name = pair.other(reports.record.active)
        if reports.records and set(databases[name].nodes) <= set(reachable):
            yield LiveDatabase(name, databases[name], workspace), reports
