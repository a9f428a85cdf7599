"""Define `cluster backups`, which lists the backups on the backup nodes."""

import json
from pathlib import Path

import click

from cluster_cli.commands.options import cluster_option, output_option


@click.command(short_help="List backups; short for `backup list`.")
@click.argument("database", required=False)
@cluster_option
@output_option
@click.pass_context
def command(context: click.Context, cluster: Path, database: str | None, output: str) -> None:
    """List the backups of DATABASE, or all backups, on every backup node.

    Instead of a database, you can name another store, such as a share, a
    cache or a bucket, or an entry under `backup.files` in the topology. To
    list the backups of the topology and the secrets, give the word `cluster`
    as DATABASE.

    The list also shows which backups passed a restore test, and names each
    store that has no backup. The exit code is 1 if a backup node does not answer.
    """
    from cluster_cli.base.errors import Exit
    from cluster_cli.commands.show.backups import backup_tables, backups_document
    from cluster_cli.control.backup_nodes import backup_nodes, list_backups, resolve_selection
    from cluster_cli.render.stores import unsaved_rows
    from cluster_cli.render.workspace import Workspace
    from cluster_cli.topology.database_copies import backup_nodes_of

    workspace = Workspace.open(cluster)
    hosts, names = backup_nodes(workspace), resolve_selection(workspace, database)
    nodes = {name: backup_nodes_of(workspace.topology, name) for name in names.databases}
    backups = backups_document(workspace.topology.name, list_backups(hosts), names, nodes)
    backups["no_backup"] = unsaved_rows(workspace.topology) if database is None else []
    if output == "json":
        click.echo(json.dumps(backups, indent=1))
    else:
        from cluster_cli.commands.show.console import show

        show(backup_tables(backups))
    context.exit(int(Exit.FAILED if any(node["why"] for node in backups["nodes"].values()) else Exit.OK))
