"""Active alerts, from the answers of the Alertmanagers."""

from collections.abc import Iterator, Mapping
from typing import Any

from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.host import Host
from cluster_cli.contract.status import StatusProblem
from cluster_cli.services.monitoring.questions import program_question
from cluster_cli.topology.monitoring import CRITICAL

PROGRAM, PATH = "alertmanager", "/api/v2/alerts"  # its API, version 2


STATES = {"active": "firing", "unprocessed": "firing", "suppressed": "silenced"}


Row = dict[str, Any]


def question(host: Host) -> str:
    """Return the command that reads the active alerts on a monitoring node."""
    return program_question(host, PROGRAM, [PATH])


def firing_alerts(answers: Mapping[str, Outcome]) -> list[Row]:
    """Return each active alert once, with the nodes that report it: critical ones first, then by age."""
    rows: dict[str, Row] = {}
    for node, answer in answers.items():
        alerts: list[Row] = answer.json([])
        for alert in alerts:
            row = rows.setdefault(alert["fingerprint"], alert_row(alert))
            row["told_by"].append(node)
    return sorted(rows.values(), key=lambda row: (row["severity"] != CRITICAL, row["since"], row["name"]))


def alert_row(alert: Mapping[str, Any]) -> Row:
    """Return an alert from Alertmanager in the form that the status document has."""
    labels, annotations = dict(alert["labels"]), alert.get("annotations", {})
    return {
        "name": labels.pop("alertname", ""),
        "severity": labels.pop("severity", ""),
        "state": state(alert["status"]),
        "since": alert["startsAt"].split(".")[0].removesuffix("Z") + "+00:00",
        "summary": annotations.get("summary", ""),
        "runbook": annotations.get("runbook", ""),
        "labels": labels,
        "told_by": [],
    }


def state(status: Mapping[str, Any]) -> str:
    """Return the state of an alert: "firing", "silenced" (by a person), or "inhibited" (by another alert)."""
    if status.get("inhibitedBy"):
        return "inhibited"
    return STATES.get(status["state"], "firing")


def problems(rows: list[Row]) -> Iterator[StatusProblem]:
    """Yield each critical alert that is not silenced."""
    for row in rows:
        if row["severity"] == CRITICAL and row["state"] == "firing":
            yield StatusProblem(f"alert {row['name']}: {row['summary']}", "cluster alerts")
