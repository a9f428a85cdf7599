"""Render the results of drills as a single HTML file, in the same style as the run reports."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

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
# The timeline covers LEAD_SECONDS before the fault begins, and at least MIN_TIMELINE_SECONDS after that moment.
LEAD_SECONDS, MIN_TIMELINE_SECONDS = 1.0, 5.0
TONES = {PASSED: "ok", FAILED: "bad", IMPOSSIBLE: "warn", UNMEASURED: "warn"}
VERDICT_PHRASES = {
    FAILED: "failed",
    PASSED: "passed",
    UNMEASURED: "could not be measured",
    IMPOSSIBLE: "could not be run",
}
Row = Mapping[str, Any]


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
            drills=[(row, timeline_seconds(row), list(timeline_marks(row))) for row in document["drills"]],
            worst=max((client["outage"] for row in document["drills"] for client in row["clients"]), default=0),
            lost=sum(client["lost"] or 0 for row in document["drills"] for client in row["clients"]),
            before=LEAD_SECONDS,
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


def timeline_seconds(row: Row) -> float:
    """Return the number of seconds that the timeline of a drill covers."""
    ends = [outage[1] for client in row["clients"] for outage in client["outages"]]
    return float(max([MIN_TIMELINE_SECONDS, *ends, *(at or 0 for at in row["moments"].values())])) + LEAD_SECONDS


def timeline_marks(row: Row) -> Iterator[tuple[float, str]]:
    """Yield the milestones of a drill in chronological order, as (seconds, label)."""
    reached = [(at, MILESTONE_LABELS[name]) for name, at in row["moments"].items() if at is not None]
    yield from sorted([(0.0, "fault"), *reached])
