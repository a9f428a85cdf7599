"""A client that logs numbered records during a drill (a fault test). Every log receiver must get all of them."""

import syslog
import threading
from collections.abc import Mapping, Sequence
from types import TracebackType
from typing import Any

from cluster_node.drill.verdict import OK
from cluster_node.drill.web import REQUEST_INTERVAL, Report

JOIN_TIMEOUT = 2


class RecordWriters:
    """Clients that write numbered syslog messages until the `with` block ends.

    Each client is described by the keys `name` and `mark` (a tag with which its messages begin).
    """

    def __init__(self, clients: Sequence[Mapping[str, Any]], report: Report) -> None:
        self.report, self.stopping = report, threading.Event()
        self.threads = [threading.Thread(target=self._write, args=(client,), daemon=True) for client in clients]

    def __enter__(self) -> "RecordWriters":
        syslog.openlog("cluster-drill")
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.stopping.set()
        for thread in self.threads:
            thread.join(JOIN_TIMEOUT)

    def _write(self, client: Mapping[str, Any]) -> None:
        number = 0
        while not self.stopping.wait(REQUEST_INTERVAL):
            number += 1
            syslog.syslog(f"{client['mark']} {number}")
            self.report(client["name"], OK, number, "")
