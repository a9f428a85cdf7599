"""The state of this node's database server."""

import os
import threading
import time
from typing import Any

import pymysql

from cluster_node.doorbell.mode import Mode, State

SOCKET, ACCOUNT = "/run/mysqld/mysqld.sock", "cluster-doorbell"
DATA = "/var/lib/mysql"
# `cluster switchover` writes this file before it stops writes on a primary. The file is ignored after
# LEAVING_SECONDS, in case the switchover was killed.
LEAVING, LEAVING_SECONDS = "/run/cluster-leaving", 10
SECONDS = 0.8  # time limit of a query; balancers wait slightly longer for the health check


class Server:
    """The database server. One connection stays open, and is reopened after an error."""

    def __init__(self, mode: Mode) -> None:
        self.mode, self.lock = mode, threading.Lock()
        self.connection: Any = None

    def state(self) -> State:
        """Return the server's state with the free disk space, or an empty dictionary if it does not answer."""
        with self.lock:
            was_connected, began = self.connection is not None, time.monotonic()
            state = self.ask()
            # The connection fails at once if the server was restarted since the last check.
            if not state and was_connected and time.monotonic() - began < SECONDS:
                return self.ask()
            return state

    def ask(self) -> State:
        """Ask the server once. After an error, drop the connection and return an empty dictionary."""
        try:
            self.connection = self.connection or connect()
            with self.connection.cursor() as cursor:
                state = self.mode.state(cursor)
            return state | {"free_bytes": str(free_bytes()), "leaving": str(int(is_leaving()))}
        except (pymysql.MySQLError, OSError):
            self.connection = None
            return {}


def connect() -> Any:
    """Return a connection with short time limits."""
    limits = {"connect_timeout": 1, "read_timeout": SECONDS, "write_timeout": SECONDS}
    return pymysql.connect(unix_socket=SOCKET, user=ACCOUNT, autocommit=True, **limits)


def free_bytes() -> int:
    """Return the free space for the data."""
    disk = os.statvfs(DATA)
    return disk.f_bavail * disk.f_frsize


def is_leaving() -> bool:
    """Return whether another node is about to become the primary."""
    try:
        return 0 <= time.time() - os.stat(LEAVING).st_mtime < LEAVING_SECONDS
    except OSError:
        return False
