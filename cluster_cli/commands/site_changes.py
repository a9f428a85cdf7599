"""cluster site switch, promote, rejoin and writes"""

import json
from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any, cast

import click

from cluster_cli.commands.completion import database_names
from cluster_cli.commands.database_options import operation_options
from cluster_cli.commands.options import cluster_option, output_option

if TYPE_CHECKING:
    from cluster_cli.databases.mode import Operation
    from cluster_cli.operations.sites.caches import AtSite

site_argument = click.argument("site", shell_complete=database_names)


@click.command(short_help="Move the writes of a database to its other site, without a loss.")
@site_argument
@operation_options
def switch(site: str, **rest: Any) -> None:
    """Make SITE the active site of its database, without losing any data. Both sites must work.

    SITE is a name under `databases`. It can also be the `site` of nodes: then the command moves each
    database and cache that has a site there.

    The other site stops its writes, SITE applies the last ones and takes over, and the other site
    follows it. Clients must connect again. If the command is interrupted, the nodes finish the move by
    themselves; repeat the command to run the `hook`.

    \b
    cluster site switch main-west          move the writes of database main to its second site
    cluster site switch east               move all databases back to the nodes with `site: east`
    """
    from cluster_cli.operations.sites import caches
    from cluster_cli.operations.sites import switch as operation

    run_on_sites("site-switch", operation, caches.Switch(site), site, {}, **rest)


@click.command(short_help="Let a site take the writes after the other one was lost.")
@site_argument
@operation_options
def promote(site: str, **rest: Any) -> None:
    """Make SITE the active site of its database, although the other site cannot hand over.

    SITE is a name under `databases`, or the `site` of nodes. In the second case, the command also
    promotes the caches there.

    The command shows what SITE has received and how many seconds of writes are probably
    missing. You must type the database's name to confirm. If the other site answers, it is made
    read-only. Otherwise, with a `witness`, the command waits until the other site has stopped by itself.
    If neither is possible, it warns you: switch the other site off before you confirm.

    When the other site is back, `cluster site rejoin` saves the missing writes.

    \b
    cluster site promote west --dry-run    show the state, and what would be missing
    cluster site promote west
    """
    from cluster_cli.operations.sites import caches
    from cluster_cli.operations.sites import promote as operation

    run_on_sites("site-promote", operation, caches.Promotion(site), site, {}, **rest)


@click.command(short_help="Let a site follow the active one again.")
@site_argument
@click.option(
    "--clone",
    is_flag=True,
    help="Always make a new copy of all data. Also continue if the extra writes cannot be saved.",
)
@operation_options
def rejoin(site: str, clone: bool, **rest: Any) -> None:
    """Let SITE follow the active site of its database again, for example after a disaster.

    SITE is a name under `databases`, or the `site` of nodes. Caches follow by themselves.

    If SITE has writes that the active site lacks, the command saves them to a file, and lists the
    tables that they change. It then moves the data of SITE aside, and copies all data from the
    active site. If the command is interrupted, repeat it.

    \b
    cluster site rejoin east --dry-run     show the state, and the number of extra writes
    cluster site rejoin east
    """
    from cluster_cli.operations.sites import rejoin as operation

    run_on_sites("site-rejoin", operation, None, site, {"clone": clone}, **rest)


@click.command(short_help="Show the unreplicated writes that `rejoin` saved.")
@site_argument
@click.option("--sql", is_flag=True, help="Print the latest saved writes as SQL. Lines with ### show each row.")
@cluster_option
@output_option
def writes(site: str, sql: bool, cluster: Path, output: str) -> None:
    """List the writes that `cluster site rejoin` has saved from SITE, because the active site lacked them.

    Read them before you apply them: an update overwrites newer values of its row, and an insert
    fails if its key is in use by now.

    \b
    cluster site writes main                                  the tables, and the number of rows
    cluster site writes main --sql | grep '^###'              every changed row
    cluster site writes main --sql | cluster db shell main-west    apply them to the active site
    """
    from cluster_cli.databases.live import Live
    from cluster_cli.operations.sites.extra_writes import print_file, saved_writes, summary
    from cluster_cli.operations.sites.selection import named_sites
    from cluster_cli.render.workspace import Workspace

    workspace = Workspace.open(cluster)
    name, *others = named_sites(workspace.topology, site)
    if others:
        raise click.UsageError(f"{site} has several databases; name one: {', '.join([name, *others])}")
    live = Live(name, workspace.topology.databases[name], workspace)
    saved = saved_writes(live)
    if sql:
        click.get_current_context().exit(int(print_file(live, *saved[0]) != 0))
    if output == "json":
        rows = [{"node": node, **each} for node, each in saved]
        click.echo(json.dumps({"schema_version": 1, "database": name, "saved": rows}, indent=1))
    else:
        click.echo("\n".join(line for node, each in saved for line in summary(node, each)))
        click.echo(f"next: cluster site writes {name} --sql | grep '^###'", err=True)


def run_on_sites(
    verb: str,
    for_databases: "Operation",
    for_caches: "AtSite | None",
    site: str,
    options: Mapping[str, Any],
    *,
    cluster: Path,
    output: str,
    **rest: bool,
) -> None:
    """Run a command on each database and cache that `site` names. With JSON output, print a document for each."""
    from cluster_cli.databases.operation import Request, operate
    from cluster_cli.operations.sites.selection import caches_at, named_sites
    from cluster_cli.render.workspace import Workspace

    topology = Workspace.open(cluster).topology
    operations = dict.fromkeys(named_sites(topology, site, or_caches=bool(for_caches)), for_databases)
    if for_caches:
        operations |= dict.fromkeys(caches_at(topology, site), cast("Operation", for_caches))
    for name, operation in operations.items():
        result = operate(cluster, Request(verb, name, options, **rest), operation)
        if output == "json":
            click.echo(result.as_json(verb))
