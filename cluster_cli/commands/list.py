"""Define `cluster list`, which lists the clusters that were used from this machine."""

import json

import click

from cluster_cli.commands.options import output_option


@click.command(name="list", short_help="List your clusters and their topology files.")
@output_option
def command(output: str) -> None:
    """List the clusters that you have used from this machine.

    For each cluster, the command shows the most recent run of a `cluster`
    command, and the path of the topology file.
    """
    from cluster_cli.commands.show.clusters import clusters_table
    from cluster_cli.commands.show.console import show
    from cluster_cli.operations.clusters import clusters_document

    clusters = clusters_document()
    if output == "json":
        click.echo(json.dumps(clusters, indent=1))
    elif clusters["clusters"]:
        show(clusters_table(clusters["clusters"]))
    else:
        click.echo("there are no clusters; to create one, run: cluster init shop --template lab", err=True)
