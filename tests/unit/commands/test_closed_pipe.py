"""Output into a pipe whose reader exits early."""

import subprocess
import sys

import pytest

from cluster_cli.commands.closed_pipe import ignore_closed_stdout

PROGRAM = """
import click
from cluster_cli.commands.closed_pipe import ignore_closed_stdout
with ignore_closed_stdout():
    while True:
        click.echo("y")
"""
PIPE = f'set -o pipefail; {sys.executable} -c "$0" | head -n 1'


def test_a_reader_that_exits_early_is_not_an_error() -> None:
    """The command exits with code 0 and no message."""
    args = ["bash", "-c", PIPE, PROGRAM]
    result = subprocess.run(args, capture_output=True, text=True, timeout=60, check=False)
    assert (result.returncode, result.stdout, result.stderr) == (0, "y\n", "")


def test_another_broken_pipe_is_an_error() -> None:
    """A broken connection is not mistaken for a reader that exited."""
    with pytest.raises(BrokenPipeError), ignore_closed_stdout():
        raise BrokenPipeError
