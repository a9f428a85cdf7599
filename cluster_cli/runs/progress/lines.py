"""Progress as plain lines, for logs and pipes: stages, failures, and a periodic "still running" line."""

import threading
import time
from collections.abc import Callable
from types import TracebackType
from typing import TextIO

from cluster_cli.base.events import Event, RunEnded, StageEnded, StageStarted, Step, TaskEnded, TestEnded
from cluster_cli.runs.history.timing import duration_text, label
from cluster_cli.runs.progress.board import Board, Stage
from cluster_cli.runs.progress.text import SafeStream, clean, failure_head, name_some, summary

HEARTBEAT = 15.0


class Lines:
    """A listener that writes lines such as `  12.3s  stage  text`.

    While it is used as a context manager, it also writes a "still running" line after HEARTBEAT silent seconds.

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
        self._zero = self._said = clock()
        self._lock = threading.RLock()
        self._over = threading.Event()

    def __call__(self, event: Event) -> None:
        """Update the state with an event, and write a line if it is relevant for a log."""
        with self._lock:
            now = self._clock() - self._zero
            self._board.take(event, now)
            match event:
                case StageStarted(needed=True):
                    self._say(event.stage, event.title)
                case Step(node="") | Step(keep=True):
                    self._say(event.stage, self._board.stage(event.stage).doing)
                case TaskEnded(status="failed" | "unreachable", ignored=False):
                    self._say_failure(self._board.stage(event.stage))
                case TaskEnded(status="changed") if self._verbose:
                    action = f" ({event.message})" if event.message else ""
                    self._say(event.stage, f"{event.node}  {label(event.role, event.task)}{action}")
                case TestEnded(outcome="failed"):  # its message is printed at the end, with the cause
                    self._say("verify", f"FAILED {failure_head(self._board.stage('verify').failures[-1])}")
                case TestEnded() if self._verbose and self._board.verb == "verify":
                    self._say("verify", f"{event.outcome} {event.node}  {label(event.role, event.test)}")
                case StageEnded() if self._board.stage(event.stage).needed:
                    stage = self._board.stage(event.stage)
                    self._say(event.stage, _ending(stage, self._board.changes(stage.changed)))
                case RunEnded():
                    self._write(f"{summary(self._board, event.seconds)}\n")

    def beat(self) -> None:
        """Write what the current stage is doing, if nothing was written for a while."""
        with self._lock:
            stage = self._board.running
            if stage and self._board.ended is None and self._clock() - self._said >= HEARTBEAT:
                self._say(stage.name, _busy_with(stage))

    def _say_failure(self, stage: Stage) -> None:
        failure = stage.failures[-1]
        body = "".join(f"\n{'':10}    {line}" for line in clean(failure.message).splitlines())
        self._say(stage.name, f"FAILED {failure_head(failure)}", body)

    def _say(self, stage: str, text: str, body: str = "") -> None:
        self._said = self._clock()
        self._write(f"{self._said - self._zero:7.1f}s  {stage}  {clean(text).replace(chr(10), ' ')}{body}\n")

    def _write(self, text: str) -> None:
        self._out.write(text)
        self._out.flush()

    def __enter__(self) -> "Lines":
        threading.Thread(target=self._beat_until_over, name="heartbeat", daemon=True).start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._over.set()

    def _beat_until_over(self) -> None:
        while not self._over.wait(1.0):
            self.beat()


def _busy_with(stage: Stage) -> str:
    done = f"{sum(stage.tests.values())} checks done" if stage.tests else stage.doing or stage.title
    waits = f", waiting for {name_some(stage.waits_for, 6)}" if stage.waits_for else ""
    return f"still running: {done}{waits}"


def _ending(stage: Stage, changes: str) -> str:
    words = "failed after" if stage.state == "failed" else "done in"
    counts = [changes] if stage.changed else []
    counts += [f"{count} {outcome}" for outcome, count in sorted(stage.tests.items())]
    return ", ".join([f"{words} {duration_text(stage.seconds)}", *counts])
