"""Define `cluster db`, which opens an SQL shell, blocks writes, pauses replication or replaces a node."""

import sys
from pathlib import Path
from typing import Any

import click

from cluster_cli.commands.database_options import database_argument, operation_options, run_operation
from cluster_cli.commands.options import cluster_option, node_argument


@click.group(name="db", short_help="Open an SQL shell, block writes, or swap in a spare.")
def command() -> None:
    """Open an SQL shell on a database, block its writes, or swap one of its nodes for a spare.

    To give a node a new machine under the same name, use `cluster node replace`.

    \b
    cluster db shell                       open an SQL shell on the node that accepts writes
    cluster db fence main                  block all application writes
    cluster db unfence main                allow writes again
    cluster db hold db4                    pause replication on a delayed replica
    cluster db release db4                 resume replication
    cluster db replace db2                 replace db2 with a spare node in the topology
    """


@command.command(short_help="Stop applications from writing to a database.")
@database_argument
@operation_options
def fence(database: str | None, **rest: Any) -> None:
    """Block application writes on every node of DATABASE, until you run `cluster db unfence`.

    The command only makes the servers read-only. No node is isolated or
    stopped, and reads and replication continue. The servers stay read-only
    even after a restart or `cluster up`. While writes are blocked,
    `cluster status` shows the database as "fenced". DATABASE is optional if
    the cluster has only one database.
    """
    run_operation("fence", database, {}, **rest)


@command.command(short_help="Let applications write to a database again.")
@database_argument
@operation_options
def unfence(database: str | None, **rest: Any) -> None:
    """Allow applications to write to DATABASE again. DATABASE is optional if the cluster has only one database."""
    run_operation("unfence", database, {}, **rest)


@command.command(short_help="Stop a delayed replica from applying changes.")
@node_argument
@database_argument
@operation_options
def hold(node: str, database: str | None, **rest: Any) -> None:
    """Stop NODE from applying the changes that it replicates from DATABASE.

    NODE must be listed in the database's `delayed` or `standby` field in the topology.

    Use the command when a harmful statement, such as an accidental DROP
    TABLE, has not been applied on NODE yet. The node still receives changes,
    but does not apply them until you run `cluster db release`. A restart or
    `cluster up` does not end the pause. During the pause, `cluster status`
    shows the node as "held". You can omit DATABASE, unless NODE replicates
    from several databases.
    """
    run_operation("hold", database, {"node": node}, **rest)


@command.command(short_help="Let a delayed replica apply changes again.")
@node_argument
@database_argument
@operation_options
def release(node: str, database: str | None, **rest: Any) -> None:
    """Undo `cluster db hold`: let NODE apply changes from DATABASE again, with its configured delay."""
    run_operation("release", database, {"node": node}, **rest)


@command.command(short_help="Replace a lost database node with a spare node.")
@node_argument
@database_argument
@click.option("--by", metavar="SPARE", help="The spare node to use. Default: the first reachable spare.")
@operation_options
def replace(node: str, database: str | None, by: str | None, **rest: Any) -> None:
    """Replace NODE, which is lost or no longer wanted, with one of the database's spare nodes.

    A spare is a node without data that is listed in the database's `spares`
    field in the topology. This command only edits the topology file: it swaps
    the names of NODE and the spare, and shows the changed lines. The next
    `cluster up` stops the database server on NODE, copies the data to the
    spare, and updates the load balancers. `cluster plan` shows these changes
    in advance. NODE becomes a spare, so you can undo the replacement by
    swapping the names again.

    The command refuses to replace a node that accepts writes. In that case,
    first run `cluster failover` or `cluster switchover`. The command also
    refuses if this machine cannot reach NODE, but other nodes can still reach
    the database server on NODE. Such a server could still acknowledge writes
    after it was replaced.

    \b
    cluster db replace db2 --dry-run       show the state, and which spare would be used
    cluster db replace db2 && cluster up
    """
    run_operation("replace", database, {"node": node, "by": by}, **rest)


@command.command(
    short_help="Open an SQL shell on a database node.", context_settings={"ignore_unknown_options": True}
)
@cluster_option
@click.option("-n", "--node", metavar="NODE", help="Connect to this node. Default: the node that accepts writes.")
@database_argument
@click.pass_context
def shell(context: click.Context, cluster: Path, node: str | None, database: str | None) -> None:
    """Connect to a node of DATABASE through SSH, and start the SQL client as the database's root account.

    The client also reads statements from standard input. `cluster history` records that a shell was opened.

    \b
    cluster db shell main
    echo 'SHOW SCHEMAS' | cluster db shell -n db2
    """
    from cluster_cli.control.database.shell import open_shell

    context.exit(open_shell(cluster, database, node, is_terminal=sys.stdin.isatty()))
