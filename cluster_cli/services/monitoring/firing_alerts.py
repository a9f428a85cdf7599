"""Read the active alerts from the Alertmanagers, and merge their responses."""

from collections.abc import Iterator, Mapping
from typing import Any, TypedDict

from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.host import Host
from cluster_cli.contract.status import StatusProblem
from cluster_cli.services.monitoring.questions import api_command
from cluster_cli.topology.monitoring import CRITICAL

PROGRAM, API_PATH = "alertmanager", "/api/v2/alerts"  # version 2 of Alertmanager's API


STATES = {"active": "firing", "unprocessed": "firing", "suppressed": "silenced"}


class AlertRow(TypedDict):
    """An active alert. `told_by` has the monitoring nodes that report it."""

    name: str
    severity: str
    state: str
    since: str
    summary: str
    check: str
    action: str
    runbook: str
    labels: dict[str, str]
    told_by: list[str]


def alerts_command(host: Host) -> str:
    """Return the command that reads the active alerts on a monitoring node."""
    return api_command(host, PROGRAM, [API_PATH])


def firing_alerts(outcomes: Mapping[str, Outcome]) -> list[AlertRow]:
    """Return each active alert once, with the nodes that report it.

    Critical alerts come first. Among the critical alerts, and among the others, the oldest alert comes first.
    """
    rows: dict[str, AlertRow] = {}
    for node, outcome in outcomes.items():
        alerts: list[dict[str, Any]] = outcome.json([])
        for alert in alerts:
            row = rows.setdefault(alert["fingerprint"], alert_row(alert))
            row["told_by"].append(node)
    return sorted(rows.values(), key=lambda row: (row["severity"] != CRITICAL, row["since"], row["name"]))


def alert_row(alert: Mapping[str, Any]) -> AlertRow:
    """Convert an alert from Alertmanager's format to a row of the status document."""
    labels, annotations = dict(alert["labels"]), alert.get("annotations", {})
    return {
        "name": labels.pop("alertname", ""),
        "severity": labels.pop("severity", ""),
        "state": alert_state(alert["status"]),
        "since": alert["startsAt"].split(".")[0].removesuffix("Z") + "+00:00",
        "summary": annotations.get("summary") or annotations.get("description", ""),
        "check": annotations.get("check", ""),
        "action": annotations.get("action", ""),
        "runbook": annotations.get("runbook") or annotations.get("runbook_url", ""),
        "labels": labels,
        "told_by": [],
    }


def alert_state(status: Mapping[str, Any]) -> str:
    """Return the state of an alert: "firing", "silenced" (by a person), or "inhibited" (by another alert)."""
    if status.get("inhibitedBy"):
        return "inhibited"
    return STATES.get(status["state"], "firing")


def problems(rows: list[AlertRow]) -> Iterator[StatusProblem]:
    """Yield a problem for each critical alert that is neither silenced nor inhibited."""
    for row in rows:
        if row["severity"] == CRITICAL and row["state"] == "firing":
            yield StatusProblem(f"alert {row['name']}: {row['summary']}", "cluster alerts")
