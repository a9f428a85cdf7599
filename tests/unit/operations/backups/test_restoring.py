"""Tests for restoring to the moment before a statement, and for the name of a restored table."""

from dataclasses import replace
from datetime import UTC, datetime
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.backups import in_place, one_table, restore, statement_search
from cluster_cli.operations.backups.restoring import RestoreRequest, RestoreResult
from cluster_cli.services.database import sql
from tests.unit.fake_caller import FakeCaller

ROW = {"at": "2026-11-28T04:31:14", "gtid": "9-7-1750", "before": "9-7-1749", "text": "DELETE FROM kept"}
WORKSPACE: Any = None


@pytest.fixture
def found(monkeypatch: pytest.MonkeyPatch) -> list[dict[str, str]]:
    """Return the list of statements that the backup node finds. Each test fills it."""
    rows: list[dict[str, str]] = []
    reply = {"statements": rows, "fetches": 3, "mute": 0, "from": "2026-11-27T04:31:14"}
    monkeypatch.setattr(statement_search, "search_statements", lambda *_: reply)
    monkeypatch.setattr(statement_search, "source_node", lambda *_: SimpleNamespace(name="bak1"))
    monkeypatch.setattr(statement_search, "selected_databases", lambda *_: ("main",))
    return rows


def test_the_search_returns_the_position_before_the_statement(found: list[dict[str, str]]) -> None:
    found.append(ROW)
    request = statement_search.find_statement(WORKSPACE, RestoreRequest("main"), "delete", None)
    assert isinstance(request, RestoreRequest)
    assert request.at == "9-7-1749"


def test_a_failed_download_is_the_error_if_nothing_matches(monkeypatch: pytest.MonkeyPatch) -> None:
    reply = {"statements": [], "fetches": 3, "mute": 0, "from": "2026-11-27T04:31:14"}
    monkeypatch.setattr(statement_search, "fetch_binlogs", lambda *_: {"ok": False, "why": "db1: disk error"})
    monkeypatch.setattr(statement_search, "run_request", lambda *_: {"ok": True, "result": reply})
    monkeypatch.setattr(statement_search, "source_node", lambda *_: SimpleNamespace(name="bak1"))
    monkeypatch.setattr(statement_search, "selected_databases", lambda *_: ("main",))
    with pytest.raises(ClusterError, match="latest binary logs cannot be downloaded") as caught:
        statement_search.find_statement(WORKSPACE, RestoreRequest("main"), "drop", None)
    assert "db1: disk error" in caught.value.why


def test_several_matching_statements_are_shown(found: list[dict[str, str]], caller: FakeCaller) -> None:
    found += [ROW, {**ROW, "gtid": "9-7-1700", "before": "9-7-1699"}]
    with pytest.raises(ClusterError, match="2 statements match"):
        statement_search.find_statement(WORKSPACE, RestoreRequest("main"), "delete", None)
    assert "9-7-1750  --at 9-7-1749" in caller.text
    assert isinstance(
        statement_search.find_statement(WORKSPACE, RestoreRequest("main", dry=True), "delete", None), RestoreResult
    )


@pytest.mark.parametrize(
    ("rows", "wish", "expected"),
    [
        ([], RestoreRequest("main"), "no statement matches"),
        ([{**ROW, "before": ""}], RestoreRequest("main"), "there is no backup from before the statement"),
        ([ROW], RestoreRequest("main", at="1-1-1"), "--before-query conflicts with --at and --backup"),
    ],
)
def test_a_missing_statement_or_backup_and_conflicting_options_are_errors(
    found: list[dict[str, str]], rows: list[dict[str, str]], wish: RestoreRequest, expected: str
) -> None:
    found += rows
    with pytest.raises(ClusterError, match=expected):
        statement_search.find_statement(WORKSPACE, wish, "delete", None)


@pytest.mark.parametrize("interrupted", [True, False])
def test_an_interrupted_restore_continues_without_a_search(
    monkeypatch: pytest.MonkeyPatch, interrupted: bool
) -> None:
    """When an interrupted restore is resumed, the statement is not searched for again.

    A second search would fail. It covers only the backups made since the last restore, which lack the statement.
    """
    searched: list[str] = []
    continued: list[RestoreRequest] = []

    def search(_workspace: Any, request: RestoreRequest, pattern: str, _since: Any) -> RestoreRequest:
        searched.append(pattern)
        return replace(request, at="9-7-1749")

    monkeypatch.setattr(restore, "find_statement", search)
    monkeypatch.setattr(in_place, "has_unfinished_restore", lambda *_: interrupted)
    monkeypatch.setattr(in_place, "replace_data", lambda _workspace, request: continued.append(request))
    request = RestoreRequest("main", action="cluster", pattern="drop table")
    restore.restore_database(WORKSPACE, request)
    assert searched == ([] if interrupted else ["drop table"])
    assert continued == [replace(request, at=None if interrupted else "9-7-1749")]


def test_a_restored_table_gets_a_new_name() -> None:
    now = datetime(2026, 11, 28, 4, 31, 14, tzinfo=UTC)
    assert one_table.new_table_name("orders", "restored", now) == "orders_restored_20261128043114"
    assert len(one_table.new_table_name("o" * 64, "restored", now)) == 64
    assert one_table.split_name("shop.or.ders", ["shop"]) == ("shop", "or.ders")
    assert one_table.split_name("shop.eu.orders", ["shop", "shop.eu"]) == ("shop.eu", "orders")
    for name in ("orders", ".orders", "shop."):
        with pytest.raises(ClusterError, match="is not a table name"):
            one_table.split_name(name, [])
    assert sql.quote_literal("a'b\\") == "'a''b\\\\'"
    assert sql.quote_identifier("a`b") == "`a``b`"
