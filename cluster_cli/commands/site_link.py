"""cluster site cut, cluster site reconnect"""

from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING

import click

from cluster_cli.commands.options import cluster_option

if TYPE_CHECKING:
    from cluster_cli.lab.lab import Lab
    from cluster_cli.render.workspace import Workspace
    from cluster_cli.topology.model import Topology


@click.command(short_help="Cut a site of a lab off from the other sites.")
@cluster_option
@click.argument("site")
def cut(cluster: Path, site: str) -> None:
    """Drop all packets between the nodes at SITE and the nodes at all other sites. Only for labs.

    This machine and nodes without a site still reach every node. The cut lasts until
    `cluster site reconnect`, even if nodes restart, and includes nodes that are stopped
    now. Sites that were cut off before stay cut off. `cluster status` shows a cut as a
    problem. The command does not need `lab.distance` in the topology.
    """
    from cluster_cli.lab.cuts import current_cuts, set_cuts
    from cluster_cli.render.workspace import Workspace, command_line
    from cluster_cli.runs.run import noted
    from cluster_cli.topology.site_addresses import site_names

    workspace = Workspace.open(cluster)
    refuse_existing_machines(workspace)
    refuse_site(workspace.topology, site)
    lab = existing_lab(workspace)
    # The command takes no lock, so that a cut can interrupt another command, as a real outage would.
    with noted(workspace, "site-cut", {"site": site}, locked=False):
        waiting = set_cuts(lab, workspace.topology, current_cuts(lab) | {site})
    others = [other for other in site_names(workspace.topology) if other != site]
    click.echo(f"site {site} is cut off from {', '.join(others)}")
    show_waiting(waiting)
    click.echo(f"next: end the cut: {command_line(workspace, 'site reconnect')}", err=True)


@click.command(short_help="Connect all sites of a lab again.")
@cluster_option
def reconnect(cluster: Path) -> None:
    """End every cut that `cluster site cut` made. Only for labs.

    Stopped nodes are reconnected when they start. The latency and packet loss in `lab.distance` still apply.
    """
    from cluster_cli.lab.cuts import set_cuts
    from cluster_cli.render.workspace import Workspace
    from cluster_cli.runs.run import noted

    workspace = Workspace.open(cluster)
    refuse_existing_machines(workspace)
    lab = existing_lab(workspace)
    with noted(workspace, "site-reconnect", {}, locked=False):
        waiting = set_cuts(lab, workspace.topology, ())
    click.echo("all sites are connected")
    show_waiting(waiting)


def refuse_existing_machines(workspace: "Workspace") -> None:
    """Raise ClusterError if the cluster is not a lab."""
    from cluster_cli.base.errors import ClusterError, Exit

    if not workspace.topology.is_lab:
        raise ClusterError(
            "only the sites of a lab can be cut off and reconnected",
            where=str(workspace.paths.topology),
            why=f"the provider of {workspace.topology.name} is `existing`",
            hint="try it in a copy of the topology with `provider: podman`",
            code=Exit.USAGE,
        )


def refuse_site(topology: "Topology", site: str) -> None:
    """Raise ClusterError if the site is not in the topology, or is its only site."""
    from cluster_cli.base.errors import ClusterError, Exit
    from cluster_cli.topology.problems import did_you_mean
    from cluster_cli.topology.site_addresses import site_names

    sites, more_sites = site_names(topology), "set different values of `site` for the nodes in the topology"
    if site not in sites:
        hint = did_you_mean(site, sites) or more_sites
        raise ClusterError(f'there is no site "{site}"', hint=hint, code=Exit.USAGE)
    if len(sites) < 2:
        raise ClusterError(f"{site} is the only site, so it cannot be cut off", hint=more_sites, code=Exit.USAGE)


def existing_lab(workspace: "Workspace") -> "Lab":
    """Return the lab. Raises ClusterError if it has no nodes, neither running nor stopped."""
    from cluster_cli.base.errors import ClusterError
    from cluster_cli.lab.workspace_lab import lab_of
    from cluster_cli.render.workspace import command_line

    lab = lab_of(workspace)
    if not lab.states():
        raise ClusterError(f"the lab {lab.name} is down", hint=f"start it: {command_line(workspace, 'up')}")
    return lab


def show_waiting(states: Mapping[str, str]) -> None:
    """Print the nodes that do not have the change yet, because they are not running."""
    for node, state in states.items():
        if state == "paused":
            click.echo(f"warning: {node} is paused and keeps its rules; repeat the command when it runs", err=True)
        else:
            click.echo(f"{node} is not running; it gets the change when it starts")
