"""Tests for the queue that runs long tests: the order of jobs, reruns, and the exit code."""

import importlib
from functools import partial

import pytest

from tests.paths import ROOT


@pytest.mark.parametrize(
    ("outcomes", "order", "code"),
    [
        ({"a": [True], "b": [False, True]}, "bab", 0),
        ({"a": [True], "b": [False, False]}, "bab", 1),
        ({"a": [False]}, "a", 1),
        ({name: [False] for name in "abc"}, "cba", 1),
    ],
)
def test_long_jobs_start_first_and_a_few_failures_are_rerun_at_the_end(monkeypatch, outcomes, order, code):
    monkeypatch.syspath_prepend(ROOT / "scripts")
    queue, ran = importlib.import_module("side_by_side"), []
    monkeypatch.setattr(queue, "JOBS", 1)
    monkeypatch.setattr(queue.signal, "signal", lambda *_: None)

    def run(name):
        ran.append(name)
        return outcomes[name][ran.count(name) - 1]

    jobs = [queue.Job(name, minutes, lambda name=name: run(name), print) for minutes, name in enumerate(outcomes)]
    assert (queue.run_all(jobs), "".join(ran)) == (code, order)


@pytest.mark.parametrize(("prefer_busy", "order"), [(True, "bdac"), (False, "acbd")])
def test_a_worker_takes_its_preferred_jobs_first(monkeypatch, prefer_busy, order):
    monkeypatch.syspath_prepend(ROOT / "scripts")
    queue, ran = importlib.import_module("side_by_side"), []
    jobs = [queue.Job(name, 1, partial(ran.append, name), print, busy=name in "bd") for name in "abcd"]
    queue.work_through(jobs, prefer_busy=prefer_busy)
    assert "".join(ran) == order
