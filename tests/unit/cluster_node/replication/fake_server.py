"""A fake replica that tracks the state of its replication threads, and records statements."""

from typing import Any

COLUMNS = {
    "SHOW ALL SLAVES STATUS": ("Master_Host", "Master_Port", "Using_Gtid", "Slave_IO_Running",
                               "Slave_SQL_Running", "Seconds_Behind_Master", "Gtid_IO_Pos"),
    "SHOW REPLICA STATUS": ("Source_Host", "Source_Port", "Auto_Position", "Replica_IO_Running",
                            "Replica_SQL_Running", "Seconds_Behind_Source", "Retrieved_Gtid_Set"),
}  # fmt: skip
NO_ERRORS = {"Last_IO_Errno": 0, "Last_SQL_Errno": 0, "Last_IO_Error": "", "Last_SQL_Error": ""}
CHANNEL = {"Connection_name": "", "Channel_Name": ""}


class Server:
    """A replica.

    Attributes:
        position: The result of every query for a single value.
        received: The position up to which the replica received changes. If there are several values, each status
            query returns the next one.
        executed: All statements that changed something.
    """

    def __init__(
        self, delay: int = 0, position: str = "7-1-2", received: tuple[str, ...] = ("7-1-9",), running: str = "No"
    ) -> None:
        self.delay, self.position, self.received = delay, position, list(received)
        self.io = self.sql = running
        self.executed: list[str] = []

    def rows(self, sql: str, *values: object) -> list[dict[str, Any]]:
        """Return the state of the replica, or execute a statement."""
        if sql not in COLUMNS:
            self.execute(sql, *values)
            return []
        received = self.received.pop(0) if len(self.received) > 1 else self.received[0]
        gtid = "Slave_Pos" if "SLAVE" in sql else "1"
        values = ("192.0.2.1", 3306, gtid, self.io, self.sql, 0, received)
        return [{**dict(zip(COLUMNS[sql], values, strict=True)), **NO_ERRORS, **CHANNEL, "SQL_Delay": self.delay}]

    def execute(self, sql: str, *values: object) -> None:
        """Record a statement, and start or stop the threads."""
        self.executed.append(sql.replace("%s", "{}").format(*values))
        verb, *rest = sql.split()
        if verb in ("START", "STOP"):
            state = "Yes" if verb == "START" else "No"
            self.io = state if rest[-1] != "SQL_THREAD" else self.io
            self.sql = state if rest[-1] != "IO_THREAD" else self.sql

    def value(self, _sql: str, *_: object) -> Any:
        """Return the position."""
        return self.position
