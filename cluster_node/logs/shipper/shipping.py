"""Send stored logs to one endpoint. The logs are read in streams: a stream is a log file and its rotated files."""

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

INTERVAL = 1.0  # time between two reads
RETRY_DELAYS = (1, 2, 4, 8, 15, 30)  # delays after the first, second, ... failure in a row
STREAM_BYTES = 2**18  # a batch stops reading a stream after this many bytes
BATCH_BYTES = 2**20  # a batch ends when it has this many bytes from all streams
MAX_RECORDS = 2000  # a larger batch is split into several requests
TOO_LARGE = 413
REPORT_INTERVAL = 60  # minimum time between two messages about refused records


@dataclass
class Batch:
    """The records that are sent next.

    Attributes:
        parts: The lines that were read, by the name of their stream.
        records: The records in those lines.
        invalid: The number of lines that are not valid records.
        at_end: Whether the batch reaches the end of every stream.
    """

    parts: dict[str, Part] = field(default_factory=dict)
    records: list[Record] = field(default_factory=list)
    invalid: int = 0
    at_end: bool = True


class Shipper:
    """Sends all streams to an endpoint. `log` is a function that writes a message to the journal."""

    def __init__(
        self,
        settings: Settings,
        endpoint: Endpoint,
        protocol: Protocol,
        stored: StoredLogs,
        progress: Progress,
        log: Callable[[str], None],
    ) -> None:
        self.name, self.settings, self.endpoint, self.protocol = settings["name"], settings, endpoint, protocol
        self.stored, self.progress, self.say = stored, progress, log
        self.streams: dict[str, Stream] = {}
        self.next_stream, self.failures, self.reported = "", 0, float(-REPORT_INTERVAL)

    def run(self, stopping: threading.Event) -> None:
        """Send logs until `stopping` is set."""
        try:
            self.skip_existing_logs()
            delay = 0.0
            while not stopping.wait(delay):
                delay = self.send_batch()
        finally:
            self.progress.save(force=True)

    def skip_existing_logs(self) -> None:
        """If the endpoint is new, skip the logs that are already stored."""
        if not self.progress.stored:
            for name, files in self.stored.streams().items():
                self.progress.positions[name] = Stream().end_position(files, STREAM_BYTES)
            self.progress.save(force=True)

    def send_batch(self) -> float:
        """Send the next lines. Return how many seconds to wait before the next batch."""
        started, batch, refused_before = time.time(), self.read_batch(), self.progress.refused
        try:
            self.send(batch.records)
        except NotAcceptedError as error:
            self.progress.refused = refused_before  # the whole batch is sent and counted again
            return self.record_failure(str(error))
        for name, part in batch.parts.items():
            self.progress.positions[name] = part.after
        self.progress.sent += len(batch.records) - (self.progress.refused - refused_before)
        self.count_refused(batch.invalid, "these lines are not valid records")
        self.record_success(started)
        if batch.at_end:
            self.progress.until = started
        self.progress.save()
        return INTERVAL if batch.at_end else 0

    def read_batch(self) -> Batch:
        """Read the next records from each stream until the batch is full.

        If the batch is full before all streams were read, the next batch starts with the remaining streams.
        """
        files = self.stored.streams()
        names = self.refresh_streams(files)
        batch, length = Batch(), 0
        for name in names:
            if length >= BATCH_BYTES or len(batch.records) >= MAX_RECORDS:
                batch.at_end, self.next_stream = False, name
                break
            part = self.read_stream(name, files[name])
            batch.parts[name], batch.at_end = part, batch.at_end and part.at_end
            records = [parse(name.split("/")[0], line) for line in part.lines]
            batch.records += filter(None, records)
            batch.invalid += records.count(None)
            length += sum(map(len, part.lines))
        return batch

    def refresh_streams(self, files: dict[str, list[str]]) -> list[str]:
        """Return the names of all streams, beginning with `next_stream`. Forget the streams that were removed."""
        positions = self.progress.positions
        self.count_lost(sum(position.unread for name, position in positions.items() if name not in files))
        self.progress.positions = {name: position for name, position in positions.items() if name in files}
        names = sorted(files)
        first = next((index for index, name in enumerate(names) if name >= self.next_stream), 0)
        return names[first:] + names[:first]

    def read_stream(self, name: str, files: list[str]) -> Part:
        """Return the next lines of a stream."""
        stream = self.streams.setdefault(name, Stream())
        part = stream.read(files, self.progress.positions.get(name, Position()), STREAM_BYTES)
        self.count_lost(part.lost)
        self.progress.positions[name] = part.before
        return part

    def send(self, records: Sequence[Record]) -> None:
        """Send records in as many requests as necessary. Raise NotAcceptedError if a request fails."""
        for start in range(0, len(records), MAX_RECORDS):
            self.request(records[start : start + MAX_RECORDS])

    def request(self, records: Sequence[Record]) -> None:
        """Send records in one request. If the request is too large, send each half of the records separately."""
        body = self.protocol.body(self.settings, records)
        status, text = self.endpoint.post(self.protocol.PATH, body, self.protocol.CONTENT_TYPE)
        if status != TOO_LARGE:
            self.count_refused(*self.protocol.parse_refusals(self.settings, status, text))
        elif len(records) > 1:
            self.request(records[: len(records) // 2])
            self.request(records[len(records) // 2 :])
        else:
            self.count_refused(1, error_text(status, text))

    def count_lost(self, size: int) -> None:
        """Count bytes that were removed before they were sent."""
        if size:
            self.progress.lost_bytes += size
            self.say(f"{self.name}: {size} bytes of logs were removed from this node before they were sent")

    def count_refused(self, count: int, reason: str) -> None:
        """Count records that the endpoint will never accept."""
        self.progress.refused += count
        if count and time.monotonic() - self.reported >= REPORT_INTERVAL:
            self.reported = time.monotonic()
            self.say(f"{self.name}: the endpoint refused {count} records permanently: {reason}")

    def record_success(self, started: float) -> None:
        """Clear the current error. If there was one, report that the endpoint has recovered."""
        if self.progress.error:
            self.say(f"{self.name}: the endpoint recovered after {started - self.progress.since:.0f} s")
        self.progress.error, self.progress.since, self.failures = "", 0.0, 0

    def record_failure(self, reason: str) -> float:
        """Report an error. Return how many seconds to wait before the next attempt."""
        for stream in self.streams.values():
            stream.reset_fingerprint()
        if reason != self.progress.error:
            self.say(f"{self.name} ({self.settings['url']}): {reason}; the logs will be sent later")
        self.progress.since = self.progress.since or time.time()
        self.progress.error = reason
        self.progress.save()
        self.endpoint.use_next_host()
        self.failures += 1
        return RETRY_DELAYS[min(self.failures, len(RETRY_DELAYS)) - 1]
