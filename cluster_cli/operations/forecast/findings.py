"""Compute from metrics when each resource will run out, and what to change.

Time is divided into "blocks" of equal length, and a series has one value for each block (see history.py).
"""

from collections.abc import Iterable, Mapping
from datetime import datetime, timedelta
from typing import Any

from cluster_cli.operations.forecast.advice import advice
from cluster_cli.operations.forecast.history import BLOCK, BLOCKS_A_DAY, Series
from cluster_cli.operations.forecast.trend import Trend, trend
from cluster_cli.topology.model import Topology

NEEDED = 7 * BLOCKS_A_DAY  # the required history in blocks: a week, because load often has a weekly cycle
LEAST_KNOWN = 0.5  # required share of blocks with a value
STEEPER = 3  # if three times the observed growth does not reach the limit, no model is fitted
LIKELY, POSSIBLE = 0.5, 0.1  # thresholds for the probability that a resource runs out
Finding = dict[str, Any]
# The states, worst first. "unclear" means that the resource may run out, but the history is too irregular to tell.
# "short" means that there is too little history.
FULL, RUNS_OUT, UNCLEAR, SHORT, STEADY = "full", "runs_out", "unclear", "short", "steady"
STATES = (FULL, RUNS_OUT, UNCLEAR, SHORT, STEADY)
ALARMING = (FULL, RUNS_OUT)


def findings(series: Iterable[Series], topology: Topology, at: datetime, within: timedelta) -> list[Finding]:
    """Return a finding for each series, worst first, then by time.

    Raises ClusterError if the statistics library is not installed.

    Args:
        at: The end of the last block.
        within: The forecast period.
    """
    rows = [finding(each, topology, at, within) for each in series]
    return sorted(rows, key=lambda row: (STATES.index(row["state"]), soonest(row), row["node"], row["what"]))


def soonest(row: Finding) -> str:
    """Return the expected time, for sorting."""
    return str(row["runs_out"]["expected"]) if row["runs_out"] else ""


def finding(series: Series, topology: Topology, at: datetime, within: timedelta) -> Finding:
    """Return the finding for a series (docs/reference/forecast.md)."""
    ahead = round(within.total_seconds() / BLOCK)
    state, forecast = state_and_trend(
        [None if used is None else used / series.limit for used in series.used], ahead
    )
    values = [used for used in series.used if used is not None]
    runs_out = forecast is not None and state == RUNS_OUT
    needed = max(series.limit, forecast.needed * series.limit) if forecast and runs_out else None
    return {
        "node": series.node,
        "resource": series.resource,
        "what": series.what,
        "unit": series.unit,
        "used": values[-1] if values else None,
        "limit": series.limit,
        "history_seconds": len(series.used) * BLOCK,
        "state": state,
        "chance": round(forecast.chance, 3) if forecast else None,
        "per_day": forecast.drift * BLOCKS_A_DAY * series.limit if forecast and forecast.certain else None,
        "runs_out": expected_times(forecast, at) if forecast and runs_out else None,
        "needed": needed,
        "advice": advice(series, topology, needed) if state in ALARMING else "",
    }


def state_and_trend(shares: list[float | None], ahead: int) -> tuple[str, Trend | None]:
    """Return the state of a series, and its trend if one was computed.

    Args:
        shares: The usage in each block as a fraction of the limit, or None for a block without a value.
        ahead: The forecast period in blocks.
    """
    values = [share for share in shares if share is not None]
    if values and values[-1] >= 1:
        return FULL, None
    if len(shares) < NEEDED or len(values) < LEAST_KNOWN * len(shares):
        return SHORT, None
    if not could_run_out(values, len(shares), ahead):
        return STEADY, None
    forecast = trend(shares, ahead)
    if forecast.certain and forecast.chance >= LIKELY:
        return RUNS_OUT, forecast
    return (STEADY if forecast.certain or forecast.chance < POSSIBLE else UNCLEAR), forecast


def could_run_out(values: list[float], blocks: int, ahead: int) -> bool:
    """Return whether the series would reach its limit if it grew much faster than observed."""
    first, last = max(values[:BLOCKS_A_DAY]), max(values[-BLOCKS_A_DAY:])
    return last + STEEPER * max(0.0, last - first) * ahead / blocks >= 1


def expected_times(forecast: Trend, at: datetime) -> Mapping[str, str | None]:
    """Return when the resource runs out: the expected time, and the ends of the 90 % interval.

    None means later than the forecast period. The model only names a block, so the earliest time is the start of
    its block, the expected time the middle of its block, and the latest time the end of its block.
    """
    ends = {
        "earliest": (forecast.meets[0], 0.0),
        "expected": (forecast.meets[1], 0.5),
        "latest": (forecast.meets[2], 1.0),
    }
    return {
        name: None
        if block is None
        else (at + timedelta(seconds=(block + part) * BLOCK)).isoformat(timespec="minutes")
        for name, (block, part) in ends.items()
    }
