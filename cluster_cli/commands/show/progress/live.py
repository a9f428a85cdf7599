"""Show progress on a terminal: one line per stage, redrawn in place, with failures below their stage."""

import threading
import time
from collections.abc import Callable, Iterator
from types import TracebackType
from typing import TextIO

from rich.console import Console, Group
from rich.live import Live as Redrawn
from rich.text import Text

from cluster_cli.base.events import Event, RunEnded
from cluster_cli.commands.show.progress.board import Board, Failure, Stage, State
from cluster_cli.commands.show.progress.text import (
    SafeStream,
    Symbols,
    failure_heading,
    fit_names,
    strip_controls,
    summary_line,
    symbols_for,
)
from cluster_cli.runs.history.timing import duration_text

STYLES: dict[State, str] = {"waiting": "dim", "running": "bold cyan", "done": "green", "failed": "bold red"}
MESSAGE_LINES = 3


class Live:
    """A listener and context manager that displays a run on a terminal.

    The cursor is never hidden, because it would stay hidden after a kill -9. Standard output is not used.
    """

    def __init__(
        self,
        board: Board,
        stream: TextIO,
        clock: Callable[[], float] = time.monotonic,
        console: Console | None = None,
    ) -> None:
        self._console = console or Console(
            file=SafeStream(stream),  # type: ignore[arg-type]
            force_terminal=True,
            highlight=False,
        )
        self._board, self._clock, self._start_time = board, clock, clock()
        self._marks = symbols_for(self._console.encoding)
        self._lock = threading.RLock()
        self._live = Redrawn(
            console=self._console,
            get_renderable=self.render,
            refresh_per_second=8,
            redirect_stdout=False,
        )

    def __call__(self, event: Event) -> None:
        """Update the state with an event. The next redraw shows it."""
        with self._lock:
            self._board.take(event, self._clock() - self._start_time)

    def render(self) -> Group:
        """Return the current display. Every line is truncated to the width of the terminal."""
        with self._lock:
            now = self._board.ended.seconds if self._board.ended else self._clock() - self._start_time
            lines = list(_display_lines(self._board, now, self._marks, self._max_failures(), self._console.width))
        for line in lines:
            _truncate_line(line, self._console.width, self._marks)
        return Group(*lines)

    def _max_failures(self) -> int:
        """Return how many failures to show per stage: as many as fit on the screen, or all if the run is over."""
        free_lines = self._console.height - len(self._board.stages) - 6
        return 10_000 if self._board.ended else max(free_lines // (MESSAGE_LINES + 1), 1)

    def __enter__(self) -> "Live":
        self._live.start()
        self._console.show_cursor(True)
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        if self._board.ended is None:
            code = 130 if kind is not None and issubclass(kind, KeyboardInterrupt) else 1
            self(RunEnded(code, self._clock() - self._start_time))
        self._live.stop()


def _display_lines(board: Board, now: float, marks: Symbols, limit: int, width: int) -> Iterator[Text]:
    yield _header(board, now, marks)
    name_width = max([len(name) for name in board.stages], default=0)
    for stage in board.stages.values():
        yield _stage_line(stage, now, marks, name_width, board.changes(stage.changed))
        if stage.state == "running":
            yield from _activity_lines(stage, marks, width)
        yield from (Text(f"  {strip_controls(note)}", style="dim") for note in stage.notes[:limit])
        if not (stage.tests and board.ended):  # after the run, failed checks are printed grouped by cause
            yield from _failure_lines(stage.failures, marks, limit, MESSAGE_LINES * (not stage.tests))
    if board.ended:
        yield Text(summary_line(board, now), style="bold green" if board.ended.code == 0 else "bold red")


def _header(board: Board, now: float, marks: Symbols) -> Text:
    run = board.started
    line = Text().append(f"cluster {run.verb}  {run.cluster}" if run else "cluster", style="bold")
    if run and not board.ended:
        line.append(f"  {marks.dot}  {len(run.nodes)} nodes  {marks.dot}  {duration_text(now)}")
        remaining = board.remaining(now)
        if remaining is not None:
            line.append(f" of about {duration_text(now + remaining)}", style="dim")
    return line


def _stage_line(stage: Stage, now: float, marks: Symbols, width: int, changes: str) -> Text:
    line = Text().append(f"{marks.states[stage.state]} ", style=STYLES[stage.state])
    line.append(f"{stage.name:{width}}  ", style="bold" if stage.state == "running" else "")
    if stage.state == "waiting":
        return line
    line.append(f"{duration_text(stage.elapsed(now)) if stage.needed else 'unchanged':>12}  ")
    if stage.changed:
        line.append(f"{changes}  ", style="yellow")
    if stage.tests["passed"]:
        line.append(f"{stage.tests['passed']} passed  ", style="green")
    if stage.tests["failed"]:
        line.append(f"{stage.tests['failed']} failed  ", style="red")
    line.append(strip_controls(stage.title), style="dim")
    return line


def _activity_lines(stage: Stage, marks: Symbols, width: int) -> Iterator[Text]:
    if not stage.doing:
        return
    line = Text("  ").append(" ".join(strip_controls(stage.doing).split()), style="cyan")
    if stage.waits_for:
        head = f"  {marks.dot} waiting for "
        nodes = fit_names(stage.waits_for, width - line.cell_len - len(head))
        _truncate_line(line, width - len(head) - len(nodes), marks)
        line.append(head + nodes, style="dim")
    yield line


def _failure_lines(failures: list[Failure], marks: Symbols, limit: int, max_lines: int) -> Iterator[Text]:
    for failure in failures[:limit]:
        yield Text(f"  {marks.states['failed']} {failure_heading(failure)}", style="red")
        message = [line for line in strip_controls(failure.message).splitlines() if line.strip()]
        yield from (Text(f"      {line}") for line in message[:max_lines])
    if len(failures) > limit:
        yield Text(f"    and {len(failures) - limit} more", style="red")


def _truncate_line(line: Text, width: int, marks: Symbols) -> None:
    """Truncate a line to the width of the terminal, because a wrapped line would break the redraw."""
    line.no_wrap, line.overflow = True, "crop"
    if line.cell_len > width:
        keep = max(width - len(marks.more), 0)
        line.truncate(keep, overflow="crop")
        line.append(marks.more[:width])
