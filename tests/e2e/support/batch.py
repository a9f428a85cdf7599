"""Make database nodes lag, by writing large transactions in addition to a test's normal writes."""

import threading
from collections.abc import Callable
from contextlib import closing, suppress

import pymysql

ROWS = 2000  # per transaction
STATEMENT = "INSERT INTO batch (text) VALUES " + ", ".join(["(REPEAT('x', 200))"] * ROWS)
PAUSE = 0.2
# This covers a fault and the start of the node's return. On two cores, a returning member of a MySQL group applies
# these transactions hardly faster than they are written, so it may catch up only after they end.
MAX_SECONDS = 120


class Batch:
    """Writes large transactions during the `with` block, for at most MAX_SECONDS. It reconnects if needed."""

    def __init__(self, connect: Callable[[], pymysql.Connection]) -> None:
        self._connect, self._stopped = connect, threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._timer = threading.Timer(MAX_SECONDS, self._stopped.set)

    def __enter__(self) -> "Batch":
        self._thread.start()
        self._timer.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._timer.cancel()
        self._stopped.set()
        self._thread.join(30)

    def _run(self) -> None:
        while not self._stopped.is_set():
            with suppress(pymysql.MySQLError, OSError), closing(self._connect()) as connection:
                while not self._stopped.wait(PAUSE):
                    with connection.cursor() as cursor:
                        cursor.execute(STATEMENT)
            self._stopped.wait(PAUSE)
