"""The state of log forwarding, as each receiver reports it."""

from collections.abc import Iterable, Iterator, Mapping
from datetime import UTC, datetime
from typing import Any

from cluster_cli.base.durations import short_duration
from cluster_cli.base.outcome import NOT_RUN, Outcome
from cluster_cli.contract.host import Host
from cluster_cli.contract.limits import LOGS_BEHIND_SECONDS
from cluster_cli.contract.status import Status, StatusProblem
from cluster_cli.topology.model import Topology

QUESTION = "cat /run/cluster-log-shipper/status.json"


def described(hosts: Iterable[Host], outcomes: Mapping[str, Outcome], now: float) -> dict[str, Any]:
    """Return each endpoint by name, with its state on each receiver; None for a receiver that does not answer.

    `now` is the current time in seconds since 1970.
    """
    rows: dict[str, Any] = {}
    for host in hosts:
        report: Mapping[str, Any] = outcomes.get(host.name, NOT_RUN).json({})
        for endpoint in host.vars["logs_ship"]:
            name = endpoint["name"]
            row = rows.setdefault(name, {"url": endpoint["url"], "receivers": {}})
            row["receivers"][host.name] = receiver_state(report[name], now) if name in report else None
    return rows


def receiver_state(report: Mapping[str, Any], now: float) -> dict[str, Any]:
    """Return the state of an endpoint on one receiver."""
    return {
        "until": datetime.fromtimestamp(report["until"], UTC).isoformat(timespec="seconds"),
        "behind_seconds": max(0, round(now - report["until"])),
        "error": report["error"],
        **{name: report[name] for name in ("sent", "refused", "lost_bytes")},
    }


def problems(rows: Mapping[str, Any]) -> Iterator[StatusProblem]:
    """Yield each endpoint that lacks recent logs."""
    for name, row in rows.items():
        for node, report in row["receivers"].items():
            if report and report["behind_seconds"] > LOGS_BEHIND_SECONDS:
                why = report["error"] or "logs arrive faster than they are sent"
                text = (
                    f"{node}: {name} lacks the logs of the last {short_duration(report['behind_seconds'])}: {why}"
                )
                yield StatusProblem(text, f"cluster logs -n {node} -s cluster-log-shipper")


def lines(rows: Mapping[str, Any]) -> Iterator[str]:
    """Yield a line for each endpoint."""
    for name, row in rows.items():
        words = ", ".join(f"{progress_text(report)} by {node}" for node, report in row["receivers"].items())
        yield f"logs sent to {name} ({row['url']}): {words}"


def progress_text(report: Mapping[str, Any] | None) -> str:
    """Return which logs were forwarded, as text."""
    if report is None:
        return "an unknown number"
    seconds = report["behind_seconds"]
    return "all" if seconds <= LOGS_BEHIND_SECONDS else f"all but the last {short_duration(seconds)}"


def questions(_: Topology, host: Host) -> dict[str, str]:
    """Return the command for receivers that forward logs."""
    return {"shipping": QUESTION} if host.vars.get("logs_ship") else {}


STATUS = Status(
    "logs",
    questions,
    lambda answers: described(answers.group("logs"), answers.to("shipping"), answers.at.timestamp()),
    lambda _, document: problems(document["logs"]),
)
