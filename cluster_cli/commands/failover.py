"""cluster failover"""

from typing import Any

import click

from cluster_cli.commands.database_options import database_argument, operation_options, run_operation


@click.command(short_help="Promote a replica after the primary was lost.")
@database_argument
@click.option("--to", metavar="NODE", help="The node to promote. Default: the one with the latest data.")
@click.option("--accept-loss", is_flag=True, help="Continue even if acknowledged writes may be lost.")
@operation_options
def command(database: str | None, to: str | None, accept_loss: bool, **rest: Any) -> None:
    """Promote a replica of DATABASE after its primary was lost. Only for databases in mode `replication`.

    The command asks the replicas which changes they have received. The replica
    with the latest data applies all of its changes and becomes the primary. A replica
    that does not answer may have later data, so the command stops unless you use
    --accept-loss. If the database server of the old primary still runs, it is stopped
    first. Afterwards, use `cluster rejoin` to bring the old primary back as a replica.

    The command shows the state of the nodes, and you must type the database's name
    to confirm.

    \b
    cluster failover main --dry-run        show the state, and which node would be promoted
    cluster failover main
    """
    run_operation("failover", database, {"to": to, "accept_loss": accept_loss}, **rest)
