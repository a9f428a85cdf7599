"""Show a run's progress on standard error, as a live display on a terminal or otherwise as plain lines."""

import io
import os
import sys
from collections.abc import Mapping, Sequence
from contextlib import AbstractContextManager, nullcontext

from cluster_cli.base.events import Detail, Listener
from cluster_cli.commands.show.progress.board import Board
from cluster_cli.commands.show.progress.lines import Lines
from cluster_cli.commands.show.progress.waits import Waits

__all__ = ["Board", "Lines", "create_progress_listener"]


def create_progress_listener(
    estimate: Mapping[str, float] | None = None,
    stage_nodes: Mapping[str, Sequence[str]] | None = None,
    plain: bool = False,
    detail: Detail = None,
) -> AbstractContextManager[Listener]:
    """Return the listener for standard error, as a context manager.

    A terminal with missing or unknown capabilities gets plain lines, and never causes an error.

    Args:
        estimate: The seconds that each stage took in a past run.
        stage_nodes: The nodes of each stage. The display names the nodes that a task is waiting for. Without this
            argument, it cannot do so for the first task of a stage, because no node has reported a result yet.
        plain: Whether to write plain lines even on a terminal.
        detail: "verbose" writes a line for every change; "quiet" writes only the result; "waits" also
            writes what a long step is waiting for.
    """
    board = Board(estimate or {}, stage_nodes or {})
    stream = sys.stderr or io.StringIO()  # sys.stderr is None if the caller closed it
    if detail == "quiet":
        return nullcontext(Waits(board, stream))  # it is not entered, so it writes no "still running" lines
    if detail == "waits":
        return Waits(board, stream)
    is_dumb_terminal = not stream.isatty() or os.environ.get("TERM", "dumb") in ("", "dumb", "unknown")
    if plain or is_dumb_terminal or detail == "verbose":
        return Lines(board, stream, verbose=detail == "verbose")
    from cluster_cli.commands.show.progress.live import Live  # rich is loaded only if needed

    return Live(board, stream)
