"""The log lines in the error about a server that does not start."""

import json
from contextlib import nullcontext
from pathlib import Path
from types import SimpleNamespace

import pytest

from cluster_node.base import advancing, data_unit
from cluster_node.base.errors import RefusedError


def test_json_lines_are_shortened_and_repetitions_do_not_hide_other_lines(monkeypatch):
    warnings = [
        json.dumps({"level": "warn", "ts": second, "msg": "peer is unhealthy", "error": "no route to host"})
        for second in range(20)
    ]
    others = ["Starting etcd.service", "42", '{"level": "info"}']
    routine = json.dumps({"level": "info", "msg": "became pre-candidate"})
    monkeypatch.setattr(data_unit, "command_output", lambda *_: "\n".join([*others, *warnings, routine]))
    assert data_unit.last_log_lines("etcd").splitlines() == [*others, "peer is unhealthy: no route to host"]


@pytest.mark.parametrize(("size", "votes"), [(lambda check: check, True), (lambda check: check % 2, False)])
def test_the_wait_for_a_majority_lasts_while_the_data_grows(monkeypatch, size, votes):
    pauses = []
    monkeypatch.setattr(advancing, "time", SimpleNamespace(monotonic=lambda: sum(pauses), sleep=pauses.append))
    monkeypatch.setattr(data_unit, "refuse_if_stopped", lambda _: None)
    monkeypatch.setattr(data_unit, "last_log_lines", lambda _: "")
    monkeypatch.setattr(data_unit, "data_sizes", lambda *_: (size(len(pauses)), 0))
    with nullcontext() if votes else pytest.raises(RefusedError, match="made no progress for 60 s"):
        data_unit.wait_until_voting("etcd", Path(), lambda: sum(pauses) > 600, 60, "no majority")
