"""Drill clients for caches. They write new keys with an expiry time, and report the result of every write."""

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
from cluster_node.drill.verdict import LOST, OK, REFUSED, SPAN, UNKNOWN
from cluster_node.drill.web import Report
from cluster_node.redis.connection import Client, Connection, Login

WRITERS = 4
PAUSE, BACK_OFF, SECONDS = 0.05, 0.1, 1.0
CHECK_SECONDS = 20.0  # how long the final check for lost keys waits for a primary
AT_ONCE = 500  # number of keys per command
EXPIRY_SECONDS = 900  # the keys of a drill expire after this time


class EndedError(Exception):
    """A connection ended during a write. The result of the write was already reported."""


def key(number: int, run: str) -> str:
    """Return the key for a write number. `run` is a random id that keeps the keys of different drills apart."""
    return f"cluster_drill:{run}:{number}"


def find(connection: Client, run: str, numbers: Collection[int]) -> "set[int]":
    """Return the numbers whose keys exist."""
    found = set()
    for part in parts(numbers):
        values = connection.call("MGET", *(key(number, run) for number in part))
        found |= {number for number, value in zip(part, values, strict=True) if value is not None}
    return found


def remove(connection: Client, run: str, numbers: Collection[int]) -> None:
    """Delete the keys of these numbers."""
    for part in parts(numbers):
        connection.call("DEL", *(key(number, run) for number in part))


def parts(numbers: Collection[int]) -> "Iterator[list[int]]":
    """Yield the numbers in batches of at most AT_ONCE."""
    ordered = sorted(numbers)
    return (ordered[start : start + AT_ONCE] for start in range(0, len(ordered), AT_ONCE))


class CacheWriters:
    """Writes to several caches until the end of the block, then reports lost keys and deletes the written ones.

    Each cache is described by the keys:
        name: The name under which its results are reported.
        addresses: The addresses to try in turn.
        port: The port of the cache.
        user: The account to log in with.
        passwords: The passwords to try for that account.
        root_certificate: The certificate to trust, as PEM text.
        replicas: The number of replicas that must confirm a write.
        expiry: The seconds after which a key expires; optional.

    Each cache gets `writers` writers, which wait for `pause` seconds between two writes.
    """

    def __init__(
        self, caches: Sequence[Mapping[str, Any]], report: Report, writers: int = WRITERS, pause: float = PAUSE
    ) -> None:
        self.caches, self.report, self.pause, self.over = caches, report, pause, threading.Event()
        self.run = secrets.token_hex(4)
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
        unread = [cache["name"] for cache in self.caches if not self._check(cache)]
        self.folder.cleanup()
        if unread:
            raise RefusedError(
                f"{', '.join(unread)}: no primary answers, so it is unknown whether writes were lost"
            )

    def stop(self) -> None:
        """End the writers after their current writes."""
        self.over.set()
        for thread in self.threads:
            thread.join(3 * SECONDS)

    def _root_certificate_file(self, cache: Mapping[str, Any]) -> str:
        return os.path.join(self.folder.name, f"{cache['name'].replace(' ', '-')}.pem")

    def _connect(self, cache: Mapping[str, Any], address: str, seconds: float = SECONDS) -> Connection:
        login = Login(self._root_certificate_file(cache), cache["user"], cache["passwords"])
        return Connection(login, address, cache["port"], seconds)

    def _write_keys(self, cache: Mapping[str, Any], writer: int) -> None:
        numbers = itertools.count((writer + 1) * SPAN)
        addresses = itertools.cycle(cache["addresses"])  # without a load balancer, only one address accepts writes
        while not self.over.is_set():
            try:
                with self._connect(cache, next(addresses)) as connection:
                    while not self.over.wait(self.pause):
                        self._write(cache, connection, next(numbers))
            except EndedError:
                continue
            except (OSError, RefusedError) as error:
                self.report(cache["name"], REFUSED, next(numbers), " ".join(str(error).split())[:160])
                self.over.wait(BACK_OFF)

    def _write(self, cache: Mapping[str, Any], connection: Connection, number: int) -> None:
        """Write a key. The result is UNKNOWN if there is no answer, or if too few replicas confirm the write."""
        replicas = cache["replicas"]
        try:
            connection.call("SET", key(number, self.run), "written", "EX", cache.get("expiry", EXPIRY_SECONDS))
            confirmed = not replicas or connection.call("WAIT", replicas, int(SECONDS * 500)) >= replicas
        except OSError as error:  # not AnswerError: that one means that the key was certainly not written
            self.report(cache["name"], UNKNOWN, number, str(error))
            raise EndedError from error
        if confirmed:
            self.written[cache["name"]].append(number)
        self.report(cache["name"], OK if confirmed else UNKNOWN, number, "" if confirmed else "not replicated")

    def _check(self, cache: Mapping[str, Any]) -> bool:
        """Report each lost key, and delete the remaining keys. Return False if no primary answered."""
        numbers, end = self.written[cache["name"]], time.monotonic() + CHECK_SECONDS
        while numbers and time.monotonic() < end:
            for address in cache["addresses"]:
                with (
                    suppress(OSError, RefusedError),
                    self._connect(cache, address, CHECK_SECONDS / 4) as connection,
                ):
                    if connection.info("replication").get("role") == "master":
                        found = find(connection, self.run, numbers)
                        remove(connection, self.run, found)
                        for number in sorted(set(numbers) - found):
                            self.report(cache["name"], LOST, number, "")
                        return True
            time.sleep(BACK_OFF)
        return not numbers
