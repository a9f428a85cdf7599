"""After a task fails, the error suggests the command to run next."""

from pathlib import Path

import pytest

from cluster_cli.base.events import TaskEnded
from cluster_cli.runs.history.rundir import RunDir
from cluster_cli.runs.outcome import Outcome, collect_errors, task_error
from cluster_cli.runs.runner import ConvergeResult


@pytest.mark.parametrize(
    ("stage", "command"),
    [
        ("web", "cluster up shop --only web --node n1"),
        ("caches", "cluster up shop --only caches"),
        ("coordination", "cluster up shop --only coordination"),
        ("database", "cluster up shop --only database"),
    ],
)
def test_the_hint_repeats_a_stage_on_all_nodes_if_they_must_coordinate(stage: str, command: str) -> None:
    task = TaskEnded(stage, "role", "Install packages", "n1", "failed", 1.0, "no space")
    assert (
        task_error(task, RunDir(Path("20270101T120000Z-up-0a1b2c")), Path("shop")).hint
        == f"fix it, then: {command}"
    )


def test_a_failed_down_is_continued_with_down_and_never_with_up() -> None:
    task = TaskEnded("remove", "", "Undo all changes", "n1", "failed", 1.0, "busy")
    outcome = Outcome(ConvergeResult(failures=[task], unreachable=["n2"]))
    errors = collect_errors(outcome, RunDir(Path("20270101T120000Z-down-0a1b2c")), "shop")
    assert [error.hint for error in errors] == ["fix it, then: cluster down shop", "cluster down shop"]
