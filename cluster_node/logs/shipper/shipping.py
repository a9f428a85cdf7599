"""Sends stored logs to one endpoint."""

import threading
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from cluster_node.logs.shipper.endpoint import Endpoint, NotAcceptedError, error_text
from cluster_node.logs.shipper.progress import Progress
from cluster_node.logs.shipper.protocol import Protocol, Settings
from cluster_node.logs.shipper.record import Record, parse
from cluster_node.logs.shipper.stored_logs import StoredLogs
from cluster_node.logs.shipper.streams import Part, Position, Stream

INTERVAL = 1.0  # seconds between two reads
RETRIES = (1, 2, 4, 8, 15, 30)  # seconds until the next attempt
STREAM_BYTES = 2**18  # most bytes that a batch reads from one stream
BATCH_BYTES = 2**20  # a batch ends when it has this many bytes from all streams
RECORDS = 2000  # most records in one request
TOO_LARGE = 413
REPORT_INTERVAL = 60  # seconds between two messages about refused records


@dataclass
class Batch:
    """The records that are sent next.

    Attributes:
        parts: The lines that were read, by the name of their stream.
        records: The records in those lines.
        invalid: The number of lines that are not valid records.
        all: Whether the batch reaches the end of every stream.
    """

    parts: dict[str, Part] = field(default_factory=dict)
    records: list[Record] = field(default_factory=list)
    invalid: int = 0
    all: bool = True


class Shipping:
    """Sends all streams to an endpoint. `say` is a function that writes a message to the journal."""

    def __init__(
        self,
        settings: Settings,
        endpoint: Endpoint,
        protocol: Protocol,
        stored: StoredLogs,
        progress: Progress,
        say: Callable[[str], None],
    ) -> None:
        self.name, self.settings, self.endpoint, self.protocol = settings["name"], settings, endpoint, protocol
        self.stored, self.progress, self.say = stored, progress, say
        self.streams: dict[str, Stream] = {}
        self.next, self.failures, self.reported = "", 0, float(-REPORT_INTERVAL)

    def run(self, stopping: threading.Event) -> None:
        """Send until the event is set."""
        try:
            self.begin()
            wait = 0.0
            while not stopping.wait(wait):
                wait = self.send_batch()
        finally:
            self.progress.save(now=True)

    def begin(self) -> None:
        """For a new endpoint, skip the logs that are stored already."""
        if not self.progress.stored:
            for name, files in self.stored.streams().items():
                self.progress.positions[name] = Stream().end(files, STREAM_BYTES)
            self.progress.save(now=True)

    def send_batch(self) -> float:
        """Send the next lines. Return the seconds until the next batch."""
        began, batch, refused = time.time(), self.read_batch(), self.progress.refused
        try:
            self.send(batch.records)
        except NotAcceptedError as error:
            return self.record_failure(str(error))
        for name, part in batch.parts.items():
            self.progress.positions[name] = part.after
        self.progress.sent += len(batch.records) - (self.progress.refused - refused)
        self.count_refused(batch.invalid, "these lines are not valid records")
        self.record_success(began)
        if batch.all:
            self.progress.until = began
        self.progress.save()
        return INTERVAL if batch.all else 0

    def read_batch(self) -> Batch:
        """Return the next records of as many streams as fit. The next batch starts with the remaining streams."""
        files = self.stored.streams()
        names = self.known_streams(files)
        batch, length = Batch(), 0
        for name in names:
            if length >= BATCH_BYTES or len(batch.records) >= RECORDS:
                batch.all, self.next = False, name
                break
            part = self.read_stream(name, files[name])
            batch.parts[name], batch.all = part, batch.all and part.all
            records = [parse(name.split("/")[0], line) for line in part.lines]
            batch.records += filter(None, records)
            batch.invalid += records.count(None)
            length += sum(map(len, part.lines))
        return batch

    def known_streams(self, files: dict[str, list[str]]) -> list[str]:
        """Return the names of all streams, beginning with `next`. Forget those that were removed."""
        positions = self.progress.positions
        self.count_lost(sum(position.unread for name, position in positions.items() if name not in files))
        self.progress.positions = {name: position for name, position in positions.items() if name in files}
        names = sorted(files)
        first = next((index for index, name in enumerate(names) if name >= self.next), 0)
        return names[first:] + names[:first]

    def read_stream(self, name: str, files: list[str]) -> Part:
        """Return the next lines of a stream."""
        stream = self.streams.setdefault(name, Stream())
        part = stream.read(files, self.progress.positions.get(name, Position()), STREAM_BYTES)
        self.count_lost(part.lost)
        self.progress.positions[name] = part.before
        return part

    def send(self, records: Sequence[Record]) -> None:
        """Send records in as many requests as necessary. Raise NotAcceptedError."""
        for begin in range(0, len(records), RECORDS):
            self.request(records[begin : begin + RECORDS])

    def request(self, records: Sequence[Record]) -> None:
        """Send one request, or two halves if it is too large."""
        body = self.protocol.body(self.settings, records)
        status, text = self.endpoint.post(self.protocol.PATH, body, self.protocol.KIND)
        if status != TOO_LARGE:
            self.count_refused(*self.protocol.refused(self.settings, status, text))
        elif len(records) > 1:
            self.request(records[: len(records) // 2])
            self.request(records[len(records) // 2 :])
        else:
            self.count_refused(1, error_text(status, text))

    def count_lost(self, size: int) -> None:
        """Count bytes that were removed before they were sent."""
        if size:
            self.progress.lost_bytes += size
            self.say(f"{self.name}: {size} bytes of logs were removed here before they were sent")

    def count_refused(self, records: int, why: str) -> None:
        """Count records that the endpoint will never accept."""
        self.progress.refused += records
        if records and time.monotonic() - self.reported >= REPORT_INTERVAL:
            self.reported = time.monotonic()
            self.say(f"{self.name}: it refused {records} records permanently: {why}")

    def record_success(self, began: float) -> None:
        """Report the end of an error."""
        if self.progress.error:
            self.say(f"{self.name}: it accepts logs again, after {began - self.progress.since:.0f} s")
        self.progress.error, self.progress.since, self.failures = "", 0.0, 0

    def record_failure(self, why: str) -> float:
        """Report an error. Return the seconds until the next attempt."""
        for stream in self.streams.values():
            stream.forget()
        if why != self.progress.error:
            self.say(f"{self.name} ({self.settings['url']}): {why}; the logs are kept and sent later")
        self.progress.since = self.progress.since or time.time()
        self.progress.error = why
        self.progress.save()
        self.failures += 1
        return RETRIES[min(self.failures, len(RETRIES)) - 1]
