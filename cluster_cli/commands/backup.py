"""Define `cluster backup`, which lists, makes and tests backups, dumps databases, and prints the recovery keys."""

import sys
from copy import copy
from pathlib import Path

import click

from cluster_cli.commands import backups
from cluster_cli.commands.on_runner import with_runners
from cluster_cli.commands.options import cluster_argument, cluster_option, output_option, plain_option


@click.group(name="backup", short_help="Make, list and test backups; print the recovery keys.")
def command() -> None:
    """List backups, or make and test them now, in addition to the scheduled ones.

    \b
    cluster backup list -C shop                list all backups
    cluster backup run -C shop                 back up all stores, files, topology and secrets
    cluster backup run main -C shop            make an incremental backup of one database
    cluster backup verify main -C shop         check the repository, and restore the newest backup as a test
    cluster backup dump main --into . -C shop  write an SQL dump to a file on this machine
    cluster backup keys --print -C shop        print what you need for a restore if this machine is lost
    """


list_backups = copy(with_runners("backups", backups.command))
list_backups.short_help = "List backups, and show which passed a restore test."
command.add_command(list_backups, "list")


@command.command(short_help="Make a backup now.")
@click.argument("database", metavar="[NAME]", required=False)
@click.option("--full", is_flag=True, help="Make a full backup. Default: incremental.")
@cluster_option
@plain_option
@output_option
def run(cluster: Path, database: str | None, full: bool, output: str) -> None:
    """Make a backup of NAME on every backup node (`backup.nodes` in the topology).

    NAME is a store (such as a database, a share, a cache or a bucket), an
    entry under `backup.files`, or the word `cluster`. The word `cluster`
    selects the files that define the cluster: the topology, the secrets
    (passwords and keys) and the certificate authorities. Without NAME, the
    command backs up all of these, and names each store that it leaves out.
    If a backup of NAME is running, the command waits for it.

    The backup runs with low priority, and reads from a replica that is up to
    date. If the command is interrupted, no partial backup appears in the list
    of backups. At the end, the command prints the id and size of each backup.
    """
    from cluster_cli.commands.show.backups import stored_lines, unsaved_lines
    from cluster_cli.operations.backups.runs import run_all
    from cluster_cli.render.stores import unsaved_rows
    from cluster_cli.render.workspace import Workspace

    workspace = Workspace.open(cluster)
    result = run_all(workspace, "backup-run", database, ["full" if full else "incremental"])
    click.echo(result.as_json() if output == "json" else "\n".join(stored_lines(result.rows)))
    for line in unsaved_lines(unsaved_rows(workspace.topology) if database is None else ()):
        click.echo(line, err=True)


@command.command(short_help="Check all backups, and restore the newest one as a test.")
@click.argument("database", required=False)
@cluster_option
@plain_option
@output_option
def verify(cluster: Path, database: str | None, output: str) -> None:
    """Test the backups of DATABASE, or of all stores, on all backup nodes.

    The command reads and verifies all data in the backup repository. Then it
    restores the newest backup to a temporary database server. It compares
    every row on that server with a replica of the running database, while
    both are at the same replication position. Of files and objects, it
    restores a sample and compares that with the live ones. The exit code is 1
    if anything is damaged, or was left out.
    """
    from cluster_cli.operations.backups.runs import run_all
    from cluster_cli.render.workspace import Workspace

    result = run_all(Workspace.open(cluster), "backup-verify", database, ["verify", "prove"])
    if output == "json":
        click.echo(result.as_json())


@command.command(short_help="Dump a database as SQL to a file on this machine.")
@click.argument("database", required=False)
@click.option(
    "--schema", "schemas", metavar="SCHEMA", multiple=True, help="Dump only this schema. Can be repeated."
)
@click.option(
    "--table",
    "tables",
    metavar="SCHEMA.TABLE",
    multiple=True,
    help="Dump only this table. Can be repeated for tables in the same schema.",
)
@click.option(
    "--into",
    type=click.Path(path_type=Path),
    required=True,
    metavar="DIRECTORY|FILE",
    help="Where to write the dump: a directory, or a new file whose name ends in .sql.gz.",
)
@click.option("-n", "--node", metavar="NODE", help="Dump from this node. Default: a healthy replica.")
@click.option(
    "--max-rate",
    "rate",
    type=click.FloatRange(min=0, min_open=True),
    metavar="MEGABYTES",
    help="Limit the speed of the dump to this many megabytes of SQL per second.",
)
@cluster_option
@plain_option
@output_option
def dump(
    cluster: Path,
    database: str | None,
    schemas: tuple[str, ...],
    tables: tuple[str, ...],
    into: Path,
    node: str | None,
    rate: float | None,
    output: str,
) -> None:
    """Dump the rows, views, routines, events and triggers of DATABASE to a file.

    The dump is read from a healthy replica, if there is one. Clients can
    continue to write in the meantime. The dump is consistent, because it is
    read in one transaction. Only tables that do not use InnoDB might be
    inconsistent. The dump contains the replication position (GTID), but not
    the database accounts.

    The file gets its final name only when the dump is complete. Only you can
    read the file.

    \b
    cluster backup dump main --into . -C shop
    cluster backup dump main --schema shop --into shop.sql.gz -C shop
    cluster backup dump main --table shop.orders --table shop.items --into /mnt/dumps -C shop
    """
    from cluster_cli.operations.backups.dump import DumpRequest
    from cluster_cli.operations.backups.dump import dump as make
    from cluster_cli.render.workspace import Workspace

    result = make(Workspace.open(cluster), DumpRequest(database, into, schemas, tables, node, rate))
    if output == "json":
        click.echo(result.as_json())
    else:
        click.echo(result)
        click.echo(f"next: to load the dump (this replaces existing tables): {result.load}", err=True)


@command.command(short_help="Print the recovery sheet: the keys that decrypt the backups.")
@cluster_argument
@click.option(
    "--print", "confirmed", is_flag=True, help="Print the keys. Default: only say what would be printed."
)
@click.option(
    "-w",
    "--write",
    "target",
    type=click.Path(dir_okay=False, path_type=Path),
    help="Write to this new file instead of the terminal. Only you can read the file.",
)
@click.option(
    "--check",
    "saved",
    type=click.Path(exists=True, dir_okay=False, path_type=Path),
    help="Check whether the keys in this saved recovery sheet decrypt the current backups.",
)
@click.pass_context
def keys(context: click.Context, cluster: Path, confirmed: bool, target: Path | None, saved: Path | None) -> None:
    """Print the keys and commands that you need to restore the data if this machine is lost.

    The output is called the recovery sheet. With the sheet, you can restore
    the data even without the `cluster` program. The sheet lists the addresses
    and keys of the backup repositories. It also contains the key for the
    backup of your topology and secrets.

    Keep the sheet on paper, away from the cluster and this machine. The sheet is printed to a terminal
    or written to a file, and is never logged. `cluster history` records that the sheet was printed.

    \b
    cluster backup keys --print -C shop                print to the terminal
    cluster backup keys --print --write sheet -C shop  write to a file that you can print
    cluster backup keys --check sheet -C shop          check whether a saved sheet is up to date
    """
    from cluster_cli.base.errors import Exit
    from cluster_cli.operations.backups import recovery_sheet
    from cluster_cli.operations.backups.own_files import copy_hosts
    from cluster_cli.render.workspace import Workspace, command_line
    from cluster_cli.runs.run import record_command

    if (target and not confirmed) or (saved and confirmed):
        raise click.UsageError("use one of these: --print, --print --to FILE, or --check FILE")
    workspace = Workspace.open(cluster)
    nodes = ", ".join(host.name for host in copy_hosts(workspace))
    if saved:
        text, name = saved.read_text(errors="replace"), str(saved)
        parse_keys = recovery_sheet.sheet_keys if workspace.topology.backup else recovery_sheet.parse_keys
        credentials = recovery_sheet.sheet_credentials(text, name)
        problems = list(recovery_sheet.sheet_problems(workspace, parse_keys(text, name), credentials))
        click.echo("\n".join(problems) or f"the keys are correct: they decrypt the backups on {nodes}")
        context.exit(int(Exit.FAILED if problems else Exit.OK))
    if not confirmed:
        click.echo(f"the backups are on {nodes}; add --print to see their keys and the restore commands")
        print_command = command_line(workspace, "backup keys --print")
        click.echo(f"next: when nobody else can see the terminal, run: {print_command}", err=True)
        return
    if target is None and not sys.stdout.isatty():
        raise click.UsageError("standard output is not a terminal; write the sheet to a file with --to FILE")
    with record_command(
        workspace, "backup-keys", {"nodes": nodes, "to": str(target or "")}, locked=False, uses_secrets=True
    ):
        text = recovery_sheet.sheet_text(workspace)
        if target:
            recovery_sheet.write_sheet(text, target)
    if target:
        click.echo(f"next: print {target}, delete the file, and keep the printout in another place", err=True)
    else:
        click.echo(text, nl=False)
