"""The samples of database servers fail a drill if two nodes accept writes, or if none is ever seen to."""

import sys
import time
from types import SimpleNamespace

import pytest

from cluster_cli.operations.drills.writers import Writers

# Prints the samples of a node whose monotonic clock has another origin.
NODE = """
import json, select, sys, time
while not select.select([sys.stdin], [], [], 0.02)[0]:
    print(json.dumps([time.monotonic() + {shift}, [0.001, {accepts}, "", False]]), flush=True)
"""


def sampled(mode, connect):
    database = SimpleNamespace(mode=mode, engine="mysql")
    live = SimpleNamespace(name="main", nodes=("a", "b"), database=database, host=str, address=str)
    deadline = time.monotonic() + 30
    with Writers(live, connect=connect) as writers:
        while any(len(writers.samples(node)) < 5 for node in writers.commands) and time.monotonic() < deadline:
            time.sleep(0.02)
    return writers


@pytest.mark.parametrize(("accepting", "expected"), [("a", []), ("ab", ["at the same time"]), ("", ["no sample"])])
def test_exactly_one_node_must_accept_writes(accepting, expected):
    def connect(node, _words):
        return [sys.executable, "-c", NODE.format(shift=3600 * (node == "b"), accepts=node in accepting)]

    problems = list(sampled("group_replication", connect).problems())
    assert len(problems) == len(expected)
    assert all(text in problem for text, problem in zip(expected, problems, strict=True))


def test_a_server_that_does_not_answer_accepts_no_writes():
    """This machine has no database server."""
    writers = sampled("replication", lambda _, words: [sys.executable, *words[1:]])
    assert {(sample.yes, sample.source) for sample in writers.samples("a")} == {(False, "")}


def test_galera_is_not_sampled():
    assert list(sampled("galera", None).problems()) == []
