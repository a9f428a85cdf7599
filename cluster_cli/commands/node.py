"""Define `cluster node`, which adds, removes, replaces and drains nodes."""

from collections.abc import Callable
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from cluster_cli.commands.completion import node_names
from cluster_cli.commands.options import (
    LazyChoice,
    cluster_option,
    node_argument,
    output_option,
    plain_option,
    release_names,
    yes_option,
)

if TYPE_CHECKING:
    from cluster_cli.operations.rolling.changes import Options, Result

nodes_argument = click.argument("nodes", nargs=-1, required=True, metavar="NODE...", shell_complete=node_names)


def change_options[Function: Callable[..., Any]](function: Function) -> Function:
    """Add the options of all commands that change nodes: -C, --dry-run, --no-apply, -y, --plain, -o."""
    dry_run_option = click.option(
        "--dry-run", "dry", is_flag=True, help="Only show the changes to the topology file."
    )
    apply_option = click.option(
        "--apply/--no-apply",
        "applying",
        default=True,
        help="Apply the topology to the nodes, as `cluster up` does (default). With --no-apply, only change the "
        "file, and contact no node.",
    )
    for option in (output_option, plain_option, yes_option, apply_option, dry_run_option, cluster_option):
        function = option(function)
    return function


def run_change[Request: "Options"](
    operation: "Callable[[Request], Result]", kind: type[Request], /, output: str, **options: Any
) -> None:
    """Run an operation with a request of this kind, print its result, and exit."""
    from cluster_cli.commands.show.node_changes import show_result

    context = click.get_current_context()
    request = kind(**options, debug=context.obj.debug)
    context.exit(show_result(request, operation(request), output))


@click.group(name="node", short_help="Add, remove, replace and drain nodes.")
def command() -> None:
    """Add, remove, replace and drain nodes, without editing the topology file by hand.

    Most subcommands edit the topology file, show the changed lines, and then
    apply the new topology to the nodes, as `cluster up` does. The file's
    comments and formatting are preserved. If the new topology would not be
    valid, nothing is changed, and the command shows the reasons. To resume an
    interrupted command, run it again.

    \b
    cluster node drain web1                stop sending new requests to web1
    cluster node undrain web1              let web1 serve clients again
    cluster node add web4 --like web3      add a node with the services of web3
    cluster node remove web3               remove web3 from the cluster; in a lab, delete it
    cluster node remove web3 --dry-run     show what would change in the file
    cluster node replace web3              give web3 a new machine (in a lab, a new container)
    """


@command.command(short_help="Stop sending new requests to nodes.")
@nodes_argument
@change_options
def drain(**options: Any) -> None:
    """Stop sending new requests to NODE, for example to repair it. Its load balancing weight is kept.

    Requests in progress are completed. Clients that have a sticky session on
    the node continue to use the node. If NODE is a load balancer, it gives
    open connections two seconds to finish, and then passes its virtual IPs to
    another load balancer. New connections wait during those two seconds. The
    node stays drained until you run `cluster node undrain`.

    The load balancers are changed first. Then the command applies the rest of
    the topology, and tests the nodes.

    The command refuses to drain a node that accepts the writes for a database
    or cache. It also refuses if one of NODE's services would have no
    remaining node to serve clients.

    \b
    cluster node drain web1 && cluster ssh web1 -- sudo reboot
    cluster node undrain web1
    """
    from cluster_cli.operations.rolling.drain import Drain, set_drained

    run_change(set_drained, Drain, drained=True, **options)


@command.command(short_help="Let drained nodes serve clients again.")
@nodes_argument
@change_options
def undrain(**options: Any) -> None:
    """Undo `cluster node drain`: let NODE serve clients again, with its previous load balancing weight."""
    from cluster_cli.operations.rolling.drain import Drain, set_drained

    run_change(set_drained, Drain, drained=False, **options)


@command.command(short_help="Add nodes, optionally with the services of an existing node.")
@click.argument("nodes", nargs=-1, metavar="NODE...", shell_complete=node_names)
@click.option(
    "--like",
    metavar="NODE",
    shell_complete=node_names,
    help="Give the new node the services and settings of this existing node. Default: the new node has no "
    "services.",
)
@click.option(
    "--address",
    metavar="ADDRESS",
    help="Address of the first new node. Further nodes get the next addresses. Required for existing machines.",
)
@click.option(
    "--site",
    metavar="SITE",
    help="Location of the new node, such as a rack or a datacenter. Default: the site of the node that --like "
    "names.",
)
@click.option(
    "--inventory",
    type=click.Path(exists=True, path_type=Path),
    help="Add machines from an Ansible inventory or a Terraform state file. NODE then names a machine or a group "
    "in that file. Without NODE, all machines that are not in the topology yet are added.",
)
@change_options
def add(**options: Any) -> None:
    """Add NODE to the cluster. In a lab, its container is created.

    With --like, the new node gets the services and settings of an existing
    node. Settings that are specific to one machine are not copied: the
    addresses, interfaces, routes, host key and SSH host, and the topology
    fields `take_over` and `drained`. The new node gets no traffic until its
    services are healthy.

    \b
    cluster node add web4 --like web3                              in a lab
    cluster node add web4 --like web3 --address 10.0.0.24          an existing machine
    cluster node add db4 db5 --like db3 --address 10.0.0.34        at 10.0.0.34 and 10.0.0.35
    cluster node add spare1 --address 10.0.0.40 --site dc2         without services
    cluster node add --inventory terraform.tfstate --like web3     all new machines in a Terraform state
    """
    from cluster_cli.operations.rolling.adding import Addition, add_nodes

    if options["inventory"] and options["address"]:
        raise click.UsageError("the addresses come from --inventory; remove --address")
    if not (options["inventory"] or options["nodes"]):
        raise click.UsageError("Missing argument 'NODE...'.")
    run_change(add_nodes, Addition, **options)


@command.command(short_help="Remove nodes from all their services and from the cluster.")
@nodes_argument
@change_options
def remove(**options: Any) -> None:
    """Remove NODE from the topology. You must type its name to confirm.

    In a lab (a cluster of containers), the other nodes first take over NODE's
    work. Then NODE's container is deleted with its data. The same happens to
    a virtual machine that `cluster` created, but you must type the cluster's
    name instead.

    On a machine that you provided, NODE's services stop after the other nodes
    have taken over. Then the command uninstalls what `cluster up` installed
    there, as `cluster down` does, and lists what remains, such as databases.
    If the machine does not answer, the command leaves it unchanged, and lists
    the services that remain on it.

    Unlike `cluster down`, this command does not restart the services that ran
    on the machine before `cluster up` replaced them. If they were restarted,
    the machine's original keepalived could claim virtual IPs that the cluster
    still uses.

    The command refuses if NODE accepts the writes for a database or cache, if NODE might have
    the only remaining copy of a service's data, or if a service needs NODE for its quorum. To
    replace a database node, add a node to the database's `spares`, and use `cluster db replace`.

    \b
    cluster node remove web3
    cluster node remove db4 db5 -y         remove two nodes, so that an odd number remains
    """
    from cluster_cli.operations.rolling.removal import Removal, remove_nodes

    run_change(remove_nodes, Removal, **options)


@command.command(short_help="Give a node a new machine.")
@node_argument
@click.option(
    "--address",
    metavar="ADDRESS",
    help="Address of the new machine. Not needed if you reinstalled the old machine.",
)
@click.option(
    "--ssh-host",
    "host",
    metavar="ADDRESS",
    help="SSH address of the new machine. Needed with --address if the topology sets `ssh.host` for the node.",
)
@click.option(
    "--release", type=LazyChoice(release_names), help="Operating system of the new node. Default: unchanged."
)
@click.option("--dry-run", "dry", is_flag=True, help="Only show what would be done.")
@cluster_option
@yes_option
@plain_option
@output_option
def replace(address: str | None, host: str | None, release: str | None, **options: Any) -> None:
    """Replace the machine of NODE with a newly installed one. The node keeps its name and services.

    First the other nodes take over: the load balancers stop using NODE, and
    writes move to another node. Then the services are installed on the new
    machine. The new machine copies the data of databases, caches,
    coordination services and file shares from the other nodes. All other data
    on the old machine is lost. The command warns you if the lost data
    includes logs or metrics that NODE collected from the whole cluster. NODE
    serves clients again after its services have been tested. You must type
    the node's name to confirm.

    In a lab (a cluster of containers), NODE's container is deleted and
    created again. The same happens to a virtual machine that `cluster`
    created, but you must type the cluster's name instead.

    On machines that you provided, the services are first uninstalled from the
    old machine, if it still answers. You must also confirm the host key of
    the new machine, as with `cluster trust`.

    The command refuses if NODE has the only copy of some data, or the only
    backups that passed a restore test. It also refuses if a service would
    lose its quorum, or if the other nodes of a service are down. If a service
    runs only on NODE, the replacement interrupts that service, and the
    command warns you about this first.

    \b
    cluster node replace web1                        a new container in a lab, or a reinstalled machine
    cluster node replace web1 --address 10.0.0.31    another machine
    cluster node replace web1 --release trixie       in a lab, with Debian 13
    """
    from cluster_cli.operations.rolling.replacement import Replacement, replace_node

    values = {"address": address, "host": host, "release": release}
    settings = {key: value for key, value in values.items() if value}
    run_change(replace_node, Replacement, settings=settings, **options)
