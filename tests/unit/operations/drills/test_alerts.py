"""If a drill injects a fault that lasts long enough for monitoring to detect it, an alert must fire."""

import json

import pytest

from cluster_cli.base.outcome import Outcome
from cluster_cli.nodes import monitoring
from cluster_cli.operations.drills.alerts import AlertCheck, check_alerts, min_detectable_seconds
from cluster_cli.operations.drills.faults import IMPAIRMENTS, OUTAGES
from cluster_cli.render.load import parse
from cluster_cli.render.workspace import Workspace

BY_NAME = {fault.name: fault for fault in (*OUTAGES, *IMPAIRMENTS)}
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
    duration = min_detectable_seconds(topology, fault)

    def set_alerts(*names: str) -> None:
        rows = [{"metric": {"alertname": name}, "value": [0, "1"]} for name in names]
        text = json.dumps({"data": {"result": rows}})
        outcomes = {"a": Outcome(0, text, ""), "b": Outcome(255, "", "no answer")}
        monkeypatch.setattr(monitoring, "query", lambda *_, **__: outcomes)

    set_alerts("NodeDown")
    assert check_alerts(workspace, fault, ["a"], 100, 100 + duration) == AlertCheck(("NodeDown",))
    set_alerts()
    assert "expected NodeDown" in check_alerts(workspace, fault, ["a"], 100, 100 + duration).missing
    unwatched = check_alerts(workspace, fault, ["a", "b"], 100, 100 + duration)
    assert (unwatched.missing, "no monitoring node was left" in unwatched.unchecked) == ("", True)
    too_short = check_alerts(workspace, fault, ["a"], 100, 99 + duration)
    assert too_short == AlertCheck(
        unchecked=f"alerts were not checked: monitoring needs {duration} s to notice this fault"
    )
    assert (
        check_alerts(workspace, BY_NAME["process-killed"], ["a"], 100, 200) == AlertCheck()
    )  # the process restarts at once


@pytest.mark.parametrize(
    ("action", "node", "seconds", "is_required"),
    [
        ("reboot", "a", [1], False),
        ("reboot", "a", [90], True),
        ("reboot", "a", [1, 90], True),  # one of two monitoring nodes missed it for long
        ("reboot", "a", [], True),  # monitoring does not watch the node
        ("reboot", "c", [1], True),
        ("off", "a", [1], True),
    ],
)
def test_a_node_that_fencing_restarts_can_be_back_before_an_alert(monkeypatch, action, node, seconds, is_required):
    topology = parse(f"""
name: shop
provider: podman
nodes: {{a: {{}}, b: {{}}, c: {{}}}}
monitoring: {{nodes: [b]}}
pacemaker: {{nodes: [a, b], quorum_device: c, fencing: {{ipmi: {{}}, action: "{action}"}}}}
""")
    missed = [{"metric": {"instance": node}, "value": [0, str(each)]} for each in seconds]

    def answer(_workspace, _program, paths, **_):
        return {"b": Outcome(0, json.dumps({"data": {"result": [] if "ALERTS" in paths[0] else missed}}), "")}

    monkeypatch.setattr(monitoring, "query", answer)
    check = check_alerts(Workspace(topology, None), BY_NAME["node-killed"], [node], 100, 200)
    assert (bool(check.missing), "fencing" in check.unchecked) == (is_required, not is_required)
