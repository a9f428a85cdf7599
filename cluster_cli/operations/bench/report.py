"""The result of `cluster bench` as a single HTML file, in the style of the reports of drills."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from math import ceil, floor, log10
from typing import Any

from cluster_cli.operations.bench.words import TITLES, milliseconds, stickiness, unit
from cluster_cli.runs.report.html import environment

Row = Mapping[str, Any]
Scale = tuple[int, int]  # the powers of ten at both ends of the axis


def to_html(document: Row) -> str:
    """Return the page for the document of `cluster bench -o json`."""
    page, parts = environment(), document["parts"]
    page.filters |= {"milliseconds": milliseconds, "stickiness": stickiness}
    ends = scale(value for part in parts for value in part["latency"].values())
    return page.get_template("bench.html.j2").render(
        report=document,
        tone="ok" if document["passed"] else "bad",
        titles=TITLES,
        unit=unit(document["target"]),
        lines=[(part, points(part["latency"], ends)) for part in parts],
        ticks=[(top(10.0**power, ends), 10.0**power) for power in range(ends[0], ends[1] + 1)],
        columns=list(columns(list(parts[0]["latency"]))),
    )


def scale(latencies: Iterable[float]) -> Scale:
    """Return the two powers of ten that enclose all latencies.

    >>> scale([0.4, 12.0])
    (-1, 2)
    """
    known = [value for value in latencies if value > 0] or [1.0]
    low = floor(log10(min(known)))
    return low, max(ceil(log10(max(known))), low + 1)


def top(latency: float, ends: Scale) -> float:
    """Return the distance of a latency from the top of the plot, in percent."""
    low, high = ends
    return round(100 * (high - log10(max(latency, 10.0**low))) / (high - low), 1)


def columns(percentiles: Sequence[str]) -> Iterator[tuple[float, str]]:
    """Yield the horizontal position of each percentile in the plot, in percent, and its label."""
    step = 100 / max(1, len(percentiles) - 1)
    for number, name in enumerate(percentiles):
        yield round(number * step, 1), "longest" if name == "100" else f"{name} %"


def points(latency: Mapping[str, float], ends: Scale) -> str:
    """Return the SVG points of the latency curve of one part of the measurement."""
    places = (place for place, _ in columns(list(latency)))
    return " ".join(f"{place},{top(value, ends)}" for place, value in zip(places, latency.values(), strict=True))
