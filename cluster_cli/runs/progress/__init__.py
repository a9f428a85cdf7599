"""Progress of a run on standard error: redrawn on a terminal, otherwise plain lines."""

import io
import os
import sys
from collections.abc import Mapping, Sequence
from contextlib import AbstractContextManager
from typing import Literal

from cluster_cli.base.events import Listener
from cluster_cli.runs.progress.board import Board
from cluster_cli.runs.progress.lines import Lines
from cluster_cli.runs.progress.quiet import Quiet

__all__ = ["Board", "Detail", "Lines", "for_stderr"]

Detail = Literal["quiet", "verbose"] | None


def for_stderr(
    estimate: Mapping[str, float] | None = None,
    stage_nodes: Mapping[str, Sequence[str]] | None = None,
    plain: bool = False,
    detail: Detail = None,
) -> AbstractContextManager[Listener]:
    """Return the listener for standard error, as a context manager.

    A terminal with missing or unknown capabilities gets plain lines, and never causes an error.

    Args:
        estimate: The seconds that each stage took in a past run.
        stage_nodes: The nodes of each stage, used to show which nodes the stage's first task is waiting for.
        plain: Whether to write plain lines even on a terminal.
        detail: "verbose" writes a line for every change; "quiet" writes only the result.
    """
    board = Board(estimate or {}, stage_nodes or {})
    stream = sys.stderr or io.StringIO()  # sys.stderr is None if the caller closed it
    if detail == "quiet":
        return Quiet(board, stream)
    dumb = not stream.isatty() or os.environ.get("TERM", "dumb") in ("", "dumb", "unknown")
    if plain or dumb or detail == "verbose":
        return Lines(board, stream, verbose=detail == "verbose")
    from cluster_cli.runs.progress.live import Live  # rich is loaded only if needed

    return Live(board, stream)
