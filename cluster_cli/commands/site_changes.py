"""Define the subcommands `switch`, `promote`, `rejoin` and `writes` of `cluster site`."""

import json
from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from cluster_cli.commands.completion import database_names
from cluster_cli.commands.database_options import operation_options
from cluster_cli.commands.options import cluster_option, output_option

if TYPE_CHECKING:
    from cluster_cli.control.commands import SiteVerb
    from cluster_cli.control.shares.live import LiveShare

site_argument = click.argument("site", shell_complete=database_names)


@click.command(short_help="Move the writes to another site, without losing data.")
@site_argument
@operation_options
def switch(site: str, **rest: Any) -> None:
    """Move the writes to SITE, without losing any data. Both sites must be healthy.

    To move all databases, file shares and caches at once, give a value of the
    nodes' `site` field as SITE, such as `west`. You can also move a single
    database or share. Such a database or share has two entries in the
    topology, one for each site, such as `main` and `main-west`. As SITE, give
    the name of the entry that will accept the writes.

    First, the currently active site stops accepting writes. Next, SITE
    applies the writes that it still lacks, and starts accepting writes. The
    formerly active site then replicates from SITE. Clients must reconnect.

    If a database at SITE lags behind, the command waits for it before any
    writes stop. It gives up if the backlog shrinks by less than a tenth in 30
    seconds.

    If the topology sets `hook`, the command runs that program after the move,
    for example to change a DNS record. If the command is interrupted, the
    nodes finish the move by themselves, but they do not run the hook program.
    To run it, repeat the command.

    \b
    cluster site switch main-west          move the writes of database main to its second site
    cluster site switch east               move everything back to the nodes with `site: east`
    """
    run_on_sites("site-switch", site, {}, **rest)


@click.command(short_help="Move the writes to a site after the other site was lost.")
@site_argument
@operation_options
def promote(site: str, **rest: Any) -> None:
    """Make SITE accept the writes, even if the old active site is lost.

    SITE is usually a location, such as `west`. The command then promotes all
    databases, file shares and caches on the nodes that have `site: west`.

    You can also promote a single database or share. Each of them has two
    entries in the topology, one per site. Give the name of the entry that
    should accept the writes, such as `main-west`.

    The command shows which data SITE has received from the old site. It also
    estimates how many seconds of the most recent writes never reached SITE.
    To confirm, you must type the name that the command shows.

    The two sites must never accept writes at the same time, so the old site
    has to stop accepting them first. If the old site answers, the command
    makes it read-only. If the old site does not answer and the topology has a
    `witness` (a node at a third site), the old site stops accepting writes by
    itself, and the command waits for that. If the old site does not answer
    and there is no witness, you must power off the old site before you
    confirm.

    When the old site is running again, use `cluster site rejoin`. That
    command finds the writes that never reached SITE, and stores them in a
    file for you to review.

    \b
    cluster site promote west --dry-run    show the state, and what would be missing
    cluster site promote west
    """
    run_on_sites("site-promote", site, {}, **rest)


@click.command(short_help="Make a site a replica of the site that accepts writes.")
@site_argument
@click.option(
    "--clone",
    is_flag=True,
    help="Copy all data from the active site, even if SITE could catch up by replication. With this option, the "
    "command continues even if it cannot store SITE's unreplicated writes in a file.",
)
@operation_options
def rejoin(site: str, clone: bool, **rest: Any) -> None:
    """Make SITE a replica of the active site again, for example after a disaster.

    The active site is the site that accepts writes. To rejoin all databases
    and file shares at a site, give a value of the nodes' `site` field as
    SITE, such as `east`. To rejoin a single database or share, give the name
    of its topology entry for that site, such as `main`.

    Caches and shares resume replication without this command. For a share,
    the command waits until SITE has a complete copy of the files.

    If a database at SITE has writes that the active site lacks, the command
    saves these writes to a file, and lists the affected tables. The command
    then moves the database's files aside, and copies all data from the active
    site. If the command is interrupted, run it again.

    \b
    cluster site rejoin east --dry-run     show the state, and the number of unreplicated writes
    cluster site rejoin east
    """
    run_on_sites("site-rejoin", site, {"clone": clone}, **rest)


@click.command(short_help="Show the unreplicated writes that `rejoin` exported.")
@site_argument
@click.option(
    "--sql",
    is_flag=True,
    help="Print the most recent file of saved writes as SQL. Lines that start with ### show the changed rows.",
)
@cluster_option
@output_option
def writes(site: str, sql: bool, cluster: Path, output: str) -> None:
    """List SITE's writes that never reached the active site. `cluster site rejoin` saved them to a file.

    Review the writes before you apply them to the active site (the site that
    now accepts writes). A saved UPDATE can overwrite newer data, and a saved
    INSERT fails if another row now has the same key.

    For a file share, the command lists the files that `cluster site rejoin`
    replaced or deleted on SITE. Not every listed file contains changes that
    the active site lacks. Some are merely old versions of files that changed
    on the active site.

    \b
    cluster site writes main                                  list the tables and the number of rows
    cluster site writes main --sql | grep '^###'              show every changed row
    cluster site writes main --sql | cluster db shell main-west    apply the writes to the active site
    """
    from cluster_cli.control.database.live import LiveDatabase
    from cluster_cli.control.database.sites.extra_writes import print_file, saved_writes, summary_lines
    from cluster_cli.control.shares.live import LiveShare
    from cluster_cli.control.table import find_site_targets
    from cluster_cli.render.workspace import Workspace

    workspace = Workspace.open(cluster)
    name, *others = (target.live.name for target in find_site_targets(workspace, "site-rejoin", site))
    if others:
        raise click.UsageError(f"{site} has several databases or shares; name one: {', '.join([name, *others])}")
    if name not in workspace.topology.databases:
        if sql:
            raise click.UsageError(f"{name} is a share, and --sql is only for databases")
        show_saved_files(LiveShare(name, workspace.topology.shares[name], workspace), output)
        return
    live = LiveDatabase(
        name, workspace.topology.databases[name], workspace, report=lambda _, text: click.echo(text, err=True)
    )
    saved = saved_writes(live)
    if sql:
        click.get_current_context().exit(int(print_file(live, *saved[0]) != 0))
    if output == "json":
        rows = [{"node": node, **entry} for node, entry in saved]
        click.echo(json.dumps({"schema_version": 1, "database": name, "saved": rows}, indent=1))
    else:
        click.echo("\n".join(line for node, entry in saved for line in summary_lines(node, entry)))
        click.echo(f"next: cluster site writes {name} --sql | grep '^###'", err=True)


def show_saved_files(live: "LiveShare", output: str) -> None:
    """List the files that were saved when a share's site rejoined. Raises ClusterError if there are none."""
    from cluster_cli.base.errors import ClusterError
    from cluster_cli.control.shares.copies import saved_files, summary_lines

    if not (saved := saved_files(live)):
        hint = f"files are saved when a site becomes a replica; to wait for that: cluster site rejoin {live.name}"
        raise ClusterError(f"no files of {live.name} have been saved", hint=hint)
    if output == "json":
        rows = [{"folder": folder, "files": files} for folder, files in saved.items()]
        click.echo(json.dumps({"schema_version": 1, "share": live.name, "saved": rows}, indent=1))
    else:
        click.echo("\n".join(summary_lines(live, saved)))
        click.echo(
            "next: copy the files that you need into the share, through a mount at the active site", err=True
        )


def run_on_sites(
    verb: "SiteVerb", site: str, options: Mapping[str, Any], *, cluster: Path, dry: bool, yes: bool, **_: str
) -> None:
    """Run a command on each service that `site` names. With JSON output, each result is printed as an event."""
    from cluster_cli.control.operation import Request
    from cluster_cli.operations.site_changes import change_site

    change_site(cluster, site, Request(verb, options, yes=yes, dry=dry))
