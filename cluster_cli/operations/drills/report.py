"""Render the results of drills as a single HTML file, in the same style as the run reports."""

import itertools
import math
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from cluster_cli.base.counts import count
from cluster_cli.operations.drills.result import FAILED, IMPOSSIBLE, PASSED, UNMEASURED
from cluster_cli.runs.report.html import template_environment

MILESTONE_LABELS = {
    "detected": "detected",
    "taken_over": "taken over",
    "served_again": "served again",
    "ended": "fault ended",
    "healthy": "healthy",
}
MIN_TIMELINE_SECONDS, MAX_STEPS = 5, 6
TONES = {PASSED: "ok", FAILED: "bad", IMPOSSIBLE: "warn", UNMEASURED: "warn"}
VERDICT_PHRASES = {
    FAILED: "failed",
    PASSED: "passed",
    UNMEASURED: "could not be measured",
    IMPOSSIBLE: "could not be run",
}
Row = Mapping[str, Any]


class Timeline(NamedTuple):
    """The axis of a drill's timeline, and its milestones as (seconds, label). The fault begins at 0."""

    step: int
    ticks: range
    marks: list[tuple[float, str]]

    def percent(self, seconds: float) -> float:
        """Return the position of a time on the axis."""
        return round(100 * seconds / self.ticks[-1], 2)


def to_html(document: Row) -> str:
    """Return the HTML page. `document` is the output of `cluster drill -o json`."""
    verdicts = [row["verdict"] for row in document["drills"]]
    overall = next((verdict for verdict in (FAILED, PASSED) if verdict in verdicts), UNMEASURED)
    return (
        template_environment()
        .get_template("drill.html.j2")
        .render(
            report=document,
            tone=TONES[overall],
            verdict=overall,
            headline=headline(verdicts),
            drills=[(row, timeline(row)) for row in document["drills"]],
            worst=max((client["outage"] for row in document["drills"] for client in row["clients"]), default=0),
            lost=sum(client["lost"] or 0 for row in document["drills"] for client in row["clients"]),
            next_steps=next_steps,
            has_failed=has_failed,
            tones=TONES,
        )
    )


def headline(verdicts: Sequence[str]) -> str:
    """Return a sentence that says how many drills have each verdict.

    >>> headline(["passed", "impossible", "passed"])
    '2 drills passed; 1 drill could not be run.'
    """
    parts = (
        f"{count(verdicts.count(verdict), 'drill')} {VERDICT_PHRASES[verdict]}"
        for verdict in VERDICT_PHRASES
        if verdict in verdicts
    )
    return "; ".join(parts) + "."


def timeline(row: Row) -> Timeline:
    """Return the timeline of a drill. Its axis covers all outages and milestones, in round steps."""
    marks = sorted((at, MILESTONE_LABELS[name]) for name, at in row["moments"].items() if at is not None)
    ends = [outage[1] for client in row["clients"] for outage in client["outages"]]
    seconds = max([MIN_TIMELINE_SECONDS, *ends, *(at for at, _ in marks)])
    steps = (digit * 10**power for power in itertools.count() for digit in (1, 2, 5))
    step = next(step for step in steps if seconds <= step * MAX_STEPS)
    return Timeline(step, range(0, math.ceil(seconds / step) * step + 1, step), marks)


def has_failed(row: Row, client: Row) -> bool:
    """Return whether a client had a failed request, or is a reason why the drill failed. Others only waited."""
    return bool(client["failed"]) or any(reason.startswith(f"{client['name']}:") for reason in row["reasons"])


def next_steps(row: Row) -> Iterator[tuple[str, str]]:
    """Yield each reason why a drill failed, with what to do next."""
    if row["moments"].get("healthy") is None:
        default = "the cluster may not be healthy again; run cluster status"
    else:
        default = f"read cluster logs from that time, fix the cause, then repeat cluster drill {row['drill']}"
    for reason in row["reasons"]:
        text, _, step = reason.partition("; next: ")
        yield text, step or default
