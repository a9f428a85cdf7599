"""The table of past runs is built from real run directories."""

import json
from datetime import UTC, datetime
from pathlib import Path

import pytest

from cluster_cli.base.events import Event, RunEnded, RunStarted, TaskEnded, TestEnded
from cluster_cli.runs.history import chain, rundir
from cluster_cli.runs.history.chain import Head
from cluster_cli.runs.history.journal import Journal
from cluster_cli.runs.history.past_runs import list_runs, parse_heads

EVENTS: list[Event] = [
    RunStarted("r", "shop", "up", ("web",), ("web1",)),
    TaskEnded("web", "web", "a", "web1", "changed", 1.0),
    TaskEnded("web", "web", "b", "web1", "failed", 1.0, "no"),
    TaskEnded("web", "web", "c", "web1", "failed", 1.0, "rescued", ignored=True),
    TaskEnded("web", "web", "d", "web2", "unreachable", 1.0),
    TestEnded("web", "web1", "test_a", "passed", 0.1),
    TestEnded("web", "web1", "test_b", "failed", 0.1),
    RunEnded(1, 12.0),
]


def create_run(state: Path, day: int, events: list[Event], facts: str = "") -> None:
    run = rundir.create(state, "up", datetime(2026, 5, day, tzinfo=UTC))
    with Journal(run.journal) as journal:
        for event in events:
            journal(event)
    if facts:
        (run.path / "run.json").write_text(facts)


def test_a_row_describes_a_run(tmp_path: Path) -> None:
    create_run(tmp_path, 4, EVENTS, '{"who": "eva", "host": "desk", "topology_sha256": "ab"}')
    (row,) = list_runs(tmp_path)
    assert json.loads(json.dumps(row)) == row
    assert row["run"].startswith("20260504T000000Z-up-")
    assert row | {"run": ""} == {
        "run": "",
        "verb": "up",
        "command": "",
        "started": "2026-05-04T00:00:00+00:00",
        "seconds": 12.0,
        "code": 1,
        "changed": 1,
        "failed": 1,
        "unreachable": 1,
        "verify_passed": 1,
        "verify_failed": 1,
        "who": "eva@desk",
        "login": "",
        "from_address": "",
        "terminal": "",
        "topology_sha256": "ab",
        "recorded": False,
        "kept": True,
    }


def test_the_history_still_names_the_user_after_a_run_directory_is_removed(tmp_path: Path) -> None:
    name = "20260504T000000Z-trust-abcdef"
    who = {"who": "root@desk", "login": "eva", "from": "192.0.2.7", "terminal": "/dev/pts/3"}
    chain.append_record(chain.history_path(tmp_path), "started", {"run": name, **who, "topology_sha256": "ab"})
    chain.append_record(chain.history_path(tmp_path), "ended", {"run": name, "code": 4, "seconds": 2.5})
    (row,) = list_runs(tmp_path)
    columns = ("verb", "code", "seconds", "who", "login", "from_address", "terminal", "recorded", "kept")
    values = [row[key] for key in columns]
    assert values == ["trust", 4, 2.5, "root@desk", "eva", "192.0.2.7", "/dev/pts/3", True, False]


def test_hashes_are_read_from_the_journals_of_nodes() -> None:
    text = "chain=ab n=12 sha256=cd\nnonsense\nchain=ab n=x sha256=cd\n"
    assert list(parse_heads(text)) == [Head("ab", 12, "cd")]


def test_runs_are_listed_newest_first_up_to_the_limit(tmp_path: Path) -> None:
    for day in (1, 3, 2):
        create_run(tmp_path, day, EVENTS)
    assert [row["started"][8:10] for row in list_runs(tmp_path)] == ["03", "02", "01"]
    assert len(list_runs(tmp_path, limit=1)) == 1


def test_a_killed_run_has_no_exit_code(tmp_path: Path) -> None:
    create_run(tmp_path, 1, EVENTS[:2], '{"who": "eva"')
    (row,) = list_runs(tmp_path)
    assert (row["code"], row["seconds"], row["changed"], row["who"]) == (None, None, 1, "")


def test_a_run_directory_without_a_journal_is_still_a_row(tmp_path: Path) -> None:
    rundir.create(tmp_path, "verify")
    assert list_runs(tmp_path)[0]["verb"] == "verify"
    assert list_runs(tmp_path / "nothing") == []


def test_a_two_word_verb_is_refused_but_read_from_old_records(tmp_path: Path) -> None:
    with pytest.raises(ValueError, match="not a verb"):
        rundir.new_name("db shell")
    chain.append_record(
        chain.history_path(tmp_path), "started", {"run": "20260504T000000Z-db shell-abcdef", "who": "eva@desk"}
    )
    create_run(tmp_path, 5, EVENTS)
    assert [row["verb"] for row in list_runs(tmp_path)] == ["up", "db shell"]
