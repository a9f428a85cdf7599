"""Query the state of this node's database server."""

import os
import threading
import time
from typing import Any

import pymysql

from cluster_node.base.mysql import open_connection
from cluster_node.doorbell.mode import Mode, State

SOCKET, ACCOUNT = "/run/mysqld/mysqld.sock", "cluster-doorbell"
DATA_DIR = "/var/lib/mysql"
# `cluster switchover` creates this file just before it makes a primary refuse writes. A file that is older than
# SWITCHOVER_SECONDS is ignored, because a killed switchover can leave the file behind.
SWITCHOVER_FILE, SWITCHOVER_SECONDS = "/run/cluster-leaving", 10
QUERY_TIMEOUT = 0.8  # time limit for a query; load balancers wait slightly longer for the health check
STUCK_SECONDS = 10


class Server:
    """The database server. One connection stays open, and is reopened after an error."""

    def __init__(self, mode: Mode) -> None:
        self.mode, self.lock = mode, threading.Lock()
        self.connection: Any = None
        self.started_at = 0.0

    def is_stuck(self) -> bool:
        """Return whether the running query should have ended long ago. A server that hangs does not cause this."""
        return self.lock.locked() and time.monotonic() - self.started_at > STUCK_SECONDS

    def state(self) -> State:
        """Return the server's state and the free disk space, or {} if the server does not respond."""
        with self.lock:
            was_connected, self.started_at = self.connection is not None, time.monotonic()
            state = self.query_state()
            # If the server was restarted since the last check, the old connection fails at once, so try a new one.
            if not state and was_connected and time.monotonic() - self.started_at < QUERY_TIMEOUT:
                return self.query_state()
            return state

    def query_state(self) -> State:
        """Query the server once. After an error, drop the connection and return an empty dictionary."""
        try:
            self.connection = self.connection or connect()
            with self.connection.cursor() as cursor:
                state = self.mode.state(cursor)
            return state | {"free_bytes": str(free_bytes()), "leaving": str(int(is_switchover_pending()))}
        except (pymysql.MySQLError, OSError):
            self.connection = None
            return {}


def connect() -> Any:
    """Return a connection with short time limits."""
    timeouts = {"connect_timeout": 1, "read_timeout": QUERY_TIMEOUT, "write_timeout": QUERY_TIMEOUT}
    return open_connection(unix_socket=SOCKET, user=ACCOUNT, ssl_disabled=True, autocommit=True, **timeouts)


def free_bytes() -> int:
    """Return the free space in the data directory's file system."""
    disk = os.statvfs(DATA_DIR)
    return disk.f_bavail * disk.f_frsize


def is_switchover_pending() -> bool:
    """Return whether another node is about to become the primary."""
    try:
        return 0 <= time.time() - os.stat(SWITCHOVER_FILE).st_mtime < SWITCHOVER_SECONDS
    except OSError:
        return False
