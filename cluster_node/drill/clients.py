"""Send requests to all services of a cluster during a drill (a fault test), and print each request's result.

The first line of standard input is a JSON object that lists the clients by kind. The clients stop when standard
input closes, so no client outlives the program that started it. Each line of output is a JSON array in the format
[client, time, kind of result, write number, reason].
"""

import json
import os
import sys
import threading
import time
from collections.abc import Mapping, Sequence
from contextlib import AbstractContextManager, ExitStack, suppress
from typing import Any

from cluster_node.drill.web import Report, WebClients

Request = Mapping[str, Any]


class ResultPrinter:
    """Prints the results that several threads report, one line at a time."""

    def __init__(self) -> None:
        self.lock = threading.Lock()

    def __call__(self, client: str, kind: str, number: int = 0, reason: str = "") -> None:
        line = json.dumps([client, round(time.time(), 4), kind, number, reason])
        with self.lock, suppress(BrokenPipeError):  # the program that started the clients was killed
            os.write(sys.stdout.fileno(), f"{line}\n".encode())


def create_clients(
    kind: str, clients: Sequence[Mapping[str, Any]], report: Report
) -> AbstractContextManager[object]:
    """Return the clients of one kind.

    The imports are inside this function, so that the database driver is loaded only if it is needed.
    """
    if kind == "database":
        from cluster_node.drill.rows import RowWriters

        return RowWriters(clients, report)
    if kind == "cache":
        from cluster_node.drill.caches import CacheWriters

        return CacheWriters(clients, report)
    if kind == "log":
        from cluster_node.drill.records import RecordWriters

        return RecordWriters(clients, report)
    return WebClients(clients, report)


def main() -> int:
    """Run all clients until the end of standard input."""
    request: Request = json.loads(sys.stdin.readline())
    output = ResultPrinter()
    with ExitStack() as stack:
        for kind, clients in request.items():
            if clients:
                stack.enter_context(create_clients(kind, clients, output))
        sys.stdin.read()
    return 0


if __name__ == "__main__":
    sys.exit(main())
