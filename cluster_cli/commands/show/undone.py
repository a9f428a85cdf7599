"""Show what `cluster down` restored, removed and kept on a node."""

import click

from cluster_cli.base.events import Uninstalled
from cluster_cli.commands.colour import paint


def show_undone(undone: Uninstalled) -> None:
    """Print what was restored on a node, what was removed, and what was kept and why."""
    click.echo(paint(undone.node, bold=True))
    if undone.back:
        click.echo(f"  restored: {', '.join(undone.back)}")
    click.echo(f"  removed: {undone.removed['packages']} packages, {undone.removed['created']} files")
    for text in undone.left:
        click.echo(f"  kept: {text}")
