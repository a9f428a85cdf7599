"""Stop a database server that hangs because its disk is full, and restart the server when space is free.

Without free space, a server blocks in the middle of a commit. In Galera, that blocks all nodes, because they apply
writes in the same order. In a MySQL group, writes stop too, because the group keeps the blocked server as its
primary. In both cases, the other nodes continue as soon as the blocked server is stopped. This program is used
only in the replication modes in which the nodes elect a new primary themselves.

Usage: room ENGINE/MODE MARK

MARK is the path of a marker file that exists while the server is stopped because of a full disk.
"""

import os
import subprocess
import sys
import time
from collections.abc import Callable
from typing import Any

import pymysql

from cluster_node.base.mysql import open_connection
from cluster_node.base.watchdog import Watchdog

SOCKET, DATA_DIR = "/run/mysqld/mysqld.sock", "/var/lib/mysql"
INTERVAL = 1.0  # seconds between two checks
FULL_BYTES = 2**20  # the disk counts as full if less space than this is free
MIN_START_BYTES = 64 * 2**20  # free space needed to start the server and to receive the missed writes
MAX_STALL_SECONDS = 3.0  # seconds without a commit after which the server counts as blocked

Progress = tuple[str, int]  # the last commit, and the number of writes waiting to be applied


def main() -> None:
    """Check the server in an endless loop."""
    mode, marker_path = sys.argv[1:]
    server, stall, watchdog = Server(*MODES[mode]), StallDetector(), Watchdog()
    while True:
        watchdog.notify()
        if message := check(server, marker_path, stall, time.monotonic()):
            print(message, flush=True)
        time.sleep(INTERVAL)


def galera_progress(cursor: Any) -> Progress:
    """Return the progress of a Galera node (see "Galera status variables" in Galera's documentation)."""
    cursor.execute(
        "SHOW STATUS WHERE variable_name IN ('wsrep_last_committed', 'wsrep_local_recv_queue')",
    )
    status = dict(cursor.fetchall())
    return status["wsrep_last_committed"], int(status["wsrep_local_recv_queue"])


def group_replication_progress(cursor: Any) -> Progress:
    """Return the progress of a MySQL group member (see "General Thread States" in MySQL's manual).

    These statements work on a full disk, because they create no temporary table.
    """
    cursor.execute("SELECT @@gtid_executed")
    (position,) = cursor.fetchone()
    cursor.execute("SHOW PROCESSLIST")
    return position, sum(row[6] == "waiting for handler commit" for row in cursor.fetchall())


MODES = {
    "mariadb/galera": ("mariadb", galera_progress),
    "mysql/group_replication": ("mysql", group_replication_progress),
}


class StallDetector:
    """Detects a server that commits nothing although writes are waiting. `since` is the stall's start time."""

    def __init__(self) -> None:
        self.position, self.since = "", 0.0

    def record_progress(self, position: str, waiting: int, now: float) -> bool:
        """Record the progress of the server. Return whether the server has been stalled for too long."""
        if position != self.position or not waiting:
            self.position, self.since = position, now
        return now - self.since >= MAX_STALL_SECONDS


class Server:
    """The database server.

    This class keeps one connection open all the time. After the disk has filled up, connecting could fail, because
    blocked clients can use up all of the server's connections.
    """

    def __init__(self, unit: str, query: Callable[[Any], Progress]) -> None:
        self.unit, self.query = unit, query
        self.connection: Any = None

    def progress(self, *, full: bool) -> Progress | None:
        """Return the server's progress. Return None if the disk is not full, or if the server does not respond."""
        try:
            self.connection = self.connection or connect()
            if not full:
                self.connection.ping(reconnect=False)
                return None
            with self.connection.cursor() as cursor:
                return self.query(cursor)
        except (pymysql.MySQLError, OSError):
            self.connection = None
            return None

    def kill(self) -> None:
        """Kill the server, because it cannot stop by itself. Then stop its unit to prevent a restart."""
        for args in (("kill", "--signal=KILL", self.unit), ("stop", self.unit)):
            subprocess.run(["systemctl", *args], check=True, timeout=120)

    def start(self) -> None:
        """Start the server, without waiting for it."""
        subprocess.run(["systemctl", "start", "--no-block", self.unit], check=True, timeout=10)


def connect() -> Any:
    """Return a connection with short time limits."""
    timeouts = {"connect_timeout": 2, "read_timeout": 3, "write_timeout": 3}
    return open_connection(unix_socket=SOCKET, user="root", ssl_disabled=True, autocommit=True, **timeouts)


def free_bytes() -> int:
    """Return the free space for the data directory.

    If the directory is missing, return 0, so that this program does not start the server.
    """
    try:
        disk = os.statvfs(DATA_DIR)
    except FileNotFoundError:
        return 0
    return disk.f_bavail * disk.f_frsize


def check(server: Server, marker_path: str, stall: StallDetector, now: float) -> str:
    """Stop or start the server if necessary. Return a message about the action, or "" if there was none."""
    free = free_bytes()
    progress = server.progress(full=free < FULL_BYTES)
    if free >= MIN_START_BYTES and os.path.exists(marker_path):
        os.unlink(marker_path)
        server.start()
        return "there is free space again: started the server"
    if progress is None or not stall.record_progress(*progress, now):
        return ""
    with open(marker_path, "w", encoding="utf-8"):
        pass
    server.kill()
    return f"stopped the server: {DATA_DIR} is full, and {progress[1]} writes were waiting for space"
