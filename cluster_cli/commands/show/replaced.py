"""Show which existing services a run would replace, and ask for the user's consent."""

import sys
from collections.abc import Callable, Sequence
from typing import TypeVar

import click

from cluster_cli.base.errors import ClusterError
from cluster_cli.commands.colour import paint
from cluster_cli.operations.existing.consent import Consent, ServicesInUseError
from cluster_cli.operations.existing.services import ReplacedService

T = TypeVar("T")


def show_replaced(replaced: Sequence[ReplacedService], *, err: bool = False) -> None:
    """Print a heading and an entry for each service. Print nothing if there are no services."""
    if replaced:
        click.echo(paint("Services in use that `up` will replace, stop or block:", bold=True), err=err)
    for service in replaced:
        click.echo("\n".join(f"  {line}" for line in str(service).splitlines()), err=err)
        if service.refused:
            click.echo("      `up` refuses to run until it is moved or stopped", err=err)


def run_with_consent(run: Callable[[Consent], T], consent: Consent, *, may_ask: bool) -> T:
    """Call run(consent). If `run` needs consent to replace services, ask on the terminal and call `run` again.

    No lock is held while waiting for the answer. Raises ClusterError if the user does not consent.
    """
    try:
        return run(consent)
    except ServicesInUseError as error:
        if not (may_ask and sys.stdin.isatty() and sys.stderr.isatty()):
            raise
        show_replaced(error.replaced, err=True)
        if not click.confirm("Replace these services? You can restore them with `cluster down`.", err=True):
            hint = "to keep the services, follow the advice above, then run the same command again"
            raise ClusterError("nothing was changed", hint=hint, code=error.code) from None
        return run(Consent(shown=error.replaced))
