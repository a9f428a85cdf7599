"""Define `cluster failover`, which promotes a replica after the primary was lost."""

from typing import Any

import click

from cluster_cli.commands.database_options import database_argument, operation_options, run_operation


@click.command(short_help="Promote a replica after the primary was lost.")
@database_argument
@click.option("--to", metavar="NODE", help="The node to promote. Default: the replica with the latest data.")
@click.option("--accept-loss", is_flag=True, help="Continue even if acknowledged writes may be lost.")
@operation_options
def command(database: str | None, to: str | None, accept_loss: bool, **rest: Any) -> None:
    """Promote a replica of DATABASE after its primary was lost. The database's mode must be `replication`.

    The command asks the replicas which changes they have received. The
    replica with the latest data applies all the changes that it has received,
    and becomes the primary. A replica that does not answer might have even
    newer data. If that is possible, the command aborts. To continue anyway,
    use --accept-loss.

    If the old primary's database server is still running, the command stops
    that server before it promotes the replica. Afterwards, use
    `cluster rejoin` to bring the old primary back as a replica.

    The command shows the state of the nodes, and you must type the database's name
    to confirm.

    \b
    cluster failover main --dry-run        show the state, and which node would be promoted
    cluster failover main
    """
    run_operation("failover", database, {"to": to, "accept_loss": accept_loss}, **rest)
