"""An alert must notice a fault that lasts long enough to be measured."""

import json

import pytest

from cluster_cli.base.outcome import Outcome
from cluster_cli.nodes import monitoring
from cluster_cli.operations.drills.alerts import Noticed, noticed, shortest
from cluster_cli.operations.drills.faults import FAULTS
from cluster_cli.render.load import parse
from cluster_cli.render.workspace import Workspace

BY_NAME = {fault.name: fault for fault in FAULTS}
TOPOLOGY = """
name: shop
provider: podman
nodes: {a: {}, b: {}}
monitoring: {nodes: [a, b], interval: 5s}
"""


def test_an_expected_alert_is_required(monkeypatch: pytest.MonkeyPatch) -> None:
    topology = parse(TOPOLOGY)
    workspace = Workspace(topology, None)  # type: ignore[arg-type]
    fault = BY_NAME["node-killed"]
    long = shortest(topology, fault)

    def answers(*names: str) -> None:
        rows = [{"metric": {"alertname": name}, "value": [0, "1"]} for name in names]
        text = json.dumps({"data": {"result": rows}})
        found = {"a": Outcome(0, text, ""), "b": Outcome(255, "", "no answer")}
        monkeypatch.setattr(monitoring, "query", lambda *_, **__: found)

    answers("NodeDown")
    assert noticed(workspace, fault, ["a"], 100, 100 + long) == Noticed(("NodeDown",))
    answers()
    assert "expected NodeDown" in noticed(workspace, fault, ["a"], 100, 100 + long).missing
    too_short = noticed(workspace, fault, ["a"], 100, 99 + long)
    assert too_short == Noticed(
        unchecked=f"alerts were not checked: monitoring needs {long} s to notice this fault"
    )
    assert (
        noticed(workspace, BY_NAME["process-killed"], ["a"], 100, 200) == Noticed()
    )  # the process restarts at once
