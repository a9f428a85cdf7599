"""Define the command `cluster upgrade`."""

from dataclasses import asdict
from typing import Any

import click

from cluster_cli.commands.options import (
    LazyChoice,
    cluster_option,
    node_option,
    output_option,
    plain_option,
    release_names,
    yes_option,
)


@click.command(short_help="Install updates, one node at a time.")
@click.argument("packages", nargs=-1, metavar="[PACKAGE]...")
@click.option("--all", "everything", is_flag=True, help="Install all updates. Default: only security updates.")
@click.option(
    "--release",
    type=LazyChoice(release_names),
    help="Upgrade to this Debian release, for example `trixie` (Debian 13).",
)
@click.option("--kubernetes", metavar="VERSION", help="Upgrade Kubernetes to this version, for example 1.34.3.")
@node_option
@click.option("--dry-run", "dry", is_flag=True, help="Only show the plan.")
@cluster_option
@yes_option
@plain_option
@output_option
@click.pass_context
def command(context: click.Context, /, output: str, **options: Any) -> None:
    """Install security updates, named packages or a new Debian release, while the cluster stays in service.

    First, the command shows the plan: the current and new versions, the order of the
    nodes, and what clients will notice. You must type the cluster's name to start.

    One node is upgraded at a time. The command takes the node out of the load
    balancers, installs the updates, tests the node's services, and puts the
    node back. Within each service, a node that accepts writes or holds a
    virtual IP is upgraded last. Before that node is upgraded, another node
    takes over its writes or its virtual IP.

    The upgrade stops at the first failure. The failed node is rolled back to
    its previous package versions if the package mirrors still offer those
    versions. To continue after a failure or an interruption, repeat the
    command. Packages on hold (apt-mark hold) are not changed.

    With --release, machines are upgraded in place. If you prefer newly
    installed machines, run `cluster node replace` for each node instead, in
    the order that the plan shows. In a lab (a cluster of containers),
    --release re-creates each node's container, and the new node copies its
    data from the other nodes.

    With --kubernetes, the version is written into the topology, and kubeadm
    upgrades the control plane and then the workers. Each node is drained
    first. No minor version can be skipped, and there is no way back.

    \b
    cluster upgrade --dry-run              show the plan for security updates
    cluster upgrade                        install them
    cluster upgrade nginx openssl          only these packages
    cluster upgrade --all -n web1          all updates, on one node
    cluster upgrade --release trixie       from Debian 12 to Debian 13
    cluster upgrade --kubernetes 1.34.3    from Kubernetes 1.33 to 1.34
    """
    from cluster_cli.commands.show.node_changes import show_json, show_next_command
    from cluster_cli.operations.rolling.upgrade import Upgrade, upgrade

    version = ("kubernetes", wanted.removeprefix("v")) if (wanted := options.pop("kubernetes")) else None
    request = Upgrade(**options, version=version, debug=context.obj.debug)
    if sum(map(bool, (request.packages, request.everything, request.release))) > 1:
        raise click.UsageError("use only one of PACKAGE, --all and --release", context)
    if version and (request.packages or request.everything or request.release or request.nodes):
        raise click.UsageError("--kubernetes upgrades nothing else, and all nodes in their order", context)
    result = upgrade(request)
    if output == "json":
        plan = asdict(result.plan)
        show_json({"verb": "upgrade", **plan, "timeline": result.timeline, "code": 0, "reboots": result.reboots})
    elif result.plan.nodes:
        show_next_command(request, "verify")
