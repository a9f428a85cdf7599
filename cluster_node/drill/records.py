"""A drill client for the system log. It writes numbered records, which all log receivers must have afterwards."""

import syslog
import threading
from collections.abc import Mapping, Sequence
from types import TracebackType
from typing import Any

from cluster_node.drill.verdict import OK
from cluster_node.drill.web import EVERY, Report

JOIN_SECONDS = 2


class RecordWriters:
    """Clients that write numbered syslog messages until the `with` block ends.

    Each has a `name`, and a `mark` that tags its records.
    """

    def __init__(self, clients: Sequence[Mapping[str, Any]], report: Report) -> None:
        self.report, self.over = report, threading.Event()
        self.threads = [threading.Thread(target=self._write, args=(each,), daemon=True) for each in clients]

    def __enter__(self) -> "RecordWriters":
        syslog.openlog("cluster-drill")
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.over.set()
        for thread in self.threads:
            thread.join(JOIN_SECONDS)

    def _write(self, client: Mapping[str, Any]) -> None:
        number = 0
        while not self.over.wait(EVERY):
            number += 1
            syslog.syslog(f"{client['mark']} {number}")
            self.report(client["name"], OK, number, "")
