"""Show the state of log forwarding in `cluster status`, as each receiver reports it."""

from collections.abc import Iterable, Iterator, Mapping
from datetime import UTC, datetime
from typing import Any, TypedDict

from cluster_cli.base.durations import short_duration
from cluster_cli.base.outcome import NOT_RUN, Outcome
from cluster_cli.contract.host import Host
from cluster_cli.contract.limits import MAX_LOG_LAG_SECONDS
from cluster_cli.contract.status import Status, StatusProblem
from cluster_cli.topology.model import Topology

STATE_COMMAND = "cat /run/cluster-log-shipper/status.json"


class ReceiverRow(TypedDict):
    """How far one receiver has forwarded its logs to an endpoint."""

    until: str
    behind_seconds: int
    error: str
    sent: int
    refused: int
    lost_bytes: int


class EndpointRow(TypedDict):
    """An endpoint's entry in the status document."""

    url: str
    receivers: dict[str, ReceiverRow | None]


Endpoints = dict[str, EndpointRow]


def describe_endpoints(hosts: Iterable[Host], outcomes: Mapping[str, Outcome], now: float) -> Endpoints:
    """Return each endpoint by name, with its state on each receiver.

    The state is None for a receiver that does not answer. `now` is the current time as a Unix timestamp.
    """
    rows: Endpoints = {}
    for host in hosts:
        report: Mapping[str, Any] = outcomes.get(host.name, NOT_RUN).json({})
        for endpoint in host.vars["logs_ship"]:
            name = endpoint["name"]
            row = rows.setdefault(name, {"url": endpoint["url"], "receivers": {}})
            row["receivers"][host.name] = receiver_state(report[name], now) if name in report else None
    return rows


def receiver_state(report: Mapping[str, Any], now: float) -> ReceiverRow:
    """Return the state of an endpoint on one receiver."""
    return {
        "until": datetime.fromtimestamp(report["until"], UTC).isoformat(timespec="seconds"),
        "behind_seconds": max(0, round(now - report["until"])),
        "error": report["error"],
        "sent": report["sent"],
        "refused": report["refused"],
        "lost_bytes": report["lost_bytes"],
    }


def problems(rows: Endpoints) -> Iterator[StatusProblem]:
    """Yield a problem for each receiver that is too far behind in forwarding logs to an endpoint."""
    for name, row in rows.items():
        for node, report in row["receivers"].items():
            if report and report["behind_seconds"] > MAX_LOG_LAG_SECONDS:
                reason = report["error"] or "logs arrive faster than they are sent"
                text = (
                    f"{node}: forwarding logs to `{name}` is"
                    f" {short_duration(report['behind_seconds'])} behind: {reason}"
                )
                yield StatusProblem(text, f"cluster logs -n {node} -s cluster-log-shipper")


def summary_lines(rows: Endpoints) -> Iterator[str]:
    """Yield one line per endpoint. The line says which logs each receiver has forwarded to that endpoint."""
    for name, row in rows.items():
        progress = ", ".join(f"{progress_text(report)} by {node}" for node, report in row["receivers"].items())
        yield f"logs sent to {name} ({row['url']}): {progress}"


def progress_text(report: ReceiverRow | None) -> str:
    """Return a phrase that says which logs a receiver has forwarded, such as "all but the last 5 min"."""
    if report is None:
        return "an unknown number"
    seconds = report["behind_seconds"]
    return "all" if seconds <= MAX_LOG_LAG_SECONDS else f"all but the last {short_duration(seconds)}"


def queries(_: Topology, host: Host) -> dict[str, str]:
    """Return the status query for a receiver that forwards logs. Other nodes get no query."""
    return {"shipping": STATE_COMMAND} if host.vars.get("logs_ship") else {}


STATUS: Status[Endpoints] = Status(
    "logs",
    queries,
    lambda answers: describe_endpoints(
        answers.hosts_with_role("logs"), answers.for_query("shipping"), answers.queried_at.timestamp()
    ),
    lambda _, document: problems(STATUS.of(document)),
)
