"""Show which existing services a run would replace."""

from collections.abc import Sequence

import click

from cluster_cli.commands.colour import paint
from cluster_cli.operations.existing.consent import HEADING, listed_lines
from cluster_cli.operations.existing.services import ReplacedService


def show_replaced(replaced: Sequence[ReplacedService]) -> None:
    """Print a heading and an entry for each service. Print nothing if there are no services."""
    if replaced:
        click.echo("\n".join((paint(HEADING, bold=True), *listed_lines(replaced))))
