"""Format alerts as text for the terminal."""

from collections.abc import Iterator, Mapping
from typing import Any

from rich.console import Group
from rich.text import Text

from cluster_cli.services.monitoring.firing_alerts import AlertRow

Document = Mapping[str, Any]
STYLES = {"critical": "bold red", "warning": "yellow"}


def alerts_text(document: Document) -> Group:
    """Return a line for each monitoring node that does not respond, then the lines of each alert."""
    unreachable = [
        Text(f"{node} does not answer: {row['why']}", style="red")
        for node, row in document["watchers"].items()
        if row["why"]
    ]
    if not document["alerts"] and not document.get("unknown"):
        return Group(*unreachable, Text("no alerts are firing", style="green"))
    return Group(*unreachable, *(line for row in document["alerts"] for line in alert_lines(row)))


def alert_lines(row: AlertRow) -> Iterator[Text]:
    """Yield a line with an alert's name, severity and start time, followed by its summary and its runbook."""
    firing = row["state"] == "firing"
    description = row["severity"] if firing else f"{row['severity']}, {row['state']}"
    since = row["since"][:19].replace("T", " ")
    style = STYLES.get(row["severity"], "") if firing else "dim"
    yield Text.assemble((row["name"], style), f"  {description}, since {since} UTC")
    yield Text(f"  {row['summary']}")
    for label, step in (("check", row["check"]), ("do", row["action"])):
        if step and firing:
            yield Text(f"  {label}: {step}")
    yield Text(f"  {row['runbook']}", style="dim")


def status_lines(rows: list[AlertRow]) -> Iterator[Text]:
    """Yield the line that `cluster status` prints for each firing alert."""
    for row in rows:
        if row["state"] == "firing":
            text = f"{row['summary']} (since {row['since'][11:19]})"
            yield Text.assemble("alert ", (row["name"], STYLES.get(row["severity"], "")), f": {text}")
