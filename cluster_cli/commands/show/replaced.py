"""Show services in use that a run would replace, and ask for consent."""

import sys
from collections.abc import Callable, Sequence
from typing import TypeVar

import click

from cluster_cli.base.errors import ClusterError
from cluster_cli.commands.colour import paint
from cluster_cli.operations.existing.consent import Consent, ServicesInUseError
from cluster_cli.operations.existing.services import Replaced

T = TypeVar("T")


def show_replaced(replaced: Sequence[Replaced], *, err: bool = False) -> None:
    """Print an entry for each service; nothing if there are none."""
    if replaced:
        click.echo(paint("Services in use that `up` replaces or shuts off:", bold=True), err=err)
    for each in replaced:
        click.echo("\n".join(f"  {line}" for line in str(each).splitlines()), err=err)


def run_with_consent(run: Callable[[Consent], T], consent: Consent, *, may_ask: bool) -> T:
    """Run a function that may need consent. If it does, ask on the terminal and run it again.

    No lock is held while waiting for the answer. Raises ClusterError if the user does not consent.
    """
    try:
        return run(consent)
    except ServicesInUseError as error:
        if not (may_ask and sys.stdin.isatty() and sys.stderr.isatty()):
            raise
        show_replaced(error.replaced, err=True)
        if not click.confirm("Replace them? `cluster down` restores them.", err=True):
            hint = "keep them as described above, then run the same command again"
            raise ClusterError("nothing was changed", hint=hint, code=error.code) from None
        return run(Consent(shown=error.replaced))
