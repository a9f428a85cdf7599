"""Delete the test rows of a database, and restore them from its backups, as `restore --before-query` does."""

import time
from datetime import UTC, datetime

from cluster_cli.base.counts import count
from cluster_cli.base.errors import ClusterError
from cluster_cli.base.events import Step
from cluster_cli.contract.drills import DrillTarget
from cluster_cli.contract.host import Host
from cluster_cli.control.database.active_site import active_site
from cluster_cli.control.database.drill.schema import SCHEMA
from cluster_cli.control.database.live import CLIENTS, LiveDatabase
from cluster_cli.control.database.restore.scratch import restore_to_scratch
from cluster_cli.control.database.shell import find_writer
from cluster_cli.control.faults import ROWS_DELETED, FaultError, ImpossibleFaultError, Victim
from cluster_cli.nodes import ssh
from cluster_cli.operations.backups.one_table import sql_client
from cluster_cli.operations.backups.restoring import RestoreRequest, node_request
from cluster_cli.operations.backups.statement_search import search_statements
from cluster_cli.operations.drills.catalogue import Drill
from cluster_cli.operations.drills.guard import Guard
from cluster_cli.runs.run import Run
from cluster_cli.services.database.drills import client
from cluster_node.backup.restored_files import restore_directory
from cluster_node.database.drill import TABLE

# The search for the DELETE also covers this many seconds before the fault, because the nodes' clocks can differ
# from this machine's clock.
SEARCH_SECONDS = 600


def target_database(target: DrillTarget) -> str:
    """Return the name of the database whose backups the drill tests."""
    return target.name.partition("/")[2]


def affected_client(run: Run, drill: Drill) -> str:
    """Return the name of the test client whose rows a drill deletes, or "" if it deletes none."""
    deletes = drill.fault.name == ROWS_DELETED
    return client(run.workspace.topology, target_database(drill.target)).name if deletes else ""


def delete_marker(began: float) -> str:
    """Return the text that identifies the drill's DELETE statement. `began` is the Unix time of the fault."""
    return f"drill {began * 1000:.0f}"


def delete_rows(victim: Victim) -> float:
    """Delete all test rows, and return the Unix time of the deletion. Raises FaultError on a failure.

    The drill later restores the rows into a temporary database server on the backup node. If an earlier restore
    has left such a server there, the drill refuses to run, so that the earlier restore is not overwritten.
    """
    name, workspace, message = target_database(victim.target), victim.workspace, "the fault could not be injected"
    reply = ssh.run(victim.host, f"test ! -e {restore_directory(name)}")
    if not reply.reached:
        raise FaultError(message, where=victim.host.name, why=reply.err.strip(), hint="see: cluster status")
    if reply.rc:
        reason = f"a restored copy of {name} already exists; delete it with: cluster restore {name} --discard"
        raise ImpossibleFaultError(message, where=victim.host.name, why=reason)
    try:
        live = active_site(LiveDatabase(name, workspace.topology.databases[name], workspace))
        node, began = find_writer(live), time.time()
        live.query(node, f"DELETE FROM {SCHEMA}.{TABLE} WHERE payload <> '{delete_marker(began)}'")
    except ClusterError as error:
        raise FaultError(message, where=victim.host.name, why=error.why or error.what, hint=error.hint) from error
    return began


def restore_rows(run: Run, drill: Drill, guard: Guard, host: Host, began: float) -> set[int]:
    """Restore the database to just before the deletion, and return the IDs of its test rows.

    The restored copy is deleted afterwards. Raises ClusterError if the restore fails or has no test rows.
    """
    name, restore_start = target_database(drill.target), time.monotonic()
    run.emit(Step(drill.name, f"restoring {name} to just before the deletion", host.name, keep=True))
    matches = search_statements(
        host, name, delete_marker(began), datetime.fromtimestamp(began - SEARCH_SECONDS, UTC)
    )["statements"]
    if not matches or not matches[0]["before"]:
        message = (
            "there is no backup from before the deletion" if matches else "the deletion is not in the backups"
        )
        raise ClusterError(message, where=host.name, hint="see: cluster backups")
    restore_point = node_request(RestoreRequest(name, at=matches[0]["before"]))
    key, leftover = f"copy of {name}", {"what": "copy", "node": host.name, "database": name}
    guard.expect(key, leftover)
    try:
        socket = restore_to_scratch(run, host, name, restore_point, stage=drill.name)["socket"]
        command = f"{CLIENTS[run.workspace.topology.databases[name].engine]} --socket={socket}"
        row_ids = set(map(int, sql_client(host, command)(f"SELECT id FROM {SCHEMA}.{TABLE}")))
    finally:
        guard.undo(key, leftover)
    if not row_ids:
        raise ClusterError(f"the restored copy of {name} has no test rows", where=host.name)
    text = f"restored {count(len(row_ids), 'row')} in {time.monotonic() - restore_start:.0f} s"
    run.emit(Step(drill.name, text, host.name, keep=True))
    return row_ids
