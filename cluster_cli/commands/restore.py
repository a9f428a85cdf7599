"""Define the command `cluster restore`."""

from collections.abc import Collection
from pathlib import Path
from typing import TYPE_CHECKING, Any, Literal

import click

from cluster_cli.commands.database_options import dry_run_option
from cluster_cli.commands.options import cluster_option, output_option, plain_option, yes_option

if TYPE_CHECKING:
    from cluster_cli.control.backup_nodes import Selection
    from cluster_cli.operations.backups.restoring import RestoreRequest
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
    "delete_previous",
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
    to: Literal["scratch", "cluster"] | None,
    node: str | None,
    source: str | None,
    discard: bool,
    undo: bool,
    delete_previous: bool,
    output: str,
    **options: Any,
) -> None:
    """Restore a database to a point in time, either as a copy on a backup node or in place of the
    running database. The command also restores other stores, files, the topology and the secrets.

    To restore a database, use one of the options --to, --node and --table,
    which are described below. Instead of a database, you can name a share, a
    bucket, a cache, another store, or an entry under `backup.files`. To
    restore the topology and the secrets, give the word `cluster` as DATABASE.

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
    from cluster_cli.commands.show import restored
    from cluster_cli.control.backup_nodes import resolve_selection
    from cluster_cli.operations.backups.restore import restore_database, restore_files, restore_node
    from cluster_cli.operations.backups.restoring import Action, RestoreRequest
    from cluster_cli.render.workspace import Workspace

    flags: dict[Action, bool] = {"discard": discard, "undo": undo, "delete_previous": delete_previous}
    if options["dry"] and any(flags.values()):
        raise click.UsageError("--dry-run cannot be used with --undo, --delete-previous or --discard")
    actions: list[Action] = [action for action, given in flags.items() if given]
    actions += [to] if to else []
    workspace = Workspace.open(cluster)
    target, source = target_and_source(workspace, options["database"], node, source)
    request = RestoreRequest(**options, node=source, target=target, action=actions[0] if actions else "scratch")
    selection = resolve_selection(workspace, request.database)
    if target:
        check_node_options(request, actions)
        operation, describe = restore_node, restored.node_lines
    elif request.folder or (request.database and not selection.databases):
        check_file_options(request, actions, selection)
        operation, describe = restore_files, restored.file_lines
    else:
        check_database_options(request, actions)
        operation, describe = restore_database, restored.database_lines
    result = operation(workspace, request)
    for line in [result.as_json()] if output == "json" else describe(workspace, request, result):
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


def check_node_options(request: "RestoreRequest", actions: Collection[str]) -> None:
    """Raise UsageError for options that the restore of one node does not have."""
    others = (request.at, request.pattern, request.since, request.table, request.folder)
    if any(others) or len(actions) > 1 or {*actions} - {"undo", "delete_previous"}:
        raise click.UsageError("--node can only be combined with --backup, --undo or --delete-previous")


def check_file_options(request: "RestoreRequest", actions: Collection[str], selection: "Selection") -> None:
    """Raise UsageError unless the options name one set of files, and one thing to do with it."""
    if any((request.at, request.pattern, request.table, "discard" in actions)):
        raise click.UsageError(
            "files cannot be restored to a point in time; choose a backup with --backup (default: the latest)"
        )
    if selection.own_files and request.folder and request.database and not actions:
        return
    if (
        len(selection.sets) != 1
        or selection.databases
        or bool(request.folder) + len({*actions} - {"scratch"}) != 1
    ):
        usage = "cluster restore NAME --into DIRECTORY, --to cluster, --undo or --delete-previous"
        raise click.UsageError(
            f"to restore files from nodes, use: {usage}; to restore the topology and secrets, use --into DIRECTORY"
        )


def check_database_options(request: "RestoreRequest", actions: Collection[str]) -> None:
    """Raise UsageError unless the options name one thing to do with a database."""
    has_destination = bool({*actions} & {"scratch", "cluster"})
    if request.table and has_destination:
        raise click.UsageError("--table restores a copy next to the existing table; remove --to")
    search_only = request.pattern and request.dry and not (has_destination or request.table)
    choices = (has_destination or "discard" in actions, "undo" in actions, "delete_previous" in actions)
    if sum(map(bool, (*choices, request.table, search_only))) != 1:
        raise click.UsageError(
            "use one of: --to scratch, --to cluster, --node NODE, --table, --discard, --undo, --delete-previous"
        )
