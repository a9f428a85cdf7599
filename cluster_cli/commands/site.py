"""cluster site"""

import click

from cluster_cli.commands import site_link


@click.group(name="site", short_help="Move databases between sites, or cut a lab's site off.")
def command() -> None:
    """Work with the sites of a cluster. A site consists of the nodes that have the same `site` in the topology.

    \b
    cluster site cut west                  in a lab: drop all packets to and from other sites
    cluster site reconnect                 end the cut
    """


command.add_command(site_link.cut)
command.add_command(site_link.reconnect)
