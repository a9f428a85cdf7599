"""Define the command `cluster recover`."""

from typing import Any

import click

from cluster_cli.commands.database_options import database_argument, operation_options, run_operation


@click.command(short_help="Restart a database after all of its nodes stopped.")
@database_argument
@click.option(
    "--without",
    multiple=True,
    metavar="NODE",
    help="Continue without this node, which is permanently lost. Can be repeated.",
)
@operation_options
def command(database: str | None, without: tuple[str, ...], **rest: Any) -> None:
    """Restart DATABASE after all of its nodes stopped. The node with the latest data starts first.

    The command asks every node for its replication position, and shows the
    positions. If all nodes answer, the command knows which node has the
    latest data, and does not ask for confirmation. When all nodes answer,
    `cluster up` can restart the database, too.

    If a node does not answer, the command aborts, because that node might
    have writes that the other nodes lack. If the node is permanently lost,
    name it with --without. You must then confirm that you accept the loss of
    any such writes.

    \b
    cluster recover main --dry-run         show the position of every node
    cluster recover main --without db2     recover without db2, which is lost
    """
    run_operation("recover", database, {"without": without}, **rest)
