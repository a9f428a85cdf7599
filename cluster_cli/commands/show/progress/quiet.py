"""Show no progress, and write only one line at the end of the run. The command itself prints any errors."""

import time
from collections.abc import Callable
from types import TracebackType
from typing import TextIO

from cluster_cli.base.events import Event, RunEnded
from cluster_cli.commands.show.progress.board import Board
from cluster_cli.commands.show.progress.text import SafeStream, summary_line


class Quiet:
    """A listener and context manager that writes the summary of a run."""

    def __init__(self, board: Board, stream: TextIO, clock: Callable[[], float] = time.monotonic) -> None:
        self._board, self._out, self._clock = board, SafeStream(stream), clock

    def __call__(self, event: Event) -> None:
        """Update the state with an event. Write the summary after the last event."""
        self._board.take(event, self._clock())
        if isinstance(event, RunEnded):
            self._out.write(f"{summary_line(self._board, event.seconds)}\n")
            self._out.flush()

    def __enter__(self) -> "Quiet":
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        return
