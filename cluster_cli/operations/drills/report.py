"""The results of drills as a single HTML file, in the style of the reports of runs."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from cluster_cli.base.counts import count
from cluster_cli.operations.drills.result import FAILED, IMPOSSIBLE, PASSED, UNMEASURED
from cluster_cli.runs.report.html import environment

WORDS = {
    "detected": "detected",
    "taken_over": "taken over",
    "served_again": "served again",
    "ended": "fault ended",
    "healthy": "healthy",
}
# The timeline starts BEFORE seconds before the fault begins, and ends at least SHORTEST seconds after it begins.
BEFORE, SHORTEST = 1.0, 5.0
TONES = {PASSED: "ok", FAILED: "bad", IMPOSSIBLE: "warn", UNMEASURED: "warn"}
ENDS = {
    FAILED: "failed",
    PASSED: "passed",
    UNMEASURED: "could not be measured",
    IMPOSSIBLE: "could not be run",
}
Row = Mapping[str, Any]


def to_html(document: Row) -> str:
    """Return the page for the document of `cluster drill -o json`."""
    verdicts = [row["verdict"] for row in document["drills"]]
    overall = next((each for each in (FAILED, PASSED) if each in verdicts), UNMEASURED)
    return (
        environment()
        .get_template("drill.html.j2")
        .render(
            report=document,
            tone=TONES[overall],
            verdict=overall,
            headline=headline(verdicts),
            drills=[(row, scale(row), list(marks(row))) for row in document["drills"]],
            worst=max((client["outage"] for row in document["drills"] for client in row["clients"]), default=0),
            lost=sum(client["lost"] or 0 for row in document["drills"] for client in row["clients"]),
            before=BEFORE,
            tones=TONES,
        )
    )


def headline(verdicts: Sequence[str]) -> str:
    """Return how many drills have each verdict.

    >>> headline(["passed", "impossible", "passed"])
    '2 drills passed; 1 drill could not be run.'
    """
    parts = (f"{count(verdicts.count(each), 'drill')} {ENDS[each]}" for each in ENDS if each in verdicts)
    return "; ".join(parts) + "."


def scale(row: Row) -> float:
    """Return the number of seconds that the timeline of a drill covers."""
    ends = [outage[1] for client in row["clients"] for outage in client["outages"]]
    return float(max([SHORTEST, *ends, *(at or 0 for at in row["moments"].values())])) + BEFORE


def marks(row: Row) -> Iterator[tuple[float, str]]:
    """Yield the moments of a drill in order, as (seconds, name)."""
    known = [(at, WORDS[name]) for name, at in row["moments"].items() if at is not None]
    yield from sorted([(0.0, "fault"), *known])
