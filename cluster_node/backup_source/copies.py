"""Stream a backup ("copy") of the database's data files while the server keeps running.

An incremental copy contains only the changes after an LSN (InnoDB's log sequence number).
"""

import os
import shutil
import sys
import threading
import time
from collections.abc import Iterator
from typing import Any

import pymysql

from cluster_node.backup_source.engine import Engine
from cluster_node.backup_source.errors import RequestError
from cluster_node.backup_source.state import data_files_id

RUN = "/run/cluster-backup-source"
CHUNK_SIZE = 1 << 20
RETRY_SECONDS = 5.0
COPY_LOCK = threading.Lock()
RESULTS: dict[str, dict[str, Any]] = {}  # results of the most recent copies, by run id
MAX_RESULTS = 8


def get_result(run_id: str) -> dict[str, Any]:
    """Return the result of a copy: whether it is complete, its LSNs and its position."""
    if run_id not in RESULTS:
        raise RequestError(f"there is no copy with the id {run_id}", 404)
    return RESULTS[run_id]


def remove_leftovers(engine: Engine) -> None:
    """Remove the files that interrupted copies left behind. If the server is down, try again later."""
    try:
        engine.remove_leftovers()
    except pymysql.MySQLError as error:
        print(f"files of an interrupted copy will be removed later: {error}", file=sys.stderr)
        retry = threading.Timer(RETRY_SECONDS, remove_leftovers_if_idle, (engine,))
        retry.daemon = True
        retry.start()


def remove_leftovers_if_idle(engine: Engine) -> None:
    """Remove the leftovers of interrupted copies.

    Do nothing if a copy is running, because that copy removes the leftovers itself when it ends.
    """
    if COPY_LOCK.acquire(blocking=False):
        try:
            remove_leftovers(engine)
        finally:
            COPY_LOCK.release()


class Copy:
    """A copy in progress. Only one copy can run at a time.

    Args:
        run_id: The id that the client chose for this copy.
        since_lsn: The LSN at which an incremental copy begins, or 0 for a full copy.
        rate: The speed limit in MB per second, or 0 for no limit.
    """

    def __init__(self, engine: Engine, run_id: str, since_lsn: int, rate: float) -> None:
        self.engine, self.run_id, self.since_lsn, self.rate, self.complete = engine, run_id, since_lsn, rate, False
        self.folder = os.path.join(RUN, "copy")

    def __enter__(self) -> "Copy":
        if not COPY_LOCK.acquire(blocking=False):
            raise RequestError("this node is already sending a copy")
        try:
            self.log = open(os.path.join(RUN, "copy.log"), "w+", encoding="utf-8", errors="replace")  # noqa: SIM115
            self.start()
        except BaseException:
            COPY_LOCK.release()
            raise
        return self

    def start(self) -> None:
        """Start the process that makes the copy."""
        while len(RESULTS) >= MAX_RESULTS:
            RESULTS.pop(next(iter(RESULTS)))
        self.engine.remove_leftovers()
        shutil.rmtree(self.folder, ignore_errors=True)
        os.makedirs(self.folder)
        self.lineage = data_files_id()
        self.process = self.engine.start_copy(self.folder, self.since_lsn, self.log)
        assert self.process.stdout
        self.output = self.process.stdout

    def __exit__(self, *_: object) -> None:
        if self.process.poll() is None:
            self.process.kill()
            self.process.wait()
        self.output.close()
        self.log.close()
        remove_leftovers(self.engine)
        COPY_LOCK.release()

    def chunks(self) -> Iterator[memoryview]:
        """Yield the copy in chunks, then set `complete`. Each chunk overwrites the previous one in memory."""
        sent, started, buffer = 0, time.monotonic(), memoryview(bytearray(CHUNK_SIZE))
        while size := self.output.readinto(buffer):  # type: ignore[attr-defined]
            yield buffer[:size]
            sent += size
            delay = sent / (self.rate * 1e6) - (time.monotonic() - started) if self.rate else 0
            if delay > 0:
                time.sleep(delay)
        exit_code = self.process.wait()
        RESULTS[self.run_id] = {
            "run": self.run_id,
            "bytes": sent,
            "lineage": self.lineage,
            **self.outcome(exit_code),
        }
        self.complete = RESULTS[self.run_id]["whole"]
        shutil.rmtree(self.folder, ignore_errors=True)

    def outcome(self, exit_code: int) -> dict[str, Any]:
        """Return the LSNs and the position of a complete copy, or the reason why the copy is incomplete."""
        if exit_code != 0:
            return {
                "whole": False,
                "why": f"{self.engine.copy_program} exited with code {exit_code}: {self.last_messages()}",
            }
        try:
            if data_files_id() != self.lineage:
                return {"whole": False, "why": "the data files were replaced during the copy"}
            return {"whole": True, **self.engine.describe_copy(self.folder)}
        except RequestError as error:
            return {"whole": False, "why": str(error)}
        except (OSError, pymysql.MySQLError) as error:
            return {"whole": False, "why": f"the position of the copy cannot be read: {error}"}

    def last_messages(self) -> str:
        """Return the last log lines of the process that made the copy."""
        self.log.seek(0)
        return " / ".join(line.strip() for line in self.log.readlines()[-4:])
