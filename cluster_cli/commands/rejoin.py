"""Define the command `cluster rejoin`."""

from typing import Any

import click

from cluster_cli.commands.database_options import database_argument, operation_options, run_operation
from cluster_cli.commands.options import node_argument


@click.command(short_help="Bring a node back into its database cluster or DRBD resource.")
@node_argument
@database_argument
@click.option("--clone", is_flag=True, help="Copy all data, even if the node could catch up by replication.")
@operation_options
def command(node: str, database: str | None, clone: bool, **rest: Any) -> None:
    """Bring NODE back into its database cluster, for example if it is a former primary or has outdated data.

    The command compares NODE's data with the data of the other nodes. If NODE
    merely lags behind, NODE resumes replication. If NODE has writes that the
    other nodes lack, the command shows those writes, and moves NODE's data
    aside without deleting it. Then the command copies all data from a healthy
    node to NODE, over TLS.

    NODE can also be a standby, which is an extra replica that a database
    lists under `standby` in the topology. If a standby cannot resume
    replication, the command copies all data to it. DATABASE is required if
    NODE is a standby of several databases.

    DATABASE can also be a DRBD resource. The command then connects its two
    copies. After a split brain, NODE is the side whose changes are given up:
    the command first saves NODE's whole copy as an image on NODE.

    \b
    cluster rejoin db1 --dry-run           show the state, and what would be done
    cluster rejoin db1
    """
    run_operation("rejoin", database, {"node": node, "clone": clone}, **rest)
