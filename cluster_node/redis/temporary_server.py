"""Run a temporary server on restored data. The server listens only on a Unix socket."""

import math
import os
import socket
import subprocess

from cluster_node.base.commands import stop_process
from cluster_node.base.errors import RefusedError
from cluster_node.base.waiting import wait_for_start
from cluster_node.redis.connection import AnswerError, Client

STOP_SECONDS = 60.0
NEWER_FORMAT = "Can't handle RDB format version"


class TemporaryServer:
    """A context manager that runs a server on the snapshot in `folder`. `engine` is "redis" or "valkey"."""

    def __init__(self, engine: str, folder: str) -> None:
        self.engine, self.folder, self.socket = engine, folder, f"{folder}/socket"

    def __enter__(self) -> Client:
        options = {
            "port": "0", "unixsocket": self.socket, "dir": self.folder, "logfile": f"{self.folder}/log",
            "save": "", "appendonly": "no", "daemonize": "no",
        }  # fmt: skip
        args = [arg for name, value in options.items() for arg in (f"--{name}", value)]
        try:
            self.process = subprocess.Popen([f"{self.engine}-server", *args], stdout=subprocess.DEVNULL)
        except FileNotFoundError as error:
            raise RefusedError(f"{self.engine}-server is not installed on this node. Next: cluster up") from error
        self.client = wait_for_start(self.process, self.connect, math.inf, self.describe_start_failure)
        return self.client

    def __exit__(self, *_: object) -> None:
        self.client.close()
        stop_process(self.process, STOP_SECONDS)

    def connect(self) -> Client | None:
        """Return a connection, or None if the server does not respond yet or is still loading the data."""
        if not os.path.exists(self.socket):
            return None
        sock = socket.socket(socket.AF_UNIX)
        try:
            sock.connect(self.socket)
            client = Client(sock)
            client.call("PING")
        except (OSError, AnswerError):
            sock.close()
            return None
        return client

    def describe_start_failure(self) -> str:
        """Return why the server did not start, with the last line of its log."""
        try:
            with open(f"{self.folder}/log", encoding="utf-8", errors="replace") as file:
                log = file.read().strip() or "its log is empty"
        except FileNotFoundError:
            log = "it wrote no log"
        if NEWER_FORMAT in log:
            return (
                f"{self.engine}-server on this node is older than the cache's, and cannot read the snapshot. "
                "Next: give the backup node the operating system release of the cache's nodes"
            )
        return f"the server failed to start with the snapshot: {log.splitlines()[-1]}"
