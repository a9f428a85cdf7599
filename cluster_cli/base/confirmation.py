"""Ask the user to type a name before something that cannot be undone."""

import io
import select
import sys

import click

from cluster_cli.base.errors import ClusterError, Exit


def confirm_name(name: str, consequence: str, yes: bool) -> None:
    """Ask the user to type the name, unless `yes` is set.

    Raises ClusterError (exit 2) if the user types something else, or if no answer can be read.
    """
    if yes:
        return
    typed = piped_answer() if input_available() else ask(f"{consequence}; type {name} to continue")
    if typed is None:
        why = f"{consequence}, and there is no terminal for the confirmation"
        raise ClusterError("nothing was done", why=why, hint="add --yes to continue", code=Exit.USAGE)
    if typed != name:
        raise ClusterError(
            "nothing was done",
            why=f'"{typed}" is not "{name}"',
            hint="run the command again, or add --yes",
            code=Exit.USAGE,
        )


def input_available() -> bool:
    """Return whether standard input is not a terminal, and can be read without waiting."""
    if sys.stdin is None:
        return True
    try:
        return not sys.stdin.isatty() and bool(select.select([sys.stdin], [], [], 0)[0])
    except (io.UnsupportedOperation, ValueError):  # it is closed, or not a file
        return True


def piped_answer() -> str | None:
    """Return the next line of standard input; None at its end."""
    try:
        line = sys.stdin.readline()
    except (AttributeError, ValueError):  # it is missing or closed
        return None
    return line.strip() if line else None


def ask(question: str) -> str | None:
    """Return the answer to a question; None if standard input ends instead. Ctrl-C raises Abort."""
    try:
        return str(click.prompt(question, default="", show_default=False, err=True))
    except click.Abort:
        if sys.stdin.isatty():
            raise
        click.echo(err=True)  # ends the line of the question
        return None
