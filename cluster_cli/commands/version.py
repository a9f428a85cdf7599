"""Define the command `cluster version`."""

import click

from cluster_cli import __version__


@click.command(short_help="Print the version.")
def command() -> None:
    """Print the version of this program, as `cluster --version` does."""
    click.echo(f"cluster, version {__version__}")
