"""Define the command `cluster restore`."""

from pathlib import Path
from typing import TYPE_CHECKING

import click

from cluster_cli.commands.database_options import dry_run_option
from cluster_cli.commands.options import RenamedOption, cluster_option, output_option, plain_option, yes_option

if TYPE_CHECKING:
    from cluster_cli.control.backup_nodes import Selection
    from cluster_cli.operations.backups.restoring import RestoreRequest, RestoreResult
    from cluster_cli.render.workspace import Workspace


@click.command(short_help="Restore a database, a table or files from a backup.")
@click.argument("database", required=False)
@click.option(
    "--to",
    type=click.Choice(["scratch", "cluster"]),
    help="Where to restore to. `scratch` creates a separate database instance on the backup node. `cluster` "
    "replaces the data on the nodes of the running database.",
)
@click.option(
    "--at",
    metavar="TIME|GTID",
    help="Point in time to restore to: a GTID position, or a date and time. The time is local time, unless you "
    "add an offset such as +00:00. Default: the latest point that can be restored.",
)
@click.option(
    "--backup",
    metavar="ID",
    help="ID of the backup to start from, as listed by `cluster backups`. Default: the last backup before the "
    "point in time that you restore to.",
)
@click.option(
    "--before-query",
    "pattern",
    metavar="PATTERN",
    help="Restore to just before the statement that matches this regular expression.",
)
@click.option("--since", metavar="TIME", help="Start of the search for --before-query. Default: one day ago.")
@click.option(
    "--table",
    metavar="SCHEMA.TABLE",
    help="Restore only this table, under a new name. The existing table is kept.",
)
@click.option(
    "--into",
    "folder",
    type=click.Path(path_type=Path),
    metavar="DIRECTORY",
    help="Restore files to this new directory on this machine.",
)
@click.option("-n", "--node", metavar="NODE", help="Restore only this node of the running database.")
@click.option(
    "--from",
    "source",
    metavar="NODE",
    help="Backup node to restore from. Default: the first backup node. With --node, the default is the "
    "backup node with the latest data.",
)
@click.option(
    "--discard", "discard", is_flag=True, help="Delete the separate instance that `--to scratch` created."
)
@click.option("--undo", "undo", is_flag=True, help="Put back the data that an earlier restore replaced.")
@click.option(
    "--delete-previous",
    "--confirm",
    "delete_previous",
    cls=RenamedOption,
    is_flag=True,
    help="Delete the data that an earlier restore replaced. After that, you cannot use --undo.",
)
@cluster_option
@dry_run_option
@yes_option
@plain_option
@output_option
def command(
    cluster: Path,
    database: str | None,
    to: str | None,
    at: str | None,
    backup: str | None,
    pattern: str | None,
    since: str | None,
    table: str | None,
    folder: Path | None,
    node: str | None,
    source: str | None,
    discard: bool,
    undo: bool,
    delete_previous: bool,
    dry: bool,
    yes: bool,
    plain: bool,
    output: str,
) -> None:
    """Restore a database to a point in time, either as a copy on a backup node or in place of the
    running database. The command also restores files, caches, the topology and the secrets.

    To restore a database, use one of the options --to, --node and --table,
    which are described below. Instead of a database, you can name a cache or
    an entry under `backup.files`. To restore the topology and the secrets,
    give the word `cluster` as DATABASE.

    --at gives the point in time: a date and time, or a GTID position (for
    MySQL, a GTID set as in `@@gtid_executed`). Alternatively,
    `--before-query PATTERN` restores to just before the statement that
    matches PATTERN, a case-insensitive regular expression. Exactly one
    statement must match. With --dry-run, the command lists all matching
    statements, with their times and positions.

    `--to scratch` restores into a separate database instance on the backup
    node, and does not change the running database. The separate instance
    listens on a Unix socket until you delete it with --discard.

    `--to cluster` restores in place: it replaces the data of the running
    database on all of the database's nodes. The database stays available
    while the command brings the restored data to the first of these nodes.
    Then an outage begins. With Galera, the outage is brief. Without Galera,
    it lasts until all nodes have copied the restored data.

    You must type the database's name to confirm an in-place restore. The
    previous data stays on the nodes: --undo puts it back, and
    --delete-previous deletes it. If the command is interrupted, repeat it to
    continue.

    Files and caches are restored either to a new directory on this machine
    (`--into DIRECTORY`), or to their original paths on the nodes
    (`--to cluster`). With `--to cluster`, existing files are moved aside. A
    cache is stopped briefly while it is restored. To restore the topology and
    the secrets, you must use --into.

    --node restores one node of the running database, for example after the
    node's disk was lost or its data became corrupt. The node gets the latest
    backup and the binary logs, and then replicates the remaining changes from
    the other nodes. The other nodes stay available. If the node that you want
    to restore currently accepts writes, first move the writes to another node
    with `cluster switchover`. As with `--to cluster`, you can repeat an
    interrupted command, and use --undo and --delete-previous.

    --table restores one table under the name `TABLE_restored_TIME`, without foreign keys and
    triggers. The existing table is not changed.

    \b
    cluster restore main --to scratch --at 2026-11-27T14:03:27   a separate instance
    cluster restore main --to cluster --at 2026-11-27T14:03:27   the running database
    cluster restore main --undo                                  back to the previous data
    cluster restore main --node db3                              one node of the database
    cluster restore main --table shop.orders                     one table, under a new name
    cluster restore main --before-query 'drop table' --dry-run   find a statement
    cluster restore uploads --to cluster                         files under backup.files.uploads
    cluster restore cluster --into shop-as-it-was                topology and secrets
    """
    from cluster_cli.control.backup_nodes import resolve_selection
    from cluster_cli.operations.backups.restoring import RestoreRequest
    from cluster_cli.render.workspace import Workspace

    if dry and (undo or delete_previous or discard):
        raise click.UsageError("--dry-run cannot be used with --undo, --delete-previous or --discard")
    workspace = Workspace.open(cluster)
    target, source = target_and_source(workspace, database, node, source)
    request = RestoreRequest(database, at, backup, source, dry=dry, plain=plain, target=target)
    names = resolve_selection(workspace, database)
    if target:
        if any((at, to, pattern, since, table, folder, discard, undo and delete_previous)):
            raise click.UsageError("--node can only be combined with --backup, --undo or --delete-previous")
        run_node_restore(workspace, request, yes=yes, undo=undo, delete_previous=delete_previous, output=output)
        return
    if folder or (database and not names.databases):
        if any((at, pattern, table, discard)):
            raise click.UsageError(
                "files cannot be restored to a point in time; choose a backup with --backup (default: the latest)"
            )
        result = restore_files(
            workspace, request, names, to, folder, yes=yes, undo=undo, delete_previous=delete_previous
        )
        click.echo(result.as_json() if output == "json" else describe_restored_files(result))
        return
    if table and to:
        raise click.UsageError("--table restores a copy next to the existing table; remove --to")
    search_only = pattern and dry and not (to or table)
    if sum(map(bool, (to or discard, undo, delete_previous, table, search_only))) != 1:
        raise click.UsageError(
            "use one of: --to scratch, --to cluster, --node NODE, --table, --discard, --undo, --delete-previous"
        )
    result = run_restore(
        workspace,
        request,
        to,
        (pattern, since),
        table,
        yes=yes,
        discard=discard,
        undo=undo,
        delete_previous=delete_previous,
    )
    if output == "json":
        click.echo(result.as_json())
    elif not dry:
        from cluster_cli.services.database.sql import CLIENT_COMMANDS

        client = CLIENT_COMMANDS[workspace.topology.databases[result.database].engine]
        for line in result_lines(result, to, client, quiet=discard or delete_previous, undo=undo):
            click.echo(line, err=line.startswith("next:"))


def target_and_source(
    workspace: "Workspace", database: str | None, node: str | None, source: str | None
) -> tuple[str | None, str | None]:
    """Return the database node to restore, and the backup node to restore from.

    If --node names a node outside the database, that node is used as the backup node.
    """
    databases = workspace.topology.databases
    candidates = [databases[database]] if database in databases else list(databases.values())
    if node is None or any(node in candidate.nodes for candidate in candidates):
        return node, source
    if source:
        raise click.UsageError(
            f"{node} is not a node of {database or 'any database'}; --node must name a database node, "
            "and --from a backup node"
        )
    return None, node


def run_node_restore(
    workspace: "Workspace", request: "RestoreRequest", *, yes: bool, undo: bool, delete_previous: bool, output: str
) -> None:
    """Restore one node, undo its restore, or delete its previous data. Then print the result."""
    from cluster_cli.operations.backups import one_node
    from cluster_cli.render.workspace import command_line

    operation = one_node.undo if undo else one_node.delete_previous if delete_previous else one_node.restore_node
    result = operation(workspace, request, yes)
    delete = command_line(workspace, f"restore {result.database} --node {request.target} --delete-previous")
    if output == "json":
        click.echo(result.as_json())
    elif undo:
        click.echo(f"{request.target} has its previous data again")
        click.echo(f"next: {delete}", err=True)
    elif not delete_previous and not result.dry:
        click.echo(
            f"{request.target} was restored from {result.node} to {result.result['to']}, and is in use again"
        )
        click.echo(f"next: check the node, then: {delete}; to go back, use --undo instead", err=True)


def restore_files(
    workspace: "Workspace",
    request: "RestoreRequest",
    selection: "Selection",
    to: str | None,
    folder: Path | None,
    *,
    yes: bool,
    undo: bool,
    delete_previous: bool,
) -> "RestoreResult":
    """Restore files that were backed up from nodes, or restore the topology and the secrets."""
    from cluster_cli.operations.backups import filesets, own_files

    if selection.own_files and folder and request.database and not (to or undo or delete_previous):
        return own_files.restore_into(workspace, request, folder)
    if (
        len(selection.sets) != 1
        or selection.databases
        or sum(map(bool, (folder, to == "cluster", undo, delete_previous))) != 1
    ):
        usage = "cluster restore NAME --into DIRECTORY, --to cluster, --undo or --delete-previous"
        raise click.UsageError(
            f"to restore files from nodes, use: {usage}; to restore the topology and secrets, use --into DIRECTORY"
        )
    name = selection.sets[0]
    if folder:
        return filesets.restore_into(workspace, name, request, folder)
    operation = (
        filesets.undo if undo else filesets.delete_previous if delete_previous else filesets.restore_in_place
    )
    return operation(workspace, name, request, yes)


def describe_restored_files(restored: "RestoreResult") -> str:
    """Return a line that says which files were restored, and to where."""
    details, verb = restored.result, "would be restored" if restored.dry else "restored"
    if "files" in details:
        file_names = ", ".join(details["files"])
        return f"{file_names} and the secrets from backup {details['id']}: {verb} to {details['into']}"
    if "into" in details:
        return f"{', '.join(details['copies'].values())}: {verb} to {details['into']}"
    if "copies" in details:
        note = f"\nnext: {details['note']}" if "note" in details else ""
        return f"{', '.join(details['copies'].values())}: {verb} on {', '.join(details['nodes'])}{note}"
    return f"done on {', '.join(details['nodes'])}"


def run_restore(
    workspace: "Workspace",
    request: "RestoreRequest",
    to: str | None,
    search: tuple[str | None, str | None],
    table: str | None,
    *,
    yes: bool,
    discard: bool,
    undo: bool,
    delete_previous: bool,
) -> "RestoreResult":
    """Run the selected operation: restore, discard the separate instance, undo, or delete the previous data."""
    from cluster_cli.operations.backups import in_place, one_table, restoring, statement_search

    # When continuing an in-place restore, do not search for the --before-query statement again. That statement is
    # in a binary log from before the restore. The search does not read those logs, so it would fail.
    if search[0] and not (to == "cluster" and in_place.has_unfinished_restore(workspace, request)):
        search_result = statement_search.find_statement(workspace, request, search[0], search[1])
        if isinstance(search_result, restoring.RestoreResult):
            return search_result
        request = search_result
    if discard:
        return restoring.discard(workspace, request)
    if table:
        return one_table.restore_table(workspace, request, table)
    if to == "cluster" or undo or delete_previous:
        operation = (
            in_place.undo if undo else in_place.delete_previous if delete_previous else in_place.replace_data
        )
        return operation(workspace, request, yes)
    return restoring.restore(workspace, request)


def result_lines(
    restored: "RestoreResult", to: str | None, client: str, *, quiet: bool, undo: bool
) -> tuple[str, ...]:
    """Return the lines to print at the end: the result and the next step."""
    if quiet:
        return ()
    if undo:
        return (f"{restored.database} has its previous data again",)
    if "table" in restored.result:
        return (f"{restored.result['table']} has {restored.result['rows']} rows, as of {restored.result['to']}",)
    if to == "cluster":
        return (
            f"{restored.database} was restored to {restored.result['to']}",
            f"next: check the data, then: cluster restore {restored.database} --delete-previous; "
            "to go back, use --undo instead",
        )
    socket = restored.result["socket"]
    return (
        f"{restored.database} was restored to a separate instance on backup node {restored.node} "
        f"in {restored.result['seconds']:.1f} s",
        f"next: cluster exec -n {restored.node} -- {client} --socket={socket} -e ...",
    )
