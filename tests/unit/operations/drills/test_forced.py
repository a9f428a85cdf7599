"""A forced drill does not guess the active node, and is not blamed for problems that are older than its fault."""

from contextlib import nullcontext
from functools import partial
from random import Random
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.base import events
from cluster_cli.control.faults import FaultError
from cluster_cli.operations.drills import baseline, cause, drill, judge, series
from cluster_cli.operations.drills.baseline import Baseline
from cluster_cli.operations.drills.result import DrillResult
from cluster_cli.runs.run import Run
from cluster_cli.runs.verify import VerifyResult, report_message
from tests.unit.operations.drills.test_perform import RUN, drill_named
from tests.unit.operations.status_document import status_document

UNHEALTHY = {"healthy": False, "problems": ["a: x"]}
DRILL = drill_named("database/main/node-killed")
OLD = Baseline(("c does not answer (Connection timed out)", "a: the disk is 91 % full"))


def recording_run(emitted: list[Any]) -> Any:
    return SimpleNamespace(workspace=RUN.workspace, emit=emitted.append, redact=None)


def test_no_node_is_picked_if_the_primary_is_unknown(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(cause, "gather", lambda *_: {"databases": {"main": {"primary": None, "unknown": ["a"]}}})
    with pytest.raises(FaultError, match="the active node is unknown"):
        cause.next_node(RUN, DRILL, [], cause.Settings(5, Random(1)))
    assert cause.next_node(RUN, DRILL, [], cause.Settings(5, Random(1), node="b")) == "b"


def test_a_random_choice_is_announced(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(cause, "gather", lambda *_: {"databases": {"main": {"primary": None, "unknown": []}}})
    steps: list[Any] = []
    node = cause.next_node(recording_run(steps), DRILL, [], cause.Settings(5, Random(1)))
    assert f"{node} is chosen at random" in str(steps)


@pytest.mark.parametrize("new", [[], ["b does not answer (Connection timed out)"]])
def test_only_new_problems_are_waited_for(new: list[str], monkeypatch: pytest.MonkeyPatch) -> None:
    problems = ["c does not answer (No route to host)", "a: the disk is 92 % full", *new]
    monkeypatch.setattr(drill, "gather", lambda *_: {"problems": problems})
    monkeypatch.setattr(drill, "STABLE_SECONDS", 0)
    monkeypatch.setattr(drill, "LAB_SECONDS", 0)
    assert drill.wait_until_healthy(RUN, DRILL, OLD)[1] == [f"still not healthy after 0 s: {text}" for text in new]


def test_only_new_failed_checks_count(monkeypatch: pytest.MonkeyPatch) -> None:
    old, new = (
        events.TestEnded(role="galera", node=node, test="is synced", outcome="failed", seconds=0, message="no")
        for node in "ab"
    )
    monkeypatch.setattr(baseline, "gather", lambda *_: status_document(RUN.workspace.topology) | UNHEALTHY)
    monkeypatch.setattr(baseline, "verify", lambda *_, **__: VerifyResult([old]))
    monkeypatch.setattr(judge, "verify", lambda *_, **__: VerifyResult([old, new]))
    run = recording_run([])
    assert list(judge.failed_checks(run, (), baseline.record_baseline(run))) == ["b: check failed: is synced: no"]
    shown: list[Any] = [baseline.record_baseline(run).excuse(check) for check in (old, new)]
    assert [check.outcome for check in shown] == ["skipped", "failed"]


@pytest.mark.parametrize("reasons", [[], ["too slow"]])
def test_the_stage_of_a_failed_drill_fails(
    reasons: list[str], tmp_path: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(series, "Guard", lambda *_: nullcontext())
    monkeypatch.setattr(series, "write_results", lambda *_: {})
    monkeypatch.setattr(series, "run_drill", lambda *_, **__: DrillResult("d", "", "", reasons=reasons))
    emitted: list[Any] = []
    run = recording_run(emitted)
    run.folder, run.lease = SimpleNamespace(path=tmp_path), SimpleNamespace(check=lambda: None)
    run.stage = partial(Run.stage, run)
    series.run_all(run, [DRILL], cause.Settings(5, Random(1)), seed=1)
    assert emitted[-1].failed == len(reasons)


@pytest.mark.parametrize(
    ("message", "words"),
    [
        ("KeyError: 'db2'", "it could not be completed: the nodes' answers lack 'db2'"),
        ("json.decoder.JSONDecodeError: Expecting value", "it could not be completed: Expecting value"),
        ("AssertionError: assert ['a'] == ['b', ...]", "found a; expected b, other values"),
        ("AssertionError: assert {} == {...}", "found nothing; expected other values"),
    ],
)
def test_a_failed_check_is_described_without_words_of_python(message: str, words: str) -> None:
    assert report_message(SimpleNamespace(outcome="failed", longrepr=message)) == words
