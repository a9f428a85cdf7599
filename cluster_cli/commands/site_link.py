"""Define the commands `cluster site cut` and `cluster site reconnect`."""

from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING

import click

from cluster_cli.commands.options import cluster_argument, cluster_option

if TYPE_CHECKING:
    from cluster_cli.providers.interface import Provider
    from cluster_cli.render.workspace import Workspace
    from cluster_cli.topology.model import Topology


@click.command(short_help="Disconnect one site of a lab from the other sites.")
@cluster_option
@click.argument("site")
def cut(cluster: Path, site: str) -> None:
    """Drop all packets between the nodes at SITE and the nodes at all other sites. This works only in a lab.

    This machine, and any nodes without a site, can still reach every node.
    SITE stays disconnected until you run `cluster site reconnect`, even if
    nodes restart. Nodes that are currently stopped are disconnected when they
    start. Sites that you disconnected earlier stay disconnected.
    `cluster status` reports a disconnected site as a problem.

    A lab is a cluster of containers on this machine. The command works
    whether or not the lab simulates latency between its sites (`lab.distance`
    in the topology).
    """
    from cluster_cli.render.workspace import Workspace, command_line
    from cluster_cli.runs.run import record_command
    from cluster_cli.topology.site_addresses import site_names

    workspace = Workspace.open(cluster)
    refuse_existing_machines(workspace)
    refuse_invalid_site(workspace.topology, site)
    lab = existing_lab(workspace)
    # Take no lock: like a real outage, a cut must be possible while another command is running.
    with record_command(workspace, "site-cut", {"site": site}, locked=False):
        pending = lab.set_cuts(lab.cuts() | {site})
    others = [other for other in site_names(workspace.topology) if other != site]
    click.echo(f"site {site} is cut off from {', '.join(others)}")
    show_pending_nodes(pending)
    click.echo(f"next: reconnect the sites: {command_line(workspace, 'site reconnect')}", err=True)


@click.command(short_help="Connect all sites of a lab again.")
@cluster_argument
def reconnect(cluster: Path) -> None:
    """Reconnect every site that `cluster site cut` has cut off. This works only in a lab.

    Stopped nodes are reconnected when they start. If the topology simulates
    latency or packet loss between the sites (`lab.distance`), that simulation
    continues.
    """
    from cluster_cli.render.workspace import Workspace
    from cluster_cli.runs.run import record_command

    workspace = Workspace.open(cluster)
    refuse_existing_machines(workspace)
    lab = existing_lab(workspace)
    with record_command(workspace, "site-reconnect", {}, locked=False):
        pending = lab.set_cuts(())
    click.echo("all sites are connected")
    show_pending_nodes(pending)


def refuse_existing_machines(workspace: "Workspace") -> None:
    """Raise ClusterError if the provider cannot cut the links between sites."""
    from cluster_cli.base.errors import ClusterError, Exit

    if not workspace.topology.traits.simulates_sites:
        raise ClusterError(
            "only the sites of a lab can be cut off and reconnected",
            where=str(workspace.paths.topology),
            why=f"the provider of {workspace.topology.name} is `{workspace.topology.provider}`",
            hint="try the command on a copy of the topology with `provider: podman`",
            code=Exit.USAGE,
        )


def refuse_invalid_site(topology: "Topology", site: str) -> None:
    """Raise ClusterError if the site is not in the topology, or is the only site."""
    from cluster_cli.base.errors import ClusterError, Exit
    from cluster_cli.topology.problems import did_you_mean
    from cluster_cli.topology.site_addresses import site_names

    sites, add_sites_hint = site_names(topology), "set different values of `site` for the nodes in the topology"
    if site not in sites:
        hint = did_you_mean(site, sites) or add_sites_hint
        raise ClusterError(f'there is no site "{site}"', hint=hint, code=Exit.USAGE)
    if len(sites) < 2:
        raise ClusterError(
            f"{site} is the only site, so it cannot be cut off", hint=add_sites_hint, code=Exit.USAGE
        )


def existing_lab(workspace: "Workspace") -> "Provider":
    """Return the lab's provider. Raises ClusterError if the lab has neither running nor stopped nodes."""
    from cluster_cli.base.errors import ClusterError
    from cluster_cli.providers.loading import open_provider
    from cluster_cli.render.workspace import command_line

    lab = open_provider(workspace)
    if not lab.states():
        raise ClusterError(
            f"the lab {workspace.topology.name} is down", hint=f"start it: {command_line(workspace, 'up')}"
        )
    return lab


def show_pending_nodes(states: Mapping[str, str]) -> None:
    """Print the nodes that are not running, and so have not loaded the new packet filter rules."""
    for node, state in states.items():
        if state == "paused":
            click.echo(
                f"warning: {node} is paused, so the change is not applied; resume it and repeat the command",
                err=True,
            )
        else:
            click.echo(f"{node} is not running; it will apply the change when it starts")
