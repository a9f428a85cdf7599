"""Clients that write unique rows to databases during a drill (a fault test), and report each insert's result."""

import tempfile
import time
from collections.abc import Mapping, Sequence
from contextlib import ExitStack
from pathlib import Path
from types import TracebackType
from typing import Any

import pymysql

from cluster_node.database.connection import Outcome, connect
from cluster_node.database.ledger import Ledger
from cluster_node.drill.verdict import Report

WRITERS = 8
PAUSE = 0.05  # seconds between two rows of a writer
TABLE = "ledger"


class ReportingLedger(Ledger):
    """A Ledger that also passes every outcome to a callback. Each new connection goes to the next address."""

    name: str
    report: Report
    addresses: Sequence[str]
    turn: int = 0

    def _open(self) -> pymysql.Connection:
        address = self.addresses[self.turn % len(self.addresses)]
        self.turn += 1
        return connect(address, self.port, self.user, self.password, self.schema, self._trust)

    def _report(self, outcome: Outcome, number: int) -> None:
        super()._report(outcome, number)
        self.report(self.name, outcome.kind, number, outcome.reason)


class Clients:
    """Writes rows to several databases until the `with` block ends.

    Each database is described by the keys `name`, `addresses`, `port`, `user`, `password`, `schema` and
    `authority` (the file with the certificate to trust).
    """

    def __init__(self, databases: Sequence[Mapping[str, Any]], report: Report) -> None:
        self.databases, self.report, self.stack = databases, report, ExitStack()

    def __enter__(self) -> "Clients":
        folder = Path(self.stack.enter_context(tempfile.TemporaryDirectory(prefix="cluster-drill-")))
        for number, database in enumerate(self.databases):
            ledger = ReportingLedger(
                database["addresses"][0],
                database["port"],
                database["user"],
                database["password"],
                database["schema"],
                Path(database["authority"]),
                folder / str(number),
                WRITERS,
                int(time.time()),
                table=TABLE,
                pause=PAUSE,
            )
            ledger.name, ledger.report, ledger.addresses = database["name"], self.report, database["addresses"]
            self.stack.enter_context(ledger)
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.stack.close()
