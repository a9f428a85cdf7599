"""Render the result of `cluster bench` as a single HTML file, in the style of the reports of `cluster drill`."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from math import ceil, floor, log10
from typing import Any

from cluster_cli.operations.bench.words import TITLES, describe_stickiness, milliseconds, request_noun
from cluster_cli.runs.report.html import template_environment

Row = Mapping[str, Any]
Scale = tuple[int, int]  # the exponents of ten at the lower and upper end of the latency axis


def to_html(document: Row) -> str:
    """Return the HTML page for the JSON document that `cluster bench -o json` prints."""
    jinja, parts = template_environment(), document["parts"]
    jinja.filters |= {"milliseconds": milliseconds, "stickiness": describe_stickiness}
    exponents = scale(value for part in parts for value in part["latency"].values())
    return jinja.get_template("bench.html.j2").render(
        report=document,
        tone="ok" if document["passed"] else "bad",
        titles=TITLES,
        unit=request_noun(document["target"]),
        lines=[(part, curve_points(part["latency"], exponents)) for part in parts],
        ticks=[
            (offset_from_top(10.0**power, exponents), 10.0**power)
            for power in range(exponents[0], exponents[1] + 1)
        ],
        columns=list(percentile_columns(list(parts[0]["latency"]))),
    )


def compute_html(document: Row) -> str:
    """Return the HTML page for a measurement of compute nodes."""
    return template_environment().get_template("compute_bench.html.j2").render(report=document)


def scale(latencies: Iterable[float]) -> Scale:
    """Return the exponents of the two powers of ten that enclose all latencies.

    >>> scale([0.4, 12.0])
    (-1, 2)
    """
    positive = [value for value in latencies if value > 0] or [1.0]
    low = floor(log10(min(positive)))
    return low, max(ceil(log10(max(positive))), low + 1)


def offset_from_top(latency: float, exponents: Scale) -> float:
    """Return the distance of a latency from the top of the plot, in percent."""
    low, high = exponents
    return round(100 * (high - log10(max(latency, 10.0**low))) / (high - low), 1)


def percentile_columns(percentiles: Sequence[str]) -> Iterator[tuple[float, str]]:
    """Yield the horizontal position of each percentile in the plot, in percent, and its label."""
    step = 100 / max(1, len(percentiles) - 1)
    for index, name in enumerate(percentiles):
        yield round(index * step, 1), "longest" if name == "100" else f"{name} %"


def curve_points(latency: Mapping[str, float], exponents: Scale) -> str:
    """Return the SVG points of the latency curve for one part of the measurement."""
    positions = (position for position, _ in percentile_columns(list(latency)))
    return " ".join(
        f"{position},{offset_from_top(value, exponents)}"
        for position, value in zip(positions, latency.values(), strict=True)
    )
