"""Show progress as plain lines, for logs and pipes: stages, failures, and a periodic "still running" line."""

import threading
import time
from collections.abc import Callable
from types import TracebackType
from typing import TextIO

from cluster_cli.base.events import Event, RunEnded, StageEnded, StageStarted, Step, TaskEnded, TestEnded
from cluster_cli.commands.show.progress.board import Board, Stage
from cluster_cli.commands.show.progress.text import (
    SafeStream,
    abbreviate_names,
    failure_heading,
    strip_controls,
    summary_line,
)
from cluster_cli.runs.history.timing import duration_text, task_label

HEARTBEAT_SECONDS = 15.0


class Lines:
    """A listener that writes lines such as `  12.3s  stage  text`.

    As a context manager, it also writes a "still running" line after HEARTBEAT_SECONDS without output.

    Args:
        verbose: Whether to also write a line for each change, and a line for each check of `cluster verify`.
    """

    def __init__(
        self,
        board: Board,
        stream: TextIO,
        clock: Callable[[], float] = time.monotonic,
        *,
        verbose: bool = False,
    ) -> None:
        self._board, self._out, self._clock, self._verbose = board, SafeStream(stream), clock, verbose
        self._start_time = self._last_line_at = clock()
        self._lock = threading.RLock()
        self._stopped = threading.Event()

    def __call__(self, event: Event) -> None:
        """Update the state with an event, and write a line if it is relevant for a log."""
        with self._lock:
            now = self._clock() - self._start_time
            self._board.take(event, now)
            match event:
                case StageStarted(needed=True):
                    self._write_line(event.stage, event.title)
                case Step(node="") | Step(keep=True):
                    self._write_line(event.stage, self._board.stage(event.stage).doing)
                case TaskEnded(status="failed" | "unreachable", ignored=False):
                    self._write_failure(self._board.stage(event.stage))
                case TaskEnded(status="changed") if self._verbose:
                    action = f" ({event.message})" if event.message else ""
                    self._write_line(event.stage, f"{event.node}  {task_label(event.role, event.task)}{action}")
                case TestEnded(outcome="failed"):  # the failure's message and cause are printed after the run
                    self._write_line(
                        "verify", f"FAILED {failure_heading(self._board.stage('verify').failures[-1])}"
                    )
                case TestEnded() if self._verbose and self._board.verb == "verify":
                    self._write_line(
                        "verify", f"{event.outcome} {event.node}  {task_label(event.role, event.test)}"
                    )
                case StageEnded() if self._board.stage(event.stage).needed:
                    stage = self._board.stage(event.stage)
                    self._write_line(event.stage, _stage_result_text(stage, self._board.changes(stage.changed)))
                case RunEnded():
                    self._write(f"{summary_line(self._board, event.seconds)}\n")

    def write_heartbeat(self) -> None:
        """Write the activity of each running stage, if nothing was written for a while."""
        with self._lock:
            if self._board.ended is None and self._clock() - self._last_line_at >= HEARTBEAT_SECONDS:
                for stage in self._board.running:
                    self._write_line(stage.name, _heartbeat_text(stage))

    def _write_failure(self, stage: Stage) -> None:
        failure = stage.failures[-1]
        body = "".join(f"\n{'':10}    {line}" for line in strip_controls(failure.message).splitlines())
        self._write_line(stage.name, f"FAILED {failure_heading(failure)}", body)

    def _write_line(self, stage: str, text: str, body: str = "") -> None:
        self._last_line_at = self._clock()
        elapsed = self._last_line_at - self._start_time
        self._write(f"{elapsed:7.1f}s  {stage}  {strip_controls(text).replace(chr(10), ' ')}{body}\n")

    def _write(self, text: str) -> None:
        self._out.write(text)
        self._out.flush()

    def __enter__(self) -> "Lines":
        threading.Thread(target=self._heartbeat_loop, name="heartbeat", daemon=True).start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._stopped.set()

    def _heartbeat_loop(self) -> None:
        while not self._stopped.wait(1.0):
            self.write_heartbeat()


def _heartbeat_text(stage: Stage) -> str:
    activity = f"{sum(stage.tests.values())} checks done" if stage.tests else stage.doing or stage.title
    waiting = f", waiting for {abbreviate_names(stage.waits_for, 6)}" if stage.waits_for else ""
    return f"still running: {activity}{waiting}"


def _stage_result_text(stage: Stage, changes: str) -> str:
    prefix = "failed after" if stage.state == "failed" else "done in"
    counts = [changes] if stage.changed else []
    counts += [f"{count} {outcome}" for outcome, count in sorted(stage.tests.items())]
    return ", ".join([f"{prefix} {duration_text(stage.seconds)}", *counts])
