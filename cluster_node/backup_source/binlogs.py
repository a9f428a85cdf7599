"""Find the binary logs that follow a GTID position, and stream them as complete files."""

import json
import os
import tarfile
import time
from collections.abc import Iterator, Sequence

from cluster_node.backup_source.database import DATA_DIR, connect
from cluster_node.backup_source.engine import Engine
from cluster_node.backup_source.errors import RequestError
from cluster_node.base.mysql import Server

CHUNK_SIZE = 1 << 20
STATUS_PURGED = 410  # the HTTP status that tells the client that the requested logs were purged
Logs = Sequence[tuple[str, str]]  # the name of each binary log, and the position at which it begins


def logs_after(engine: Engine, position: str) -> Logs | None:
    """Return the binary logs with all changes after a position, oldest first, or None if there are no changes.

    The last log in the result is not sent to the client, because the server is still writing it. Its start
    position only tells where the other logs end. Raises RequestError with status 410 if the first change after
    `position` was already purged.
    """
    with connect(60.0) as server:
        if not engine.has_changes_after(server, position):
            return None
        if waits_for_replica(engine, server):
            reason = "no replica acknowledges changes, so closing a binary log would block the server"
            raise RequestError(reason, 503)
        server.execute("FLUSH LOCAL BINARY LOGS")  # closes the current log; with LOCAL, this is not replicated
        logs: list[tuple[str, str]] = []
        for name in reversed(log_names(server)):
            start = engine.log_start(server, name)
            logs.insert(0, (name, start))
            if len(logs) > 1 and engine.has_next_change(server, name, start, position):
                return logs
    raise RequestError(f"the changes after {position} are no longer in the binary logs", STATUS_PURGED)


def has_all_changes_after(engine: Engine, position: str) -> bool:
    """Return whether the binary logs contain all changes after a position, so replication can resume there."""
    with connect() as server:
        if not engine.has_changes_after(server, position):
            return True
        first = log_names(server)[0]
        return engine.has_next_change(server, first, engine.log_start(server, first), position)


def log_names(server: Server) -> list[str]:
    """Return the names of the binary logs, oldest first."""
    return [row["Log_name"] for row in server.rows("SHOW BINARY LOGS")]


def waits_for_replica(engine: Engine, server: Server) -> bool:
    """Return whether commits must wait for a replica's acknowledgement, although no replica is connected.

    In that state, a statement that closes a binary log would wait too. While waiting, the statement would block
    everything that reads the list of logs. See rotate_and_purge in MariaDB's sql/log.cc and in MySQL's
    sql/binlog.cc.
    """
    rows = (row.values() for row in server.rows(f"SHOW GLOBAL STATUS LIKE '{engine.semi_sync_prefix}\\_%'"))
    status = {str(name).lower().removeprefix(engine.semi_sync_prefix): str(value) for name, value in rows}
    return status.get("_status") == "ON" and status.get("_clients") == "0"


def stream_tar(logs: Logs) -> Iterator[bytes]:
    """Yield a tar archive of the logs. Its first file, about.json, holds the start and end positions."""
    files = [name for name, _ in logs[:-1]]
    about = json.dumps({"start": logs[0][1], "position": logs[-1][1], "files": files}).encode()
    yield tar_header("about.json", len(about)) + about + tar_padding(len(about))
    for name in files:
        with open(os.path.join(DATA_DIR, name), "rb") as file:
            size = os.fstat(file.fileno()).st_size
            yield tar_header(name, size)
            while chunk := file.read(CHUNK_SIZE):
                yield chunk
        if padding := tar_padding(size):
            yield padding
    yield b"\0" * 2 * tarfile.BLOCKSIZE


def tar_header(name: str, size: int) -> bytes:
    """Return the tar header for a file."""
    info = tarfile.TarInfo(name)
    info.size, info.mtime, info.mode = size, int(time.time()), 0o600
    return info.tobuf(tarfile.PAX_FORMAT)


def tar_padding(size: int) -> bytes:
    """Return the zero bytes that pad a file of this size to a whole number of tar blocks."""
    return b"\0" * (-size % tarfile.BLOCKSIZE)
