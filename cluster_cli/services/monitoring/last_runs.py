"""Read the history of recent `cluster` commands ("runs"), which is stored on the monitoring nodes."""

from collections.abc import Mapping
from typing import TypedDict

from cluster_cli.base.outcome import Outcome
from cluster_cli.base.run_results import RECENT_RUNS

RUNS_FILE = "/var/lib/cluster/runs.json"  # written by control machines
READ_COMMAND = f"cat {RUNS_FILE}"


class RunRow(TypedDict):
    """A run of `cluster`, as the control machine stored it."""

    run: str
    verb: str
    about: str
    started: str
    who: str
    seconds: float | None
    code: int | None
    changed: int | None
    result: str


def recent_runs(outcomes: Mapping[str, Outcome]) -> list[RunRow]:
    """Return the most recent runs, newest first. `outcomes` has the outcome of `READ_COMMAND` on each node."""
    no_runs: list[RunRow] = []  # the default for a node that has not stored any run yet
    by_name = {row["run"]: row for outcome in outcomes.values() for row in outcome.json(no_runs)}
    return [by_name[name] for name in sorted(by_name, reverse=True)[:RECENT_RUNS]]
