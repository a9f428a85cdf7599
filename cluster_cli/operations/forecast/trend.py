"""The trend in a series, and when it reaches a limit: a structural time series model, fitted by statsmodels.

The model has a level with constant drift and random changes, a fixed daily and weekly cycle, and noise (Harvey,
Forecasting, Structural Time Series Models and the Kalman Filter, 1989, chapters 2 and 4; statsmodels'
UnobservedComponents, "local linear deterministic trend"). If a series grows in steps or as a sawtooth, the random
changes are large and the drift is uncertain, so no false trend is reported. Missing values are allowed.
"""

import os
import warnings
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.forecast.history import BLOCKS_A_DAY

WEEK = 7 * BLOCKS_A_DAY
WEEKS = 2  # weeks of history that are needed to distinguish a weekly cycle from a trend
# The number of harmonics in the weekly cycle. Six are enough to model weekends. With three, 12 of 30 trends in
# series with weekends were not found.
HARMONICS = 6
PATHS, SEED = 400, 1  # simulated futures, with a fixed seed so that results are repeatable
# The quantiles of the time at which the limit is reached. The interval should contain 90 % of the outcomes. The
# model treats its estimated variances as exact, so its 5 % and 95 % quantiles would be too close together.
# Therefore, 2.5 % and 97.5 % are used.
EARLY, MIDDLE, LATE = 0.025, 0.5, 0.975
SURE = 2.326  # standard deviations; the 99th percentile of a normal distribution
ROUNDS = 50  # the maximum number of iterations of the optimiser; it needs about twenty
PERCENT = 100  # values are scaled to percent, because the optimiser is inaccurate with small numbers
GRAIN = 1e-6  # changes smaller than this fraction of the limit are ignored


@dataclass(frozen=True)
class Trend:
    """The trend of a series. Usage is a fraction of the limit, and times are in blocks from now.

    Attributes:
        drift: The growth per block.
        certain: Whether the series grows, with 99 % confidence.
        chance: The probability that the limit is reached within the forecast period.
        meets: The earliest, the expected and the latest block in which the limit is reached. None means later than
            the period.
        needed: A limit that nearly all simulated futures stay below.
    """

    drift: float
    certain: bool
    chance: float
    meets: tuple[int | None, int | None, int | None]
    needed: float


def trend(values: Sequence[float | None], ahead: int) -> Trend:
    """Return the trend for the next `ahead` blocks. Raises ClusterError if statsmodels is not installed.

    `values` has the usage in each block as a fraction of the limit.
    """
    present = [value for value in values if value is not None]
    if max(present) - min(present) < GRAIN:
        return Trend(0.0, False, 0.0, (None, None, None), max(present))
    with warnings.catch_warnings():
        # warnings about a poor fit are not needed: the interval reflects the uncertainty
        warnings.simplefilter("ignore")
        return fit(values, ahead)


def fit(values: Sequence[float | None], ahead: int) -> Trend:
    """Return the trend of a series that changes."""
    np, components = library()
    weekly = len(values) >= WEEKS * WEEK
    model = components(
        PERCENT * np.array(values, dtype=float),
        level="lldtrend",
        seasonal=BLOCKS_A_DAY,
        stochastic_seasonal=False,
        freq_seasonal=[{"period": WEEK, "harmonics": HARMONICS}] if weekly else None,
        stochastic_freq_seasonal=[False] if weekly else None,
    )
    result = model.fit(disp=False, maxiter=ROUNDS, cov_type="none")
    drift = float(result.states.filtered[-1, 1]) / PERCENT
    deviation = max(float(result.states.filtered_cov[-1, 1, 1]), 0.0) ** 0.5 / PERCENT
    futures = result.simulate(ahead, repetitions=PATHS, anchor="end", rng=SEED).reshape(ahead, PATHS) / PERCENT
    over = futures >= 1
    first = np.where(over.any(axis=0), over.argmax(axis=0), ahead)
    early, middle, late = (
        int(block) if block < ahead else None
        for block in np.quantile(first, [EARLY, MIDDLE, LATE], method="nearest")
    )
    return Trend(
        drift,
        drift > max(GRAIN, SURE * deviation),
        float(over.any(axis=0).mean()),
        (early, middle, late),
        float(np.quantile(futures.max(axis=0), LATE)),
    )


def library() -> tuple[Any, Any]:
    """Return numpy and the model of statsmodels. Raises ClusterError if they are missing."""
    os.environ.setdefault("OPENBLAS_NUM_THREADS", "1")  # threads only slow down work on small matrices
    try:
        import numpy
        from statsmodels.tsa.statespace.structural import UnobservedComponents
    except ImportError:
        raise ClusterError(
            "the library for forecasts is not installed",
            why="statsmodels is optional, because it needs 380 MB",
            hint="in a checkout: scripts/setup forecast; otherwise: pip install 'cluster-toolkit[forecast]'",
        ) from None
    return numpy, UnobservedComponents
