"""A client that tests whether a database loses writes. It writes unique rows, and keeps a "ledger" of all answers.

The record of an acknowledged row is flushed to this machine's disk before the next row is sent.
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

from cluster_node.drill.database import Outcome, attempt, connect, named, prepare, read_rows, short_text, trusting
from cluster_node.drill.verdict import OK, REFUSED, SPAN, Record, Row, Verdict, table, verdict

__all__ = [
    "Ledger",
    "Record",
    "Row",
    "Verdict",
    "accounts",
    "connect",
    "prepare",
    "read_rows",
    "table",
    "trusting",
    "verdict",
]

BACK_OFF = 0.05  # seconds between a failure and the next attempt
JOIN_SECONDS = 20.0  # time for writers to stop; enough even for one that loses its connection during a login


def keep(file: BinaryIO, kind: str, number: int, moment: float, reason: str) -> None:
    """Append one line to the records of a writer. Unless the row was refused, the line is flushed to the disk.

    `moment` is the time of the answer, from time.monotonic(). Raises OSError.
    """
    line = f"{kind} {number} {moment:.6f} {reason}".rstrip().encode() + b"\n"
    if file.write(line) != len(line):
        raise OSError(f"the record was only partly written: {line!r}")
    if kind != REFUSED:
        os.fsync(file.fileno())


def parsed(text: str) -> list[Record]:
    """Return the records of one writer. An incomplete last line is ignored."""
    words = (line.split(maxsplit=3) for line in text.splitlines(keepends=True) if line.endswith("\n"))
    return [Record(kind, int(number), float(moment)) for kind, number, moment, *_ in words]


def accounts(folder: Path) -> list[Record]:
    """Return the records of all writers in a directory."""
    return [each for path in sorted(folder.glob("writer-*")) for each in parsed(path.read_text(encoding="utf-8"))]


@dataclass
class Ledger:
    """Writers that insert rows through one address and record every answer in `folder`.

    Each row id is used only once.

    Attributes:
        ca: The file of the authority that signed the server's certificate, or None for no TLS.
        writers: The number of concurrent writers.
        seed: The seed from which the random row payloads are generated.
        pause: The seconds that a writer waits between two rows.
        ended: When the last writer ended, from time.monotonic(). It is None until then.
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
        """Start the writers. Raises FileExistsError if `folder` has records, and OSError if `ca` is missing."""
        self._trust = trusting(self.ca)
        self._insert = f"INSERT INTO {named(self.table)} (id, writer, sequence, payload) VALUES (%s, %s, %s, %s)"
        self.folder.mkdir(parents=True, exist_ok=True)
        for writer in range(self.writers):
            self._record_file(writer).touch(exist_ok=False)
        self._threads = [threading.Thread(target=self._run, args=(n,), daemon=True) for n in range(self.writers)]
        for thread in self._threads:
            thread.start()

    def stop(self) -> None:
        """End the writers after their current rows. A second call does nothing.

        Raises RuntimeError if a writer does not end in time or has failed. Its records are then incomplete.
        """
        self._over.set()
        deadline = time.monotonic() + JOIN_SECONDS
        for thread in self._threads:
            thread.join(max(0.0, deadline - time.monotonic()))
        if any(thread.is_alive() for thread in self._threads):
            raise RuntimeError(f"a writer did not end within {JOIN_SECONDS:g} s; last: {self._last}")
        self.ended = self.ended or time.monotonic()
        if self._broken:
            raise RuntimeError("a writer could not record its results") from self._broken[0]

    @property
    def acknowledged(self) -> int:
        """Return the number of acknowledged rows."""
        with self._changed:
            return self._count

    def wait_for(self, more: int, seconds: float) -> float:
        """Wait until `more` further rows are acknowledged, and return how many seconds that took.

        After `seconds`, raises TimeoutError with the last failure of a writer.
        """
        began = time.monotonic()
        with self._changed:
            goal = self._count + more
            if not self._changed.wait_for(lambda: self._count >= goal, seconds):
                came = more - goal + self._count
                raise TimeoutError(
                    f"{came} of {more} rows were acknowledged within {seconds:g} s; last failure: {self._last}"
                )
        return time.monotonic() - began

    def run(self, seconds: float) -> None:
        """Let the writers continue for the given number of seconds."""
        self._over.wait(seconds)

    def records(self) -> list[Record]:
        """Return the records on disk."""
        return accounts(self.folder)

    def _record_file(self, writer: int) -> Path:
        return self.folder / f"writer-{writer:03d}"

    def _run(self, writer: int) -> None:
        try:
            with self._record_file(writer).open("ab", buffering=0) as file:
                self._write(writer, file)
        except Exception as error:  # stop() raises it later, because an exception in a thread would be lost
            self._last = short_text(error)
            self._broken.append(error)

    def _write(self, writer: int, file: BinaryIO) -> None:
        chance, outcome = random.Random(f"{self.seed}-{writer}"), Outcome(OK)
        for sequence in itertools.count(1):
            if self._over.is_set():
                break
            number = (writer + 1) * SPAN + sequence
            payload = "".join(chance.choices(string.ascii_letters, k=chance.randint(1, 200)))
            values = (number, writer, sequence, payload)
            outcome = attempt(outcome.connection, self._open, self._insert, values)
            keep(file, outcome.kind, number, time.monotonic(), outcome.reason)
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
