"""After a task fails, the error suggests the command to run next."""

from pathlib import Path

import pytest

from cluster_cli.base.events import TaskEnded
from cluster_cli.runs.history.rundir import RunDir
from cluster_cli.runs.outcome import task_error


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
    assert task_error(task, RunDir(Path("run")), Path("shop")).hint == f"fix it, then: {command}"
