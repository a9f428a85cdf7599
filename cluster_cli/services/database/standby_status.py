"""The state of standbys."""

from collections.abc import Iterator, Mapping
from typing import Any

from cluster_cli.base.outcome import Outcome
from cluster_cli.services.database.replication_node import span
from cluster_cli.services.database.replication_status import NO_ANSWER
from cluster_cli.topology.databases import Database

PROGRAM = "python3 -IB /usr/local/lib/cluster/standby"  # roles/standby installs it
QUESTION = f"{PROGRAM} look"
SECOND = 1000


def rows(outcome: Outcome | None) -> dict[str, dict[str, Any]]:
    """Return the state of each database on a standby; empty if it does not answer."""
    return outcome.json({}) if outcome else {}


def member(said: Mapping[str, Any] | None) -> dict[str, Any]:
    """Return the state of a standby copy for `cluster status`.

    `said` is what the standby node reported about that copy (cluster_node/standby/state.py).
    """
    row = said or {"why": NO_ANSWER}
    return {
        "state": state(row),
        "follows": row.get("follows", ""),
        "running": follows(row),
        "held": bool(row.get("held")),
        "lag_seconds": row.get("lag"),
        "delay_seconds": row.get("delay", 0),
        "position": row.get("position", ""),
        "received": row.get("received", ""),
        "why": row.get("why", ""),
    }


def follows(row: Mapping[str, Any]) -> bool:
    """Return whether a standby copy receives and applies changes."""
    return bool(row.get("io") == row.get("sql") == "Yes")


def state(row: Mapping[str, Any]) -> str | None:
    """Return the state as text; None if the server does not answer."""
    if not row.get("running"):
        return None
    if row.get("held") and row.get("io") == "Yes":
        return "held"
    return "stands by" if follows(row) else "cut off"


def problems(name: str, database: Database, standby: Mapping[str, Mapping[str, Any]]) -> Iterator[tuple[str, str]]:
    """Yield problems as (node, sentence). `standby` has the state of each standby of database `name`, by node."""
    for node, row in standby.items():
        wanted = database.standby[node] // SECOND
        limit, lag = wanted + max(1, database.max_lag // SECOND), row["lag_seconds"]
        if row["why"] == NO_ANSWER:
            yield node, "does not answer, so its standby may or may not be running"
        elif row["state"] is None:
            yield node, f"its standby does not run ({row['why'] or 'no reason given'})"
        elif row["held"]:
            yield node, f"its standby is on hold and applies no changes (cluster db release {node} {name})"
        elif row["state"] == "cut off":
            yield node, f"its standby does not follow ({row['why'] or 'its source does not answer'})"
        elif row["delay_seconds"] != wanted:
            now, wish = late(row["delay_seconds"]), late(wanted)
            yield node, f"its standby is {now}, but should be {wish} (cluster up --only standby)"
        elif lag is not None and lag > limit:
            yield node, f"its standby is {lag:.0f} s behind, but should be {late(wanted)}"


def next_command(name: str, row: Mapping[str, Any], node: str) -> str:
    """Return the command for a problem of a standby of database `name`."""
    if row["held"]:
        return f"cluster db release {node} {name}"
    if row["state"] == "cut off":
        return f"cluster rejoin {node} {name}"
    return "cluster up --only standby"


def late(seconds: int) -> str:
    """Return a delay as text."""
    return f"delayed by {span(seconds)}" if seconds else "not delayed"
