"""Delete the test rows of a database, and restore them from its backups, as `restore --before-query` does."""

import time
from datetime import UTC, datetime

from cluster_cli.base.counts import count
from cluster_cli.base.errors import ClusterError
from cluster_cli.base.events import Step
from cluster_cli.contract.drills import DrillTarget
from cluster_cli.contract.host import Host
from cluster_cli.databases.active_site import active_site
from cluster_cli.databases.live import CLIENTS, Live
from cluster_cli.databases.shell import writer
from cluster_cli.nodes import ssh
from cluster_cli.operations.backups.one_table import sql_client
from cluster_cli.operations.backups.restoring import RestoreRequest, node_request, restore_to_scratch
from cluster_cli.operations.backups.statement_search import statements
from cluster_cli.operations.drills.catalogue import Drill
from cluster_cli.operations.drills.database_clients import PREFIX
from cluster_cli.operations.drills.fault import ROWS_DELETED, Victim
from cluster_cli.operations.drills.guard import Guard
from cluster_cli.operations.drills.node_fault import FaultError, ImpossibleError
from cluster_cli.operations.drills.undo import SCHEMA
from cluster_cli.runs.run import Run
from cluster_cli.topology.site_pairs import first_site
from cluster_node.backup.restored_files import directory_of
from cluster_node.drill.rows import TABLE

SEARCH_SECONDS = 600  # the search begins this long before the statement, because clocks can differ


def database_of(target: DrillTarget) -> str:
    """Return the name of the database whose backups are the target."""
    return target.name.partition("/")[2]


def client_of(run: Run, drill: Drill) -> str:
    """Return the name of the test client whose rows a drill deletes, or "" if it deletes none."""
    deletes = drill.fault.name == ROWS_DELETED
    return PREFIX + first_site(run.workspace.topology, database_of(drill.target)) if deletes else ""


def mark(began: float) -> str:
    """Return the text that identifies the statement of a drill whose fault began at a Unix time."""
    return f"drill {began * 1000:.0f}"


def delete(victim: Victim) -> float:
    """Delete all test rows, and return the Unix time. Raises FaultError if that is not possible.

    The restore needs the separate instance on the backup node, so the drill refuses to replace an existing one.
    """
    name, workspace, what = database_of(victim.target), victim.workspace, "the fault could not be injected"
    answer = ssh.run(victim.host, f"test ! -e {directory_of(name)}")
    if not answer.reached:
        raise FaultError(what, where=victim.host.name, why=answer.err.strip(), hint="see: cluster status")
    if answer.rc:
        why = f"a restored copy of {name} is in the way; delete it with: cluster restore {name} --discard"
        raise ImpossibleError(what, where=victim.host.name, why=why)
    try:
        live = active_site(Live(name, workspace.topology.databases[name], workspace))
        node, began = writer(live), time.time()
        live.ask(node, f"DELETE FROM {SCHEMA}.{TABLE} WHERE payload <> '{mark(began)}'")
    except ClusterError as error:
        raise FaultError(what, where=victim.host.name, why=error.why or error.what, hint=error.hint) from error
    return began


def restored(run: Run, drill: Drill, guard: Guard, host: Host, began: float) -> set[int]:
    """Restore the database to just before the deletion, and return the ids of its test rows.

    The restored copy is deleted afterwards. Raises ClusterError if the restore fails or has no test rows.
    """
    name, started = database_of(drill.target), time.monotonic()
    run.emit(Step(drill.name, f"restoring {name} to just before the deletion", host.name, keep=True))
    found = statements(host, name, mark(began), datetime.fromtimestamp(began - SEARCH_SECONDS, UTC))["statements"]
    if not found or not found[0]["before"]:
        what = "there is no backup from before the deletion" if found else "the backups do not have the deletion"
        raise ClusterError(what, where=host.name, hint="see: cluster backups")
    point = node_request(RestoreRequest(name, at=found[0]["before"]))
    key, leftover = f"copy of {name}", {"what": "copy", "node": host.name, "database": name}
    guard.expect(key, leftover)
    try:
        socket = restore_to_scratch(run, host, name, point, stage=drill.name)["socket"]
        client = f"{CLIENTS[run.workspace.topology.databases[name].engine]} --socket={socket}"
        numbers = set(map(int, sql_client(host, client)(f"SELECT id FROM {SCHEMA}.{TABLE}")))
    finally:
        guard.undo(key, leftover)
    if not numbers:
        raise ClusterError(f"the restored copy of {name} has no test rows", where=host.name)
    text = f"restored {count(len(numbers), 'row')} in {time.monotonic() - started:.0f} s"
    run.emit(Step(drill.name, text, host.name, keep=True))
    return numbers
