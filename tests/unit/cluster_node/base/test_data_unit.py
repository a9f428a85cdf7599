"""The log lines in the error about a server that does not start."""

import json

from cluster_node.base import data_unit


def test_json_lines_are_shortened_and_repetitions_do_not_hide_other_lines(monkeypatch):
    warnings = [
        json.dumps({"level": "warn", "ts": second, "msg": "peer is unhealthy", "error": "no route to host"})
        for second in range(20)
    ]
    others = ["Starting etcd.service", "42", '{"level": "info"}']
    routine = json.dumps({"level": "info", "msg": "became pre-candidate"})
    monkeypatch.setattr(data_unit, "command_output", lambda *_: "\n".join([*others, *warnings, routine]))
    assert data_unit.last_log_lines("etcd").splitlines() == [*others, "peer is unhealthy: no route to host"]
