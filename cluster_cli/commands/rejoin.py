"""cluster rejoin"""

from typing import Any

import click

from cluster_cli.commands.database_options import database_argument, operation_options, run_operation
from cluster_cli.commands.options import node_argument


@click.command(short_help="Bring a node back into its database cluster.")
@node_argument
@database_argument
@click.option("--clone", is_flag=True, help="Copy all data, even if the node could catch up by replication.")
@operation_options
def command(node: str, database: str | None, clone: bool, **rest: Any) -> None:
    """Bring NODE back into its database cluster, for example a former primary or a node with outdated data.

    The command compares the data of NODE with that of the other nodes. If NODE is
    only behind, it resumes replication. If NODE has writes that the other nodes lack,
    the command shows those writes, moves the data of NODE aside, and copies all data from
    a healthy node over TLS.

    A standby node (`standby` in the topology) that cannot resume replication also gets a full
    copy. DATABASE is required if NODE is a standby of several databases.

    \b
    cluster rejoin db1 --dry-run           show the state, and what would be done
    cluster rejoin db1
    """
    run_operation("rejoin", database, {"node": node, "clone": clone}, **rest)
