"""If a drill kills a backup job, the next run of the job must succeed."""

from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.operations.drills import job

HOST: Any = SimpleNamespace(name="bak")
DRILL: Any = SimpleNamespace(
    fault=SimpleNamespace(repeats_job=True, fails_job=True, logs=lambda _: ()),
    target=SimpleNamespace(job="backup", unit=""),
)
WAITING, RUNNING = "ActiveState=failed\nJob=7", "ActiveState=activating\nJob=7"


@pytest.mark.parametrize(
    ("last", "problem"),
    [("ActiveState=inactive\nJob=", ""), ("ActiveState=failed\nJob=", "failed when"), (RUNNING, "did not end")],
)
def test_a_problem_is_reported_if_the_rerun_of_a_job_fails_or_hangs(
    last: str, problem: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    states = iter([WAITING, "", RUNNING, last])  # the empty reply is from an unreachable node
    monkeypatch.setattr(job, "attempts", lambda *_, **__: range(4))
    monkeypatch.setattr(job.ssh, "run", lambda *_: SimpleNamespace(out=next(states)))
    assert [problem in text for text in job.job_problems(HOST, DRILL)] == ([True] if problem else [])


@pytest.mark.parametrize(("journal", "problems"), [("Main process exited, status=1/FAILURE\n", 0), ("", 1)])
def test_a_job_must_report_a_damaged_repository(
    journal: str, problems: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(job.ssh, "run", lambda *_: SimpleNamespace(out=journal))
    assert len(list(job.unreported_errors(HOST, DRILL, 0))) == problems
