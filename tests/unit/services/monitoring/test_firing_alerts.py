"""`cluster alerts` and `cluster status` show the alerts that the Alertmanagers report."""

import json
from typing import Any

from cluster_cli.base.outcome import Outcome
from cluster_cli.services.monitoring.firing_alerts import firing_alerts, problems


def alert(name: str, severity: str = "critical", **status: Any) -> dict[str, Any]:
    return {
        "fingerprint": f"{name}-1",
        "labels": {"alertname": name, "severity": severity, "instance": "db1"},
        "annotations": {"summary": f"{name} of db1", "runbook": "docs/how-to/alerts.md"},
        "startsAt": "2026-11-27T14:03:27.123Z",
        "status": {"state": "active", "silencedBy": [], "inhibitedBy": [], **status},
    }


def response(*alerts: dict[str, Any]) -> Outcome:
    return Outcome(0, json.dumps(alerts), "")


def test_an_alert_from_two_alertmanagers_is_listed_once() -> None:
    rows = firing_alerts({"mon1": response(alert("NodeDown")), "mon2": response(alert("NodeDown"))})
    assert [(row["name"], row["told_by"]) for row in rows] == [("NodeDown", ["mon1", "mon2"])]
    assert rows[0]["since"] == "2026-11-27T14:03:27+00:00"
    assert rows[0]["labels"] == {"instance": "db1"}


def test_critical_alerts_come_first_and_only_these_are_problems() -> None:
    rows = firing_alerts({"mon1": response(alert("ClockOff", "warning"), alert("NodeDown"))})
    assert [row["name"] for row in rows] == ["NodeDown", "ClockOff"]
    assert list(problems(rows)) == [("alert NodeDown: NodeDown of db1", "cluster alerts")]


def test_silenced_and_inhibited_alerts_are_not_reported_as_problems() -> None:
    silenced = alert("A", state="suppressed", silencedBy=["x"])
    inhibited = alert("B", state="suppressed", inhibitedBy=["y"])
    rows = firing_alerts({"mon1": response(silenced, inhibited)})
    assert [row["state"] for row in rows] == ["silenced", "inhibited"]
    assert list(problems(rows)) == []


def test_invalid_responses_of_alertmanagers_are_ignored() -> None:
    assert (
        firing_alerts(
            {"mon1": Outcome(1, "", "no"), "mon2": Outcome(0, "<html>", ""), "mon3": Outcome(0, "{}", "")}
        )
        == []
    )
