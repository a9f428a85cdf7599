"""Clients that write to caches during a drill (a fault test). They write expiring keys, and report each result."""

import itertools
import os
import secrets
import tempfile
import threading
import time
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from types import TracebackType
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.drill.verdict import IDS_PER_WRITER, LOST, OK, REFUSED, UNKNOWN
from cluster_node.drill.web import Report
from cluster_node.redis.connection import Client, Connection, Login

WRITERS = 4
PAUSE, BACK_OFF, TIMEOUT = 0.05, 0.1, 1.0
CHECK_TIMEOUT = 20.0  # how long the final check for lost keys waits for a primary
BATCH_SIZE = 500  # number of keys per command
EXPIRY_SECONDS = 900  # the keys of a drill expire after this time


class ConnectionLostError(Exception):
    """Raised if a connection is lost during a write. The result of the write has already been reported."""


def make_key(number: int, run_id: str) -> str:
    """Return the key for a write number. `run_id` is random, and keeps the keys of different drills apart."""
    return f"cluster_drill:{run_id}:{number}"


def find_existing(connection: Client, run_id: str, numbers: Collection[int]) -> "set[int]":
    """Return the numbers whose keys exist."""
    found = set()
    for batch in batches(numbers):
        values = connection.call("MGET", *(make_key(number, run_id) for number in batch))
        found |= {number for number, value in zip(batch, values, strict=True) if value is not None}
    return found


def delete_keys(connection: Client, run_id: str, numbers: Collection[int]) -> None:
    """Delete the keys of these numbers."""
    for batch in batches(numbers):
        connection.call("DEL", *(make_key(number, run_id) for number in batch))


def batches(numbers: Collection[int]) -> "Iterator[list[int]]":
    """Yield the numbers in batches of at most BATCH_SIZE."""
    ordered = sorted(numbers)
    return (ordered[start : start + BATCH_SIZE] for start in range(0, len(ordered), BATCH_SIZE))


class CacheWriters:
    """Writes keys to several caches until the `with` block ends.

    At the end, the keys that were lost are reported, and the written keys that still exist are deleted.

    Each cache is a mapping with these keys:
        name: The name under which its results are reported.
        addresses: The addresses to try in turn.
        port: The port of the cache.
        user: The account to log in with.
        passwords: The passwords to try for that account.
        root_certificate: The certificate to trust, as PEM text.
        replicas: The number of replicas that must confirm a write.
        expiry: The seconds after which a key expires; optional.

    `writers` is the number of threads per cache. Each thread waits for `pause` seconds between two writes.
    """

    def __init__(
        self, caches: Sequence[Mapping[str, Any]], report: Report, writers: int = WRITERS, pause: float = PAUSE
    ) -> None:
        self.caches, self.report, self.pause, self.stopping = caches, report, pause, threading.Event()
        self.run_id = secrets.token_hex(4)
        self.written: dict[str, list[int]] = {cache["name"]: [] for cache in caches}
        pairs = itertools.product(caches, range(writers))
        self.threads = [threading.Thread(target=self._write_keys, args=pair, daemon=True) for pair in pairs]

    def __enter__(self) -> "CacheWriters":
        self.folder = tempfile.TemporaryDirectory(prefix="cluster-drill-")
        for cache in self.caches:
            with open(self._root_certificate_file(cache), "w", encoding="utf-8") as file:
                file.write(cache["root_certificate"])
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.stop()
        unchecked = [cache["name"] for cache in self.caches if not self._report_lost_keys(cache)]
        self.folder.cleanup()
        if unchecked:
            raise RefusedError(
                f"{', '.join(unchecked)}: no primary answers, so it is unknown whether writes were lost"
            )

    def stop(self) -> None:
        """Stop the writers after their current writes."""
        self.stopping.set()
        for thread in self.threads:
            thread.join(3 * TIMEOUT)

    def _root_certificate_file(self, cache: Mapping[str, Any]) -> str:
        return os.path.join(self.folder.name, f"{cache['name'].replace(' ', '-')}.pem")

    def _connect(self, cache: Mapping[str, Any], address: str, seconds: float = TIMEOUT) -> Connection:
        login = Login(self._root_certificate_file(cache), cache["user"], cache["passwords"])
        return Connection(login, address, cache["port"], seconds)

    def _write_keys(self, cache: Mapping[str, Any], writer: int) -> None:
        numbers = itertools.count((writer + 1) * IDS_PER_WRITER)
        addresses = itertools.cycle(cache["addresses"])  # without a load balancer, only one address accepts writes
        while not self.stopping.is_set():
            try:
                with self._connect(cache, next(addresses)) as connection:
                    while not self.stopping.wait(self.pause):
                        self._write(cache, connection, next(numbers))
            except ConnectionLostError:
                continue
            except (OSError, RefusedError) as error:
                self.report(cache["name"], REFUSED, next(numbers), " ".join(str(error).split())[:160])
                self.stopping.wait(BACK_OFF)

    def _write(self, cache: Mapping[str, Any], connection: Connection, number: int) -> None:
        """Write a key. The result is UNKNOWN if there is no reply, or if too few replicas confirm the write."""
        replicas = cache["replicas"]
        try:
            connection.call(
                "SET", make_key(number, self.run_id), "written", "EX", cache.get("expiry", EXPIRY_SECONDS)
            )
            confirmed = not replicas or connection.call("WAIT", replicas, int(TIMEOUT * 500)) >= replicas
        except OSError as error:  # an error reply (AnswerError) is left to the caller: the key was not written
            self.report(cache["name"], UNKNOWN, number, str(error))
            raise ConnectionLostError from error
        if confirmed:
            self.written[cache["name"]].append(number)
        self.report(cache["name"], OK if confirmed else UNKNOWN, number, "" if confirmed else "not replicated")

    def _report_lost_keys(self, cache: Mapping[str, Any]) -> bool:
        """Report each lost key, and delete the remaining keys. Return False if no primary responded."""
        numbers, deadline = self.written[cache["name"]], time.monotonic() + CHECK_TIMEOUT
        while numbers and time.monotonic() < deadline:
            for address in cache["addresses"]:
                with (
                    suppress(OSError, RefusedError),
                    self._connect(cache, address, CHECK_TIMEOUT / 4) as connection,
                ):
                    if connection.info("replication").get("role") == "master":
                        found = find_existing(connection, self.run_id, numbers)
                        delete_keys(connection, self.run_id, found)
                        for number in sorted(set(numbers) - found):
                            self.report(cache["name"], LOST, number, "")
                        return True
            time.sleep(BACK_OFF)
        return not numbers
