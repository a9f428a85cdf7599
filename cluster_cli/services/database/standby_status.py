"""Report the state of standby servers. A standby keeps a replica of a database for local use only."""

from collections.abc import Iterator, Mapping
from typing import Any

from cluster_cli.base.outcome import Outcome
from cluster_cli.services.database.replication_node import format_delay
from cluster_cli.services.database.replication_status import NO_ANSWER
from cluster_cli.services.database.status_rows import StandbyRow
from cluster_cli.topology.databases import Database

PROGRAM = "python3 -IB /usr/local/lib/cluster/standby"  # roles/standby installs it
STATE_COMMAND = f"{PROGRAM} look"
SECOND = 1000


def parse_reports(outcome: Outcome | None) -> dict[str, dict[str, Any]]:
    """Return the state of each database on a standby node; empty if the node does not answer."""
    return outcome.json({}) if outcome else {}


def member(report: Mapping[str, Any] | None) -> StandbyRow:
    """Return the state of a standby server for `cluster status`.

    `report` is the standby node's report about that server (cluster_node/standby/state.py).
    """
    row = report or {"why": NO_ANSWER}
    return {
        "state": state_text(row),
        "follows": row.get("follows", ""),
        "running": is_replicating(row),
        "held": bool(row.get("held")),
        "lag_seconds": row.get("lag"),
        "delay_seconds": row.get("delay", 0),
        "position": row.get("position", ""),
        "received": row.get("received", ""),
        "why": row.get("why", ""),
    }


def is_replicating(row: Mapping[str, Any]) -> bool:
    """Return whether a standby server receives and applies changes."""
    return bool(not row.get("diverged") and row.get("io") == row.get("sql") == "Yes")


def state_text(row: Mapping[str, Any]) -> str | None:
    """Return the state as text; None if the server does not answer."""
    if not row.get("running"):
        return None
    if row.get("held") and row.get("io") == "Yes":
        return "held"
    if row.get("diverged"):
        return "diverged"
    return "stands by" if is_replicating(row) else "cut off"


def problems(name: str, database: Database, standby: Mapping[str, StandbyRow]) -> Iterator[tuple[str, str]]:
    """Yield problems as (node, message). `standby` has the state of each standby of database `name`, by node."""
    for node, row in standby.items():
        expected_delay = database.standby[node] // SECOND
        limit, lag = expected_delay + max(1, database.max_lag // SECOND), row["lag_seconds"]
        if row["why"] == NO_ANSWER:
            yield node, "does not answer, so its standby may or may not be running"
        elif row["state"] is None:
            yield node, f"its standby is not running ({row['why'] or 'no reason given'})"
        elif row["held"]:
            yield node, f"its standby is on hold and applies no changes (cluster db release {node} {name})"
        elif row["state"] == "diverged":
            yield node, f"its standby has stopped: {row['why']} (cluster rejoin {node} {name})"
        elif row["state"] == "cut off":
            yield node, f"its standby is not replicating ({row['why'] or 'its source does not answer'})"
        elif row["delay_seconds"] != expected_delay:
            actual, expected = delay_text(row["delay_seconds"]), delay_text(expected_delay)
            yield node, f"its standby is {actual}, but should be {expected} (cluster up --only standby)"
        elif lag is not None and lag > limit:
            yield node, f"its standby is {lag:.0f} s behind, but should be {delay_text(expected_delay)}"


def next_command(name: str, row: StandbyRow, node: str) -> str:
    """Return the command that fixes a problem with the standby of database `name` on `node`."""
    if row["held"]:
        return f"cluster db release {node} {name}"
    if row["state"] in ("cut off", "diverged"):
        return f"cluster rejoin {node} {name}"
    return "cluster up --only standby"


def delay_text(seconds: int) -> str:
    """Return a delay as text."""
    return f"delayed by {format_delay(seconds)}" if seconds else "not delayed"
