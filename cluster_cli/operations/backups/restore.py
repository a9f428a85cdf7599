"""Choose the kind of restore that a request asks for, and run it."""

from cluster_cli.control.backup_nodes import resolve_selection
from cluster_cli.operations.backups import (
    files_into,
    filesets,
    in_place,
    one_node,
    one_table,
    own_files,
    restoring,
)
from cluster_cli.operations.backups.restoring import RestoreRequest, RestoreResult
from cluster_cli.operations.backups.statement_search import find_statement
from cluster_cli.render.workspace import Workspace


def restore_node(workspace: Workspace, request: RestoreRequest) -> RestoreResult:
    """Restore one node of a database, undo its restore, or delete its previous data."""
    operations = {"undo": one_node.undo, "delete_previous": one_node.delete_previous}
    return operations.get(request.action, one_node.restore_node)(workspace, request)


def restore_files(workspace: Workspace, request: RestoreRequest) -> RestoreResult:
    """Restore one set of files that were backed up from nodes, or restore the topology and the secrets."""
    selection = resolve_selection(workspace, request.database)
    if request.folder and selection.own_files and request.database:
        return own_files.restore_into(workspace, request, request.folder)
    name = selection.sets[0]
    if request.folder:
        return files_into.restore_into(workspace, name, request, request.folder)
    if request.action == "undo":
        return filesets.undo(workspace, name, request)
    if request.action == "delete_previous":
        return filesets.delete_previous(workspace, name, request)
    return filesets.restore_in_place(workspace, name, request)


def restore_database(workspace: Workspace, request: RestoreRequest) -> RestoreResult:
    """Restore a database or a table, discard the separate instance, undo, or delete the previous data."""
    # When continuing an in-place restore, do not search for the --before-query statement again. That statement is
    # in a binary log from before the restore. The search does not read those logs, so it would fail.
    if request.pattern and not (
        request.action == "cluster" and in_place.has_unfinished_restore(workspace, request)
    ):
        found = find_statement(workspace, request, request.pattern, request.since)
        if isinstance(found, RestoreResult):
            return found
        request = found
    if request.table:
        return one_table.restore_table(workspace, request, request.table)
    operations = {
        "scratch": restoring.restore,
        "discard": restoring.discard,
        "cluster": in_place.replace_data,
        "undo": in_place.undo,
        "delete_previous": in_place.delete_previous,
    }
    return operations[request.action](workspace, request)
