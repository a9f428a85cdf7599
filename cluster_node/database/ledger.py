"""Test whether a database loses writes: insert unique rows, and record the outcome of each insert in a "ledger".

The ledger is a set of files on this machine, one per writer. A writer flushes the record of an acknowledged row to
disk before it sends the next row.
"""

import itertools
import os
import random
import string
import threading
import time
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import BinaryIO

import pymysql

from cluster_node.database.connection import (
    Outcome,
    connect,
    create_table,
    format_error,
    read_rows,
    tls_context,
    try_insert,
    validate_table_name,
)
from cluster_node.drill.verdict import IDS_PER_WRITER, OK, REFUSED, Record, Row, Verdict, format_table, verdict

__all__ = [
    "Ledger",
    "Record",
    "Row",
    "Verdict",
    "read_records",
    "connect",
    "create_table",
    "read_rows",
    "format_table",
    "tls_context",
    "verdict",
]

BACK_OFF = 0.05  # seconds between a failure and the next attempt
JOIN_TIMEOUT = 20.0  # time limit for the writers to stop; long enough even if a connection drops during a login


def append_record(file: BinaryIO, kind: str, number: int, timestamp: float, reason: str) -> None:
    """Append one line to a writer's record file. Unless the row was refused, the line is flushed to the disk.

    `timestamp` is the time of the reply, from time.monotonic(). Raises OSError.
    """
    line = f"{kind} {number} {timestamp:.6f} {reason}".rstrip().encode() + b"\n"
    if file.write(line) != len(line):
        raise OSError(f"the record was only partly written: {line!r}")
    if kind != REFUSED:
        os.fsync(file.fileno())


def parse_records(text: str) -> list[Record]:
    """Return the records of one writer. An incomplete last line is ignored."""
    rows = (line.split(maxsplit=3) for line in text.splitlines(keepends=True) if line.endswith("\n"))
    return [Record(kind, int(number), float(timestamp)) for kind, number, timestamp, *_ in rows]


def read_records(folder: Path) -> list[Record]:
    """Return the records of all writers in a directory."""
    return [
        record
        for path in sorted(folder.glob("writer-*"))
        for record in parse_records(path.read_text(encoding="utf-8"))
    ]


@dataclass
class Ledger:
    """Writers that insert rows through one address and record every outcome in `folder`.

    Each row id is used only once.

    Attributes:
        ca: The certificate file of the CA that signed the server's certificate, or None to connect without TLS.
        writers: The number of concurrent writers.
        seed: The seed from which the random row payloads are generated.
        pause: The seconds that a writer waits between two rows.
        ended: When the last writer stopped, from time.monotonic(). It is None until all writers have stopped.
    """

    address: str
    port: int
    user: str
    password: str = field(repr=False)
    schema: str
    ca: Path | None
    folder: Path
    writers: int = 16
    seed: int = 0
    table: str = "ledger"
    pause: float = 0.0
    ended: float | None = None
    _count: int = 0
    _last: str = "nothing failed"
    _broken: list[Exception] = field(default_factory=list)
    _threads: list[threading.Thread] = field(default_factory=list)
    _changed: threading.Condition = field(default_factory=threading.Condition)
    _over: threading.Event = field(default_factory=threading.Event)

    def __enter__(self) -> "Ledger":
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def start(self) -> None:
        """Start the writers.

        Raises FileExistsError if `folder` already has records, and OSError if the file `ca` does not exist.
        """
        self._trust = tls_context(self.ca)
        table = validate_table_name(self.table)
        self._insert = f"INSERT INTO {table} (id, writer, sequence, payload) VALUES (%s, %s, %s, %s)"
        self.folder.mkdir(parents=True, exist_ok=True)
        for writer in range(self.writers):
            self._record_file(writer).touch(exist_ok=False)
        self._threads = [threading.Thread(target=self._run, args=(n,), daemon=True) for n in range(self.writers)]
        for thread in self._threads:
            thread.start()

    def stop(self) -> None:
        """Stop the writers after their current rows. A second call does nothing.

        Raises RuntimeError if a writer has failed or does not stop in time. Its records are then incomplete.
        """
        self._over.set()
        deadline = time.monotonic() + JOIN_TIMEOUT
        for thread in self._threads:
            thread.join(max(0.0, deadline - time.monotonic()))
        if any(thread.is_alive() for thread in self._threads):
            raise RuntimeError(f"a writer did not end within {JOIN_TIMEOUT:g} s; last failure: {self._last}")
        self.ended = self.ended or time.monotonic()
        if self._broken:
            raise RuntimeError("a writer could not record its results") from self._broken[0]

    @property
    def acknowledged(self) -> int:
        """Return the number of acknowledged rows."""
        with self._changed:
            return self._count

    def wait_for(self, count: int, seconds: float) -> float:
        """Wait until `count` further rows are acknowledged, and return how many seconds that took.

        If that takes longer than `seconds`, raise TimeoutError. Its message includes the writers' last failure.
        """
        started = time.monotonic()
        with self._changed:
            goal = self._count + count
            if not self._changed.wait_for(lambda: self._count >= goal, seconds):
                seen = count - goal + self._count
                raise TimeoutError(
                    f"{seen} of {count} rows were acknowledged within {seconds:g} s; last failure: {self._last}"
                )
        return time.monotonic() - started

    def run(self, seconds: float) -> None:
        """Let the writers continue for the given number of seconds."""
        self._over.wait(seconds)

    def records(self) -> list[Record]:
        """Return the records on disk."""
        return read_records(self.folder)

    def _record_file(self, writer: int) -> Path:
        return self.folder / f"writer-{writer:03d}"

    def _run(self, writer: int) -> None:
        try:
            with self._record_file(writer).open("ab", buffering=0) as file:
                self._write(writer, file)
        except Exception as error:  # stop() raises it later, because an exception in a thread would be lost
            self._last = format_error(error)
            self._broken.append(error)

    def _write(self, writer: int, file: BinaryIO) -> None:
        rng, outcome = random.Random(f"{self.seed}-{writer}"), Outcome(OK)
        for sequence in itertools.count(1):
            if self._over.is_set():
                break
            number = (writer + 1) * IDS_PER_WRITER + sequence
            payload = "".join(rng.choices(string.ascii_letters, k=rng.randint(1, 200)))
            values = (number, writer, sequence, payload)
            outcome = try_insert(outcome.connection, self._open, self._insert, values)
            append_record(file, outcome.kind, number, time.monotonic(), outcome.reason)
            self._report(outcome, number)
            self._over.wait(self.pause if outcome.kind == OK else BACK_OFF)
        if outcome.connection:
            with suppress(Exception):
                outcome.connection.close()

    def _open(self) -> pymysql.Connection:
        return connect(self.address, self.port, self.user, self.password, self.schema, self._trust)

    def _report(self, outcome: Outcome, _number: int) -> None:
        with self._changed:
            self._count += outcome.kind == OK
            self._last = outcome.reason or self._last
            self._changed.notify_all()
