"""Show only long waits and the summary, for a run that is one step of a longer command."""

from cluster_cli.base.events import Event, RunEnded
from cluster_cli.commands.show.progress.lines import Lines
from cluster_cli.commands.show.progress.text import strip_controls, summary_line


class Waits(Lines):
    """A listener and context manager that writes the periodic "still running" lines, and the run's summary."""

    def __call__(self, event: Event) -> None:
        """Update the state with an event. Write the summary after the last event."""
        with self._lock:
            self._board.take(event, self._clock() - self._start_time)
            if isinstance(event, RunEnded):
                self._write(f"{summary_line(self._board, event.seconds)}\n")

    def _write_line(self, stage: str, text: str, body: str = "") -> None:
        """Write a line without a time, because the command prints times from its own start."""
        self._last_line_at = self._clock()
        self._write(f"{'':10}{stage}  {strip_controls(text).replace(chr(10), ' ')}{body}\n")
