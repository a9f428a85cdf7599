"""Output into a pipe whose reader ends early."""

import subprocess
import sys

import pytest

from cluster_cli.commands.closed_pipe import reader_may_end

PROGRAM = """
import click
from cluster_cli.commands.closed_pipe import reader_may_end
with reader_may_end():
    while True:
        click.echo("y")
"""
PIPE = f'set -o pipefail; {sys.executable} -c "$0" | head -n 1'


def test_a_reader_that_ends_early_is_not_an_error() -> None:
    """The command ends with exit code 0 and no message."""
    words = ["bash", "-c", PIPE, PROGRAM]
    done = subprocess.run(words, capture_output=True, text=True, timeout=60, check=False)
    assert (done.returncode, done.stdout, done.stderr) == (0, "y\n", "")


def test_another_broken_pipe_is_an_error() -> None:
    """A broken connection is not mistaken for a reader that ended."""
    with pytest.raises(BrokenPipeError), reader_may_end():
        raise BrokenPipeError
