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

    The node that takes over starts accepting writes only after it has
    received all data from the previous node. If the switchover is not
    possible, nothing changes and the command says why. During a switchover,
    clients lose their connections and must reconnect, which takes one or two
    seconds. You can omit DATABASE if the cluster has only one database. You
    can also omit it if the cluster has no database and only one cache.

    If the new node of a database lags behind, the command waits for it before
    any writes stop. It gives up if that node comes no closer for 10 seconds.

    \b
    cluster switchover main --to db2
    cluster switchover --dry-run           show what would be done
    """
    run_operation("switchover", database, {"to": to}, **rest)
