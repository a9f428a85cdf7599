"""Write and read the journal of a run. Each line is a JSON object, written at once so that it survives kill -9.

Every line has `t` (seconds since the start) and `type` (the event's class name). The first line also has `started`
(ISO 8601, UTC). Results without changes (ok, skipped) are not written individually. Instead, a `TaskSummary` line
counts them at the end of the task.
"""

import json
import os
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import asdict, dataclass, field
from datetime import UTC, datetime
from pathlib import Path
from types import TracebackType
from typing import Any, TextIO

from cluster_cli.base.events import Event, RunEnded, RunStarted, StageEnded, TaskEnded, TaskStarted

Record = dict[str, Any]

DIFF_LIMIT = 4096
MESSAGE_LIMIT = 16384


@dataclass
class _OpenTask:
    """A running task: its start, the time of its last result, and the number of results by status."""

    event: TaskStarted
    began: float
    ended: float
    counts: Counter[str] = field(default_factory=Counter)

    def summary(self) -> Record:
        seconds = round(self.ended - self.began, 3)
        return {"type": "TaskSummary", **asdict(self.event), "seconds": seconds, **self.counts}


class Journal:
    """A listener that appends every event to the file `path`, with mode 0600.

    Use it as a context manager. A write error, such as a full disk, is raised and ends the run. The class is
    thread-safe.
    """

    def __init__(
        self,
        path: Path,
        clock: Callable[[], float] = time.monotonic,
        now: Callable[[], datetime] = lambda: datetime.now(UTC),
    ) -> None:
        self._file = _open_private(path)
        self._clock, self._now = clock, now
        self._start_time = clock()
        self._tasks: dict[str, _OpenTask] = {}
        self._lock = threading.Lock()

    def __call__(self, event: Event) -> None:
        """Write the event, or only count it if it is a result without changes."""
        with self._lock:
            t = round(self._clock() - self._start_time, 3)
            self._close_tasks(t, event)
            self._count(t, event)
            if not _is_unchanged_result(event):
                self._write(t, _to_record(event, self._now))

    def _close_tasks(self, t: float, event: Event) -> None:
        """Write the summary of a task when the next task starts, or when its stage or the run ends."""
        if isinstance(event, TaskStarted | StageEnded):
            finished = [event.stage] if event.stage in self._tasks else []
        else:
            finished = list(self._tasks) if isinstance(event, RunEnded) else []
        for stage in finished:
            self._write(t, self._tasks.pop(stage).summary())

    def _count(self, t: float, event: Event) -> None:
        if isinstance(event, TaskStarted):
            self._tasks[event.stage] = _OpenTask(event, t, t)
        elif isinstance(event, TaskEnded) and (task := self._tasks.get(event.stage)):
            task.ended = t
            task.counts[event.status] += 1

    def _write(self, t: float, record: Record) -> None:
        line = json.dumps({"t": t, **record}, ensure_ascii=False, separators=(",", ":"), default=str)
        self._file.write(line + "\n")
        self._file.flush()

    def __enter__(self) -> "Journal":
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._file.close()


def read(path: Path) -> Iterator[Record]:
    """Yield the records of a journal, oldest first. Incomplete lines are skipped. The file may be missing."""
    if not path.is_file():
        return
    with path.open(encoding="utf-8", errors="replace") as lines:
        for line in lines:
            record = _parse(line)
            if record is not None:
                yield record


def truncate_text(text: str, limit: int) -> str:
    """Return the text, shortened to `limit` characters, with a note that says how many were removed."""
    omitted = len(text) - limit
    return text if omitted <= 0 else f"{text[:limit]}\n[{omitted} more characters left out]"


def _is_unchanged_result(event: Event) -> bool:
    return isinstance(event, TaskEnded) and event.status in ("ok", "skipped")


def _to_record(event: Event, now: Callable[[], datetime]) -> Record:
    """Return the event as a dictionary for JSON. In task results, omit empty fields and truncate long strings."""
    record: Record = {"type": type(event).__name__, **asdict(event)}
    if isinstance(event, RunStarted):
        record["started"] = now().isoformat(timespec="seconds")
    if isinstance(event, TaskEnded):
        record["message"] = truncate_text(event.message, MESSAGE_LIMIT)
        record["diff"] = truncate_text(event.diff, DIFF_LIMIT)
        record = {key: value for key, value in record.items() if value not in ("", False)}
    return record


def _parse(line: str) -> Record | None:
    try:
        record = json.loads(line)
    except ValueError:
        return None
    return record if isinstance(record, dict) and {"t", "type"} <= record.keys() else None


def _open_private(path: Path) -> TextIO:
    """Open the file for appending, with mode 0600. An incomplete last line is terminated first."""
    descriptor = os.open(path, os.O_RDWR | os.O_CREAT | os.O_APPEND | os.O_CLOEXEC, 0o600)
    os.fchmod(descriptor, 0o600)
    size = os.fstat(descriptor).st_size
    if size and os.pread(descriptor, 1, size - 1) != b"\n":
        os.write(descriptor, b"\n")
    return os.fdopen(descriptor, "a", encoding="utf-8", errors="backslashreplace")
