"""Define the command `cluster schema`."""

import json

import click


@click.command(short_help="Print the JSON Schema of the topology file, for editors.")
def command() -> None:
    """Print the JSON Schema of topology.yml. Editors use it for completion and hover text.

    `cluster init` writes the schema to a file next to topology.yml. The first line of
    topology.yml tells editors the name of that file.
    """
    from cluster_cli.topology.schema import schema

    click.echo(json.dumps(schema(), indent=1))
