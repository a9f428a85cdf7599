"""Define the command `cluster switchover`."""

from typing import Any

import click

from cluster_cli.commands.database_options import database_argument, operation_options, run_operation


@click.command(short_help="Move the writes of a database or cache to another node.")
@database_argument
@click.option("--to", metavar="NODE", help="The node that will accept writes. Default: the most suitable node.")
@operation_options
def command(database: str | None, to: str | None, **rest: Any) -> None:
    """Move the writes to another node, without losing any data. DATABASE can also name a cache.

    The new node accepts writes only after it has all of the old node's data. If the
    switchover is not possible, nothing changes and the command says why. Clients lose
    their connections and must reconnect, which takes one or two seconds. DATABASE is
    optional if the cluster has only one database, or only one cache and no database.

    \b
    cluster switchover main --to db2
    cluster switchover --dry-run           show what would be done
    """
    run_operation("switchover", database, {"to": to}, **rest)
