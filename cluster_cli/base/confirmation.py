"""Ask the user to confirm an irreversible action by typing a name."""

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
    typed = read_piped_answer() if input_available() else ask(f"{consequence}; type {name} to continue")
    if typed is None:
        reason = f"{consequence}, and there is no terminal to ask for confirmation"
        raise ClusterError("nothing was done", why=reason, hint="add --yes to continue", code=Exit.USAGE)
    if typed != name:
        raise ClusterError(
            "nothing was done",
            why=f'you typed "{typed}" instead of "{name}"',
            hint="run the command again, or add --yes",
            code=Exit.USAGE,
        )


def input_available() -> bool:
    """Return whether standard input can be read without waiting. For a terminal, return False."""
    if sys.stdin is None:
        return True
    try:
        return not sys.stdin.isatty() and bool(select.select([sys.stdin], [], [], 0)[0])
    except (io.UnsupportedOperation, ValueError):  # reading does not block if stdin is closed or not a file
        return True


def read_piped_answer() -> str | None:
    """Return the next line of standard input, or None at the end of the input."""
    try:
        line = sys.stdin.readline()
    except (AttributeError, ValueError):  # standard input is missing or closed
        return None
    return line.strip() if line else None


def ask(question: str) -> str | None:
    """Prompt the user, and return the answer. Return None at the end of standard input. Ctrl-C raises Abort."""
    try:
        return str(click.prompt(question, default="", show_default=False, err=True))
    except click.Abort:
        if sys.stdin.isatty():
            raise
        click.echo(err=True)  # print a newline after the unanswered prompt
        return None
