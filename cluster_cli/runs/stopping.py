"""Stop Ansible on signals: after the current task on the first Ctrl-C, at once on the second."""

import signal
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from time import monotonic
from types import FrameType

from cluster_cli.base.events import Event, Step
from cluster_cli.runs.interruption import leave_terminal, replaced

UNATTENDED_SECONDS = 20  # time limit for the current task after SIGTERM or SIGHUP, as no second signal follows


@dataclass
class Brake:
    """Stops after the current task on the first signal, and at once on the second or after a time limit."""

    stop_file: Path
    emit: Callable[[Event], None]
    presses: int = 0
    limit: float = float("inf")
    stage: Callable[[], str] = field(default=lambda: "")

    def press(self, number: int, _frame: FrameType | None) -> None:
        """Handle a signal."""
        self.presses += 1
        self.stop_file.touch()
        if number == signal.SIGHUP:
            leave_terminal()
        if number != signal.SIGINT:
            self.limit = min(self.limit, monotonic() + UNATTENDED_SECONDS)
        again = (
            "Ctrl-C again stops at once" if number == signal.SIGINT else f"at the latest in {UNATTENDED_SECONDS} s"
        )
        self.emit(
            Step(
                self.stage(), f"stopping after the current task; {again}" if self.presses == 1 else "stopping now"
            )
        )

    @property
    def at_once(self) -> bool:
        """Whether Ansible must be stopped now."""
        return self.presses > 1 or monotonic() > self.limit

    @contextmanager
    def handling_signals(self) -> Iterator[None]:
        """Handle the signals that end a run."""
        with replaced(self.press):
            yield
