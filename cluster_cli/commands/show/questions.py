"""Put the questions of an operation to the user."""

import io
import select
import sys

import click

from cluster_cli.base.caller import YES, Question
from cluster_cli.commands.colour import paint


def answer(question: Question, *, may_ask_consent: bool) -> str | None:
    """Return the user's answer, or None if there is none. A typed name can also come through a pipe."""
    if question.kind == "name":
        return read_piped_answer() if input_available() else ask(question.text)
    if question.kind == "secret":
        return str(click.prompt(question.text, hide_input=True, err=True))
    if not (may_ask_consent and sys.stdin.isatty() and sys.stderr.isatty()):
        return None
    if question.heading:
        click.echo(paint(question.heading, bold=True), err=True)
    for line in question.details:
        click.echo(line, err=True)
    return YES if click.confirm(question.text, err=True) else "no"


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
