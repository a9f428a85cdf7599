"""Tests for a run's timing table ("receipt" in the test names), and for the estimated duration of the next run."""

import io
from typing import Any

import pytest
from rich.console import Console

from cluster_cli.commands.show.timings import timing_table
from cluster_cli.runs.history.timing import (
    duration_text,
    estimate_stage_seconds,
    stage_seconds,
    task_seconds,
    timing_rows,
)


def stage(name: str, seconds: float) -> dict[str, Any]:
    return {"t": 0, "type": "StageEnded", "stage": name, "seconds": seconds}


def task(name: str, seconds: float, role: str = "web") -> dict[str, Any]:
    return {"t": 0, "type": "TaskSummary", "stage": "web", "role": role, "task": name, "seconds": seconds}


def run(verb: str, code: int, seconds: float) -> list[dict[str, Any]]:
    ended = {"t": 9, "type": "RunEnded", "code": code, "seconds": seconds}
    return [{"t": 0, "type": "RunStarted", "verb": verb}, stage("web", seconds), ended]


@pytest.mark.parametrize(
    ("seconds", "words"),
    [(-1, "0.0 s"), (38.24, "38.2 s"), (59.97, "1 min 00 s"), (187, "3 min 07 s"), (7500, "2 h 05 min")],
)
def test_durations_are_formatted_with_suitable_units(seconds: float, words: str) -> None:
    assert duration_text(seconds) == words


def test_stages_keep_their_order_and_tasks_are_sorted_and_added_up() -> None:
    records = [task("a", 1), task("b", 5), task("a", 7), stage("web", 13), stage("ntp", 2)]
    assert list(stage_seconds(records)) == ["web", "ntp"]
    assert task_seconds(records) == {("web", "web : a"): 8, ("web", "web : b"): 5}


def test_receipt_puts_the_longest_first_with_its_share() -> None:
    ended = {"type": "RunEnded", "seconds": 10}
    records = [stage("ntp", 2), task("a", 6), task("b", 1), stage("web", 8), ended]
    rows = [(row.kind, row.name, row.share) for row in timing_rows(records, top=1)]
    assert rows == [("stage", "web", 0.8), ("stage", "ntp", 0.2), ("task", "web : a", 0.6)]


def test_a_receipt_can_be_made_for_an_unfinished_or_empty_run() -> None:
    assert timing_rows([stage("web", 4)])[0].share == 1.0
    assert timing_rows([]) == []


def test_receipt_table_shows_stages_and_indented_tasks() -> None:
    out = io.StringIO()
    rows = timing_rows([task("[a] b", 6, role=""), stage("web", 8)])
    Console(file=out, width=60).print(timing_table(rows))
    assert "web" in out.getvalue()
    assert "  web  [a] b" in out.getvalue()
    assert "75%" in out.getvalue()


def test_receipt_table_indents_wrapped_tasks_and_omits_skipped_stages() -> None:
    out = io.StringIO()
    rows = timing_rows([task("long " * 15, 6, role=""), stage("web", 8), stage("ntp", 0)])
    Console(file=out, width=60).print(timing_table(rows))
    _, web, *lines = out.getvalue().splitlines()
    assert web.startswith("web")
    assert len(lines) > 1
    assert all(line.startswith("  ") for line in lines)


def test_estimate_is_the_newest_successful_up() -> None:
    runs = [run("verify", 0, 1), run("up", 4, 2), [], run("up", 0, 3), run("up", 0, 4)]
    assert estimate_stage_seconds(runs) == {"web": 3}
    assert estimate_stage_seconds([]) == {}
