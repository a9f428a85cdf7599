"""Compute from metrics when each resource will run out, and what to change.

Time is divided into "blocks" of equal length, and a series has one value for each block (see history.py).
"""

from collections.abc import Iterable, Mapping
from datetime import datetime, timedelta
from typing import Any

from cluster_cli.operations.forecast.advice import advice
from cluster_cli.operations.forecast.history import BLOCK_SECONDS, BLOCKS_PER_DAY, Series
from cluster_cli.operations.forecast.trend import Trend, estimate_trend
from cluster_cli.topology.model import Topology

MIN_HISTORY_BLOCKS = 7 * BLOCKS_PER_DAY  # a week of history is required, because load often has a weekly cycle
MIN_KNOWN_FRACTION = 0.5  # at least this fraction of the blocks must have a value
# A resource counts as steady, and no model is fitted, if its usage would stay below the limit even if it grew this
# many times faster than observed.
GROWTH_SAFETY_FACTOR = 3
LIKELY_PROBABILITY, POSSIBLE_PROBABILITY = 0.5, 0.1  # thresholds for the probability that a resource runs out
Finding = dict[str, Any]
# The states, worst first. "unclear" means that the resource may run out, but the history is too irregular to tell.
# "short" means that there is too little history.
FULL, RUNS_OUT, UNCLEAR, SHORT, STEADY = "full", "runs_out", "unclear", "short", "steady"
STATES = (FULL, RUNS_OUT, UNCLEAR, SHORT, STEADY)
ALARMING_STATES = (FULL, RUNS_OUT)


def build_findings(series: Iterable[Series], topology: Topology, at: datetime, within: timedelta) -> list[Finding]:
    """Return a finding for each series, sorted by state (worst first), then by when the resource runs out.

    Raises ClusterError if the statistics library is not installed.

    Args:
        at: The end of the last block.
        within: The forecast period.
    """
    rows = [build_finding(item, topology, at, within) for item in series]
    return sorted(
        rows, key=lambda row: (STATES.index(row["state"]), expected_time_key(row), row["node"], row["what"])
    )


def expected_time_key(row: Finding) -> str:
    """Return the expected time, for sorting."""
    return str(row["runs_out"]["expected"]) if row["runs_out"] else ""


def build_finding(series: Series, topology: Topology, at: datetime, within: timedelta) -> Finding:
    """Return the finding for a series (docs/reference/forecast.md)."""
    blocks_ahead = round(within.total_seconds() / BLOCK_SECONDS)
    state, forecast = state_and_trend(
        [None if used is None else used / series.limit for used in series.used], blocks_ahead
    )
    values = [used for used in series.used if used is not None]
    runs_out = forecast is not None and state == RUNS_OUT
    needed_limit = max(series.limit, forecast.needed_limit * series.limit) if forecast and runs_out else None
    return {
        "node": series.node,
        "resource": series.resource,
        "what": series.label,
        "unit": series.unit,
        "used": values[-1] if values else None,
        "limit": series.limit,
        "history_seconds": len(series.used) * BLOCK_SECONDS,
        "state": state,
        "chance": round(forecast.probability, 3) if forecast else None,
        "per_day": forecast.drift * BLOCKS_PER_DAY * series.limit if forecast and forecast.is_growing else None,
        "runs_out": expected_times(forecast, at) if forecast and runs_out else None,
        "needed": needed_limit,
        "advice": advice(series, topology, needed_limit) if state in ALARMING_STATES else "",
    }


def state_and_trend(fractions: list[float | None], blocks_ahead: int) -> tuple[str, Trend | None]:
    """Return the state of a series, and its trend if one was computed.

    Args:
        fractions: The usage in each block as a fraction of the limit, or None for a block without a value.
        blocks_ahead: The forecast period in blocks.
    """
    values = [fraction for fraction in fractions if fraction is not None]
    if values and values[-1] >= 1:
        return FULL, None
    if len(fractions) < MIN_HISTORY_BLOCKS or len(values) < MIN_KNOWN_FRACTION * len(fractions):
        return SHORT, None
    if not could_run_out(values, len(fractions), blocks_ahead):
        return STEADY, None
    forecast = estimate_trend(fractions, blocks_ahead)
    if forecast.is_growing and forecast.probability >= LIKELY_PROBABILITY:
        return RUNS_OUT, forecast
    return (STEADY if forecast.is_growing or forecast.probability < POSSIBLE_PROBABILITY else UNCLEAR), forecast


def could_run_out(values: list[float], history_blocks: int, blocks_ahead: int) -> bool:
    """Return whether the series would reach its limit if it grew much faster than observed."""
    first, last = max(values[:BLOCKS_PER_DAY]), max(values[-BLOCKS_PER_DAY:])
    return last + GROWTH_SAFETY_FACTOR * max(0.0, last - first) * blocks_ahead / history_blocks >= 1


def expected_times(forecast: Trend, at: datetime) -> Mapping[str, str | None]:
    """Return when the resource runs out: the expected time, and the bounds of the 90 % interval.

    A time is None if it lies after the forecast period. The model returns a block for each of the three times,
    not an exact time. This function uses the start of the block for the earliest time, the middle for the expected
    time, and the end for the latest time.
    """
    bounds = {
        "earliest": (forecast.limit_blocks[0], 0.0),
        "expected": (forecast.limit_blocks[1], 0.5),
        "latest": (forecast.limit_blocks[2], 1.0),
    }
    return {
        name: None
        if block is None
        else (at + timedelta(seconds=(block + offset) * BLOCK_SECONDS)).isoformat(timespec="minutes")
        for name, (block, offset) in bounds.items()
    }
