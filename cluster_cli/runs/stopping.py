"""Stop Ansible on signals.

The first Ctrl-C lets the current task finish. A second Ctrl-C stops Ansible at once.
"""

import signal
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from time import monotonic
from types import FrameType

from cluster_cli.base.events import Event, Step
from cluster_cli.runs.interruption import redirect_terminal_output, use_signal_handler

# The time limit for the current task after SIGTERM or SIGHUP. Unlike after Ctrl-C, no user is there to send a
# second signal.
UNATTENDED_SECONDS = 20
POLL_SECONDS = 0.1  # a signal that the kernel delivers to another thread does not wake the main thread


@dataclass
class StopController:
    """Stops Ansible: after the current task on the first signal, or at once on a second signal or a timeout."""

    stop_file: Path
    emit: Callable[[Event], None]
    signal_count: int = 0
    limit: float = float("inf")
    stage: Callable[[], str] = field(default=lambda: "")
    messages: list[Step] = field(default_factory=list)  # not yet emitted

    def handle_signal(self, number: int, _frame: FrameType | None) -> None:
        """Handle a signal. Only queue the message, because the interrupted code may hold a listener's lock."""
        self.signal_count += 1
        self.stop_file.touch()
        if number == signal.SIGHUP:
            redirect_terminal_output()
        if number != signal.SIGINT:
            self.limit = min(self.limit, monotonic() + UNATTENDED_SECONDS)
        hint = (
            "Ctrl-C again stops at once" if number == signal.SIGINT else f"waiting at most {UNATTENDED_SECONDS} s"
        )
        text = f"stopping after the current task; {hint}" if self.signal_count == 1 else "stopping now"
        self.messages.append(Step(self.stage(), text))

    def emit_messages(self) -> None:
        """Emit the queued messages."""
        while self.messages:
            self.emit(self.messages.pop(0))

    @property
    def must_stop_now(self) -> bool:
        """Whether Ansible must be stopped now."""
        return self.signal_count > 1 or monotonic() > self.limit

    @contextmanager
    def handling_signals(self) -> Iterator[None]:
        """During the block, handle the signals that stop a run."""
        with use_signal_handler(self.handle_signal):
            yield

    def run_all[T](self, jobs: Sequence[Callable[[], T]]) -> list[T]:
        """Run the jobs in parallel while handling signals, and return their results.

        Each job must poll `must_stop_now`. If a job raises an exception, the other jobs are stopped first, and
        then the exception is raised.
        """
        with self.handling_signals(), ThreadPoolExecutor(len(jobs)) as pool:
            try:
                futures = [pool.submit(job) for job in jobs]
                running = set(futures)
                while running:
                    done, running = wait(running, POLL_SECONDS)
                    self.emit_messages()
                    for future in done:
                        future.result()  # raises the job's exception
            finally:
                self.limit = 0  # stops any job that is still running
        return [future.result() for future in futures]
