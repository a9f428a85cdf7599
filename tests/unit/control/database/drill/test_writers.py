"""A drill repeatedly samples which database nodes accept writes.

The drill fails if two nodes accept writes at the same time, or if no sample shows any node accepting writes.
"""

import sys
import time
from types import SimpleNamespace

import pytest

from cluster_cli.control.database.drill.writers import WriterSampler

# This program prints the samples of a node whose monotonic clock has a different origin.
NODE_PROGRAM = """
import json, select, sys, time
while not select.select([sys.stdin], [], [], 0.02)[0]:
    print(json.dumps([time.monotonic() + {shift}, [0.001, {accepts}, "", False]]), flush=True)
"""


def sample_writers(mode, connect):
    database = SimpleNamespace(mode=mode, engine="mysql")
    live = SimpleNamespace(name="main", nodes=("a", "b"), database=database, host=str, address=str)
    deadline = time.monotonic() + 30
    with WriterSampler(live, connect=connect) as writers:
        while any(len(writers.samples(node)) < 5 for node in writers.commands) and time.monotonic() < deadline:
            time.sleep(0.02)
    return writers


@pytest.mark.parametrize(("accepting", "expected"), [("a", []), ("ab", ["at the same time"]), ("", ["no sample"])])
def test_exactly_one_node_must_accept_writes(accepting, expected):
    def connect(node, _args):
        return [sys.executable, "-c", NODE_PROGRAM.format(shift=3600 * (node == "b"), accepts=node in accepting)]

    problems = list(sample_writers("group_replication", connect).problems())
    assert len(problems) == len(expected)
    assert all(text in problem for text, problem in zip(expected, problems, strict=True))


def test_a_server_that_does_not_respond_accepts_no_writes():
    """The real sampling program reports "not writable" on the test machine, which has no database server."""
    writers = sample_writers("replication", lambda _, args: [sys.executable, *args[1:]])
    assert {(sample.writable, sample.source) for sample in writers.samples("a")} == {(False, "")}


def test_galera_is_not_sampled():
    assert list(sample_writers("galera", None).problems()) == []
