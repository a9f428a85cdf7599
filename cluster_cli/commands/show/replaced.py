"""Show which existing services a run would replace, and which data or work it would lose."""

from collections.abc import Sequence

import click

from cluster_cli.commands.colour import paint
from cluster_cli.contract.holdings import Loss
from cluster_cli.operations.existing import losses
from cluster_cli.operations.existing.consent import HEADING, listed_lines
from cluster_cli.operations.existing.replaced import ReplacedService


def show_losses(found: Sequence[Loss]) -> None:
    """Print a heading and an entry for each loss. Print nothing if there are no losses."""
    if found:
        click.echo("\n".join((paint(losses.HEADING, bold=True), *losses.loss_lines(found))))


def show_replaced(replaced: Sequence[ReplacedService]) -> None:
    """Print a heading and an entry for each service. Print nothing if there are no services."""
    if replaced:
        click.echo("\n".join((paint(HEADING, bold=True), *listed_lines(replaced))))
