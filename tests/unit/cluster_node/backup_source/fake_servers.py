"""Fake database servers with binary logs."""

import re
from typing import Any

Row = dict[str, Any]


class Server:
    """A server with binary logs and status variables for semisynchronous replication."""

    def __init__(self) -> None:
        self.statements: list[str] = []
        self.status: dict[str, str] = {}

    def __call__(self, _seconds: float = 0) -> "Server":
        return self

    def __enter__(self) -> "Server":
        return self

    def __exit__(self, *_: object) -> None: ...

    def execute(self, sql: str) -> None:
        self.statements.append(sql)

    def rows(self, sql: str) -> list[Row]:
        if "GLOBAL STATUS" in sql:
            return [{"Variable_name": name, "Value": value} for name, value in self.status.items()]
        if match := re.search(r"EVENTS IN '(.*)' LIMIT", sql):
            return [{"Event_type": kind, "Info": text} for kind, text in self.events(match[1])]
        return [{"Log_name": name, "File_size": 100} for name in self.logs]


class MariaDB(Server):
    """A MariaDB server. `logs` maps each binary log to its start position and the GTIDs in it."""

    def __init__(self, position: str, logs: dict[str, tuple[str, list[str]]]) -> None:
        super().__init__()
        self.position, self.logs = position, logs
        self.from_other_site = ""  # the last transaction that was replicated from another site

    def value(self, sql: str, *values: str) -> str:
        if "cluster_site" in sql or "slave_pos" in sql:
            return self.from_other_site
        if "domain_id" in sql or "binlog_state" in sql:
            return "1" if "domain_id" in sql else self.position
        return self.position if "gtid_binlog_pos" in sql.lower() and not values else self.logs[values[0]][0]

    def events(self, name: str) -> list[tuple[str, str]]:
        return [("Gtid", f"BEGIN GTID {gtid}") for gtid in self.logs[name][1]]


class MySQL(Server):
    """A MySQL server.

    Attributes:
        logs: For each binary log, the GTIDs of all earlier logs.
        purged: The GTIDs that are in no log.
    """

    def __init__(self, executed: str, purged: str, logs: dict[str, str]) -> None:
        super().__init__()
        self.executed, self.purged, self.logs = executed, purged, logs

    def value(self, sql: str) -> str:
        return self.purged if "purged" in sql else self.executed

    def events(self, name: str) -> list[tuple[str, str]]:
        return [("Format_desc", "Server ver"), ("Previous_gtids", self.logs[name].replace(",", ",\n"))]
