"""Forecasts are tested on generated series whose future is known. They must find real trends and no false ones.

A series has a value every quarter of an hour, with noise. The forecast is given only the first days of the series,
reduced to one value for each "block" of several hours.
CLUSTER_SEEDS sets the number of series of each kind (20 by default, and 200 for docs/how-to/forecast.md).
"""

import math
import os
import random
import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.forecast import trend as module
from cluster_cli.operations.forecast.findings import (
    RUNS_OUT,
    SHORT,
    STEADY,
    UNCLEAR,
    build_finding,
    state_and_trend,
)
from cluster_cli.operations.forecast.history import BLOCK_SECONDS, BLOCKS_PER_DAY, Series
from cluster_cli.render.load import parse

SEEDS = int(os.environ.get("CLUSTER_SEEDS", "20"))
FIRST_SEED = int(os.environ.get("CLUSTER_SEED", "1"))
QUARTERS_PER_BLOCK = 16  # quarters of an hour
DAY = BLOCKS_PER_DAY * QUARTERS_PER_BLOCK
DAYS, AHEAD = 14, 30 * BLOCKS_PER_DAY
LIMIT = 100.0
MIN_COVERAGE, MAX_FALSE_ALARMS = 0.85, 0.02  # required share of correct intervals; allowed share of false alarms
TOPOLOGY = parse("name: s\nprovider: podman\nnetwork: {subnet: 192.0.2.0/24}\nnodes: {a: {}}\n")

Values = list[float | None]
Kind = Callable[[random.Random], Iterator[float]]


def sample_times() -> Iterator[float]:
    """Return the time since the start in days, in steps of a quarter of an hour."""
    return (quarter / DAY for quarter in range(DAYS * DAY + AHEAD * QUARTERS_PER_BLOCK))


def slope(rng: random.Random) -> float:
    """Return a random growth per day at which a half-full resource fills up within the forecast period."""
    return rng.uniform(1.2, 2.4)


def wave(day: float) -> float:
    """Return a daily cycle."""
    return math.sin(2 * math.pi * day)


def noisy(rng: random.Random) -> Iterator[float]:
    """Return linear growth with noise."""
    growth = slope(rng)
    return (45 + growth * day + rng.gauss(0, 2) for day in sample_times())


def cyclic(rng: random.Random) -> Iterator[float]:
    """Return linear growth with a daily cycle."""
    growth = slope(rng)
    return (40 + growth * day + 8 * wave(day) + rng.gauss(0, 1) for day in sample_times())


def wandering(rng: random.Random) -> Iterator[float]:
    """Yield growth that follows a random walk."""
    growth, level = slope(rng), 45.0
    for _ in sample_times():
        level += growth / DAY + rng.gauss(0, 0.15)
        yield level


def weekly(rng: random.Random) -> Iterator[float]:
    """Return linear growth with quiet weekends."""
    growth, offset = slope(rng), rng.uniform(0, 7)
    return (
        30 + growth * day + (20 if (day + offset) % 7 < 5 else 6) + 4 * wave(day) + rng.gauss(0, 1)
        for day in sample_times()
    )


def flat(rng: random.Random) -> Iterator[float]:
    """Return a constant with noise."""
    return (80 + rng.gauss(0, 3) for _ in sample_times())


def daily(rng: random.Random) -> Iterator[float]:
    """Return a daily cycle that almost reaches the limit."""
    return (65 + 25 * wave(day) + rng.gauss(0, 2) for day in sample_times())


def weekend(rng: random.Random) -> Iterator[float]:
    """Return a daily and weekly cycle."""
    offset = rng.uniform(0, 7)
    return (
        (70 if (day + offset) % 7 < 5 else 25) * (1 + 0.2 * wave(day)) + rng.gauss(0, 2) for day in sample_times()
    )


def step(rng: random.Random) -> Iterator[float]:
    """Return a single jump."""
    at = rng.uniform(2, DAYS - 1)
    return (50 + (25 if day > at else 0) + rng.gauss(0, 1) for day in sample_times())


def rotated(rng: random.Random) -> Iterator[float]:
    """Return a resource that fills and is emptied, as with rotated logs: daily, weekly or irregularly."""
    period, offset = rng.choice([1, 7, rng.uniform(0.5, 5)]), rng.uniform(0, 7)
    return (40 + 50 * ((day + offset) % period) / period + rng.gauss(0, 0.5) for day in sample_times())


def emptying(rng: random.Random) -> Iterator[float]:
    """Return a linear decline with noise."""
    growth = slope(rng)
    return (95 - growth * day + rng.gauss(0, 1) for day in sample_times())


@dataclass
class Tally:
    """The results for all series of a kind."""

    predicted: int = 0
    inside: int = 0
    missed: int = 0
    unclear: int = 0
    false_alarms: list[int] = field(default_factory=list)
    errors: list[float] = field(default_factory=list)
    widths: list[float] = field(default_factory=list)

    def add(self, seed: int, values: Values, actual: float | None) -> None:
        """Add a result. `actual` is the number of blocks until the series hits its limit, or None for never."""
        state, trend = state_and_trend(values, AHEAD)
        self.unclear += state == UNCLEAR
        if state != RUNS_OUT:
            self.missed += actual is not None and actual < AHEAD / 2
            return
        assert trend is not None
        if actual is None:
            self.false_alarms.append(seed)
            return
        early, middle, late = (AHEAD if block is None else block for block in trend.limit_blocks)
        self.predicted += 1
        self.inside += early <= actual <= late + 1
        self.errors.append(abs(middle - actual) / BLOCKS_PER_DAY)
        self.widths.append((late - early) / BLOCKS_PER_DAY)

    def __str__(self) -> str:
        median_error = sorted(self.errors)[len(self.errors) // 2] if self.errors else 0
        median_width = sorted(self.widths)[len(self.widths) // 2] if self.widths else 0
        return (
            f"{self.inside} of {self.predicted} inside, {self.missed} missed, {len(self.false_alarms)} false, "
            f"{self.unclear} unclear; off by {median_error:.1f} d, interval of {median_width:.1f} d (medians)"
        )


def generate_series(kind: Kind, seed: int, days: int = DAYS) -> tuple[Values, float]:
    """Return the history of a series as fractions of the limit, and the number of blocks until the limit is hit.

    That number equals the constant AHEAD if the series does not reach the limit within the forecast.
    """
    quarters = list(kind(random.Random(seed)))
    past, future = quarters[: DAYS * DAY], quarters[DAYS * DAY :]
    blocks = [max(past[at : at + QUARTERS_PER_BLOCK]) / LIMIT for at in range(0, len(past), QUARTERS_PER_BLOCK)]
    actual = next((at / QUARTERS_PER_BLOCK for at, value in enumerate(future) if value >= LIMIT), AHEAD)
    return list(blocks[-days * BLOCKS_PER_DAY :]), actual


def with_gaps(values: Values, seed: int) -> Values:
    """Return the same series with gaps: one of a day and a half, and a few single blocks."""
    rng = random.Random(seed)
    offset = rng.randrange(6, len(values) - 15)
    return [None if offset <= at < offset + 9 or rng.random() < 0.05 else value for at, value in enumerate(values)]


def seeds() -> range:
    """Return the seeds of this run. FIRST_SEED sets the first one."""
    return range(FIRST_SEED, FIRST_SEED + SEEDS)


@pytest.mark.parametrize("kind", [noisy, cyclic, wandering, weekly])
def test_the_limit_is_reached_within_the_predicted_interval(kind: Kind) -> None:
    tally = Tally()
    for seed in seeds():
        values, actual = generate_series(kind, seed)
        tally.add(seed, with_gaps(values, seed) if seed % 2 else values, actual)
    print(f"{kind.__name__}, seeds {seeds()}: {tally}")
    assert tally.predicted >= SEEDS / 3, "too few predictions for a meaningful result"
    assert tally.inside >= MIN_COVERAGE * tally.predicted
    assert tally.missed <= SEEDS / 5


@pytest.mark.parametrize("days", [7, DAYS], ids=["a week", "two weeks"])
@pytest.mark.parametrize("kind", [flat, daily, weekend, step, rotated, emptying])
def test_false_alarms_are_rare(kind: Kind, days: int) -> None:
    tally = Tally()
    for seed in seeds():
        tally.add(seed, generate_series(kind, seed, days)[0], None)
    print(f"{kind.__name__}, {days} days, seeds {seeds()}: {tally}")
    assert len(tally.false_alarms) <= max(1, MAX_FALSE_ALARMS * SEEDS), tally.false_alarms


def test_linear_growth_is_predicted_exactly() -> None:
    values: Values = [0.4 + 0.004 * block for block in range(DAYS * BLOCKS_PER_DAY)]  # reaches 1 in 66 more blocks
    state, trend = state_and_trend(values, AHEAD)
    assert state == RUNS_OUT
    assert trend is not None
    assert all(block is not None and abs(block - 66) <= 2 for block in trend.limit_blocks), trend.limit_blocks
    assert trend.drift == pytest.approx(0.004, rel=0.01)


def test_constant_and_periodic_series_have_no_trend() -> None:
    constant: Values = [0.99] * 84
    sawtooth: Values = [0.7 + 0.05 * (block % BLOCKS_PER_DAY) for block in range(84)]
    assert [state_and_trend(values, AHEAD)[0] for values in (constant, sawtooth)] == [STEADY, STEADY]


def test_a_single_jump_is_not_a_trend() -> None:
    state, trend = state_and_trend([0.4] * 40 + [0.75] * 44, AHEAD)
    assert state == UNCLEAR
    assert trend is not None
    assert not trend.is_growing


def test_a_short_history_gives_no_forecast() -> None:
    values, _ = generate_series(noisy, FIRST_SEED)
    assert state_and_trend(values[: 7 * BLOCKS_PER_DAY - 1], AHEAD)[0] == SHORT
    assert state_and_trend([None if at % 3 else value for at, value in enumerate(values)], AHEAD)[0] == SHORT
    assert state_and_trend([], AHEAD)[0] == SHORT


def test_results_are_repeatable() -> None:
    values, _ = generate_series(wandering, FIRST_SEED)
    assert state_and_trend(values, AHEAD) == state_and_trend(values, AHEAD)


def test_a_finding_has_a_date_and_a_duration() -> None:
    used = tuple(40 + 0.4 * block for block in range(84))
    series = Series("disk", "bytes", "a", "/", 100.0, used)
    row = build_finding(series, TOPOLOGY, datetime(2026, 11, 28, tzinfo=UTC), timedelta(days=30))
    assert (row["state"], row["node"], row["what"], row["history_seconds"]) == (
        RUNS_OUT,
        "a",
        "/",
        84 * BLOCK_SECONDS,
    )
    assert row["per_day"] == pytest.approx(2.4, rel=0.01)
    assert "2026-12-08" <= row["runs_out"]["earliest"] <= row["runs_out"]["expected"] <= row["runs_out"]["latest"]
    assert row["runs_out"]["latest"] < "2026-12-10"
    assert row["needed"] > 140


def test_the_error_says_how_to_install_the_library(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(__import__("sys").modules, "statsmodels.tsa.statespace.structural", None)
    with pytest.raises(ClusterError, match="not installed") as raised:
        module.import_libraries()
    assert re.search(r"scripts/setup forecast.*cluster-toolkit\[forecast\]", raised.value.hint)
