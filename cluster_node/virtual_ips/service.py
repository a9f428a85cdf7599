"""Decide whether the load balancer on this node hangs.

A late reply does not prove a hang, because the machine may be busy. However, a busy process is either running or
waiting for a processor or a disk. So a process counts as hung only if it sleeps while a connection waits for it.
"""

import http.client
import select
import socket
from collections.abc import Iterator
from contextlib import closing, suppress
from pathlib import Path
from urllib.parse import urlsplit

from cluster_node.virtual_ips.probes import TIMEOUT_ROUNDS, Target, is_ready

HUNG = "the load balancer hangs"
SILENT_ROUNDS = 3  # the service counts as hung after it has slept for this many rounds without responding
CONNECT_SECONDS = 0.05  # a local connection takes longer only if the listen queue is full
BUSY_STATES = {"R", "D"}  # thread states; see proc_pid_stat(5)


class Service:
    """The load balancer on this node.

    Args:
        name: The name of its processes.
        target: A local port of the service.
    """

    def __init__(self, name: str, target: Target) -> None:
        self.name, self.target = name, target
        self.waiting: list[socket.socket] = []
        self.silent_rounds = 0

    def next_round(self) -> str:
        """Evaluate the probes, and send a new one. Return HUNG, or "" if the service is healthy or stopped."""
        if any(is_ready(connection, select.POLLIN) for connection in self.waiting):
            self._keep_last(0)
        self.silent_rounds = self.silent_rounds + 1 if self.waiting and is_asleep(self.name) else 0
        self._send()
        return HUNG if self.silent_rounds >= SILENT_ROUNDS else ""

    def _send(self) -> None:
        """Open a connection, and shut it down without sending data, so that no request is logged or counted."""
        with suppress(OSError):
            self.waiting.append(socket.create_connection(self.target, CONNECT_SECONDS))
            self.waiting[-1].shutdown(socket.SHUT_WR)
        self._keep_last(TIMEOUT_ROUNDS)

    def _keep_last(self, count: int) -> None:
        while len(self.waiting) > count:
            self.waiting.pop(0).close()


def has_no_server(url: str) -> bool:
    """Return whether the load balancer reports at `url` that all servers are down. Without a URL, return False."""
    if not url:
        return False
    parts = urlsplit(url)
    try:
        with closing(http.client.HTTPConnection(parts.netloc, timeout=1)) as connection:
            connection.request("GET", parts.path)
            return connection.getresponse().status == http.HTTPStatus.SERVICE_UNAVAILABLE
    except (OSError, http.client.HTTPException):
        return False


def is_asleep(name: str) -> bool:
    """Return whether there are processes with this name, and none of their threads is busy."""
    current_states = set(thread_states(name))
    return bool(current_states) and not current_states & BUSY_STATES


def thread_states(name: str) -> Iterator[str]:
    """Yield the state of each thread of the processes with this name."""
    for file in Path("/proc").glob("[0-9]*/comm"):
        with suppress(OSError):  # the process has exited
            if file.read_bytes().strip() == name.encode():
                for thread in file.parent.glob("task/*/stat"):
                    yield thread.read_bytes().rpartition(b")")[2].split()[0].decode()
