"""Keep the command line as the user gave it, for the history."""

import shlex
from collections.abc import Sequence

import click

KEY = "cluster.given_command"


def remember_command(context: click.Context, args: Sequence[str]) -> None:
    """Keep the arguments of this invocation."""
    context.meta[KEY] = shlex.join(["cluster", *args])


def given_command() -> str:
    """Return the command line that is being carried out, or "" outside a command."""
    context = click.get_current_context(silent=True)
    return str(context.meta.get(KEY, "")) if context else ""
