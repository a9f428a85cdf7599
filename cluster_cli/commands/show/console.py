"""Print output to a terminal, a pipe or a log file."""

import os

from rich.console import Console, RenderableType

UNLIMITED_WIDTH = 10_000  # columns


class OutputConsole(Console):
    """A console for standard output or standard error. Without a terminal, lines are not wrapped."""

    def __init__(self, *, stderr: bool = False) -> None:
        super().__init__(stderr=stderr, highlight=False)
        if not self.is_terminal and "COLUMNS" not in os.environ:
            self.width = UNLIMITED_WIDTH

    def on_broken_pipe(self) -> None:
        """Raise BrokenPipeError, which closed_pipe.py handles. Otherwise rich would exit with code 1."""
        raise BrokenPipeError


def show(*parts: RenderableType, stderr: bool = False) -> None:
    """Print text, or anything else that rich can render."""
    console = OutputConsole(stderr=stderr)
    for part in parts:
        console.print(part)
