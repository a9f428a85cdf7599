"""Each table is compared by a restore test, or is named as left out."""

from contextlib import nullcontext
from typing import Any

import pytest

from cluster_node.backup_source import table_digests
from cluster_node.backup_source.mariadb import MariaDB

TABLES = [
    ("orders", "SYSTEM VERSIONED", "InnoDB"),
    ("visits", "BASE TABLE", "MyISAM"),
    ("hot", "BASE TABLE", "MEMORY"),
]


class Server:
    """A server with TABLES that records its statements."""

    def __init__(self, *, is_galera: bool) -> None:
        self.is_galera, self.log = is_galera, list[str]()

    def execute(self, sql: str) -> None:
        self.log.append(sql)

    def value(self, _sql: str) -> bool:
        return self.is_galera

    def rows(self, sql: str, *values: object) -> list[dict[int, Any]]:
        if sql == table_digests.TABLES_QUERY:
            return [dict(enumerate(("shop", *table))) for table in TABLES]
        if values:
            return [{0: "id", 1: "int"}]
        self.log.append(sql.partition(" FROM ")[2])
        return [{0: 1, 1: 2, 2: 3}]


def digests(monkeypatch: pytest.MonkeyPatch, server: Server) -> dict[str, Any]:
    monkeypatch.setattr(table_digests, "connect", lambda _: nullcontext(server))
    monkeypatch.setattr(MariaDB, "begin_snapshot", lambda *_: server.execute("snapshot") or "7-1-9")
    return table_digests.compute_digests(MariaDB())


def test_a_table_without_snapshots_is_locked_from_the_position_until_it_is_read(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    server = Server(is_galera=False)
    result = digests(monkeypatch, server)
    assert (sorted(result["tables"]), result["left_out"]) == (["shop.hot", "shop.orders", "shop.visits"], [])
    assert server.log[-7:-3] == [
        "LOCK TABLES `shop`.`visits` READ",
        "snapshot",
        "`shop`.`visits`",
        "UNLOCK TABLES",
    ]


def test_galera_names_the_tables_that_it_does_not_replicate(monkeypatch: pytest.MonkeyPatch) -> None:
    result = digests(monkeypatch, Server(is_galera=True))
    assert (list(result["tables"]), result["left_out"]) == (["shop.orders"], ["shop.visits", "shop.hot"])
