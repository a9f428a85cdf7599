"""Define the command group `cluster site`."""

import click

from cluster_cli.commands import site_changes, site_link


@click.group(name="site", short_help="Move the writes between sites, or cut off a site in a lab.")
def command() -> None:
    """Work with the sites of a cluster. A site consists of the nodes that have the same `site` in the topology.

    If a database is replicated between two sites, only one of the sites
    accepts writes. To "move the writes" means to make the other site accept
    them instead.

    \b
    cluster site switch west               move the writes to west, without losing data
    cluster site promote west              move the writes to west after the other site was lost
    cluster site rejoin east               make east a replica again, and save
                                           its unreplicated writes to a file
    cluster site writes east               show those saved writes
    cluster site cut west                  in a lab: drop all packets to and from other sites
    cluster site reconnect                 reconnect all sites after a cut
    """


command.add_command(site_changes.switch)
command.add_command(site_changes.promote)
command.add_command(site_changes.rejoin)
command.add_command(site_changes.writes)
command.add_command(site_link.cut)
command.add_command(site_link.reconnect)
