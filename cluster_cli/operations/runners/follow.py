"""Follow a job on a runner: show its events, answer its questions, and store its changes."""

import json
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import asdict, dataclass, field
from pathlib import Path

from cluster_cli.base import events
from cluster_cli.base.caller import Question, current_caller, emit, tell
from cluster_cli.base.errors import Exit
from cluster_cli.base.files import replace
from cluster_cli.operations.runners import changes, frames, payload
from cluster_cli.operations.runners.receptor import RefusedError
from cluster_cli.operations.runners.site import Site, reason
from cluster_cli.operations.runners.worker import ABANDONED_SECONDS, FOLLOWED, STOP

ATTEMPTS, PAUSE_SECONDS = 3, 1  # to connect again, after the connection broke
Write = Callable[[str, str], None]  # prints text on "stdout" or "stderr"


@dataclass
class Record:
    """What the control machine knows of a job.

    Attributes:
        unit: The ID of the job in Receptor.
        version: The digest of the topology and its files.
        handled: The position in the job's output up to which changes are stored and questions are answered.
    """

    runner: str
    unit: str
    key: str
    arguments: list[str]
    version: str
    watched: list[str]
    handled: int = 0

    @classmethod
    def load(cls, file: Path) -> "Record | None":
        """Return the record in a file, or None if there is none."""
        try:
            return cls(**json.loads(file.read_text()))
        except (FileNotFoundError, ValueError, TypeError):
            return None

    def save(self, file: Path | None) -> None:
        """Store the record, unless the job is one that nobody attaches to again."""
        if file:
            replace(file, json.dumps(asdict(self)).encode())


class JobLostError(Exception):
    """A job ended without an exit code, or its runner no longer answers."""


@dataclass
class Follower:
    """Reads a job's output from its start.

    Attributes:
        file: The file of the record, or None.
        write: Prints the job's output. Without it, nothing is shown, and only the changes are stored.
        has_open_run: Whether the caller has seen the start of a run, but not its end.
        last_message: The work unit of the latest message to the job.
    """

    site: Site
    record: Record
    file: Path | None
    write: Write | None
    position: int = 0
    has_open_run: bool = False
    last_message: str = ""
    last_message_at: float = field(default_factory=time.monotonic)

    def follow(self) -> int:
        """Return the job's exit code. Ctrl-C interrupts the job, and another one stops following it."""
        try:
            return self._follow()
        except KeyboardInterrupt:
            if self.file:
                tell(f"interrupting the job on {self.record.runner}")
            with suppress(OSError, RefusedError):
                self._send(STOP, None)
            try:
                return self._follow()
            except JobLostError:
                raise KeyboardInterrupt from None

    def _follow(self) -> int:
        failures, why = 0, ""
        while failures < ATTEMPTS:
            before = self.position
            try:
                if (code := self._read()) is not None:
                    return code
                why = "the job ended without a result"
            except (OSError, RefusedError) as error:
                why = reason(error)
            failures = 1 if self.position > before else failures + 1
            time.sleep(PAUSE_SECONDS)
        if self.has_open_run:
            emit(events.RunEnded(int(Exit.UNREACHABLE), 0))
        raise JobLostError(why)

    def _read(self) -> int | None:
        with self.site.connect(self.record.runner) as connection:
            for line in connection.results(self.record.unit, self.position):
                for frame in frames.decode(line):
                    if frame["kind"] == "end":
                        return int(frame["code"])
                    self._handle(frame, self.position + len(line))
                self.position += len(line)
        return None

    def _handle(self, frame: frames.Frame, end: int) -> None:
        is_new = end > self.record.handled
        match frame["kind"]:
            case "event" if self.write:
                event = frames.event_of(frame)
                if isinstance(event, events.RunStarted | events.RunEnded):
                    self.has_open_run = isinstance(event, events.RunStarted)
                emit(event)
            case "output" if self.write:
                try:
                    self.write(frame["stream"], frame["text"])
                except BrokenPipeError:  # nobody reads on, but the job's changes must still be stored
                    self.write = None
                    if not self.file:
                        self._send(STOP, None)
            case "alive" if not self.file and time.monotonic() > self.last_message_at + ABANDONED_SECONDS / 6:
                self._send(FOLLOWED, None)
            case "change" if is_new:
                changes.apply(frame["change"], self.site.workspace.paths, self.record.watched)
                if "before" in frame["change"]:  # the job's own edit does not make it another job
                    self.record.version = payload.version(self.site.workspace)
                self._note_handled(end)
            case "question" if is_new:
                question = Question(**frame["fields"] | {"details": tuple(frame["fields"]["details"])})
                self._send(str(frame["number"]), current_caller().ask(question) if self.write else None)
                self._note_handled(end)

    def _note_handled(self, end: int) -> None:
        self.record.handled = end
        self.record.save(self.file)

    def _send(self, name: str, content: str | None) -> None:
        line = json.dumps({"message": f"{self.record.key}.{name}", "content": content})
        with self.site.connect(self.record.runner) as connection:
            if self.last_message:
                with suppress(RefusedError):
                    connection.release(self.last_message)
            self.last_message = connection.submit(f"{line}\n".encode())
        self.last_message_at = time.monotonic()

    def forget(self) -> None:
        """Delete the record, and the job's payload and output on the runner."""
        if self.file:
            self.file.unlink(missing_ok=True)
        with suppress(OSError, RefusedError), self.site.connect(self.record.runner) as connection:
            for unit in filter(None, (self.record.unit, self.last_message)):
                connection.release(unit)
