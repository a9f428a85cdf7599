"""Test clients that write numbered entries to a service during a drill (a fault test).

A service provides a subclass of `Store`, under the name `Entries`. `EntryWriters` does the rest.
"""

import itertools
import threading
import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import closing
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.drill.verdict import IDS_PER_WRITER, OK, REFUSED, UNKNOWN, Report

Settings = Mapping[str, Any]
ERRORS = (OSError, RefusedError)
STOP_SECONDS = 20.0  # how long the last writes may take


class UnconfirmedError(RefusedError):
    """Raised if a server has taken a write but has not confirmed it. The writer keeps its connection."""


class Store:
    """One connection to a service. All methods raise OSError or RefusedError if they fail.

    Attributes:
        writers: The number of threads that write, each with its own connection.
        pause: The seconds between two writes of a writer.
        back_off: The seconds between a failure and the writer's next connection.
        is_local: Whether the service can be used only on its active node. A failure to connect is then no result.
        settings: The settings that the service declares, and these:
            mark: A random text that keeps the entries of different drills apart.
            node: The node on which this program runs; empty on the control machine.
            authority: A file with the root certificate of the cluster's CA.
        turn: A number that grows with each new connection of a writer. Use it to try the next server.
    """

    writers, pause, back_off = 3, 0.1, 0.25
    is_local = False

    def __init__(self, settings: Settings, turn: int) -> None:
        self.settings, self.turn = settings, turn

    def write(self, number: int) -> None:
        """Write an entry, and return only after the service has acknowledged it."""
        raise NotImplementedError

    def read(self, numbers: Sequence[int]) -> Iterable[int]:
        """Return at least those of these entries that exist and are intact."""
        raise NotImplementedError

    def remove(self, numbers: Sequence[int]) -> None:
        """Remove these entries. Entries that do not expire must all be removed, even those of earlier drills."""

    def close(self) -> None:
        """Close the connection."""


class EntryWriters:
    """Writes entries until the `with` block ends, and reports the result of each write.

    If several processes run the same client, each needs its own number in the setting `series`.
    """

    def __init__(self, store: type[Store], clients: Sequence[Settings], report: Report) -> None:
        self.store, self.report, self.stopping = store, report, threading.Event()
        pairs = itertools.product(clients, range(store.writers))
        self.threads = [threading.Thread(target=self._run, args=pair, daemon=True) for pair in pairs]

    def __enter__(self) -> "EntryWriters":
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stopping.set()
        deadline = time.monotonic() + STOP_SECONDS
        for thread in self.threads:
            thread.join(max(0.0, deadline - time.monotonic()))

    def _run(self, client: Settings, index: int) -> None:
        writer = client.get("series", 0) * self.store.writers + index
        numbers, turns = itertools.count((writer + 1) * IDS_PER_WRITER + 1), itertools.count(index)
        while not self.stopping.is_set():
            try:
                with closing(self.store(client, next(turns))) as store:
                    self._write_until_failure(client["name"], store, numbers)
            except ERRORS as error:
                if not self.store.is_local:
                    self.report(client["name"], REFUSED, next(numbers), error_text(error))
            self.stopping.wait(self.store.back_off)

    def _write_until_failure(self, name: str, store: Store, numbers: Iterator[int]) -> None:
        while not self.stopping.wait(store.pause):
            number = next(numbers)
            try:
                store.write(number)
            except ERRORS as error:
                self.report(name, UNKNOWN, number, error_text(error))
                if not isinstance(error, UnconfirmedError):
                    return
            else:
                self.report(name, OK, number, "")


def error_text(error: BaseException) -> str:
    """Return an error as one short line."""
    return " ".join(str(error).split())[:160] or type(error).__name__
