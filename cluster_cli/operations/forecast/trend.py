"""Estimate the trend in a series, and when the series will reach its limit.

statsmodels fits a structural time series model with three parts. The first is a level that has a constant drift
and also changes randomly. The second is a fixed daily and weekly cycle, and the third is noise. If a series grows
in steps or as a sawtooth, the model attributes this to large random changes. The drift is then uncertain, so no
false trend is reported. Missing values are allowed.

Time is counted in "blocks" of equal length, and a series has one value for each block (see history.py).

See Harvey, "Forecasting, Structural Time Series Models and the Kalman Filter", 1989, chapters 2 and 4, and the
"local linear deterministic trend" in statsmodels' UnobservedComponents.
"""

import os
import warnings
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.forecast.history import BLOCKS_PER_DAY

BLOCKS_PER_WEEK = 7 * BLOCKS_PER_DAY
MIN_WEEKS = 2  # weeks of history that are needed to distinguish a weekly cycle from a trend
# The number of harmonics in the weekly cycle. Six are enough to model weekends. With three, the model missed the
# trend in 12 of 30 series with a weekend pattern.
HARMONICS = 6
SIMULATIONS, SEED = 400, 1  # the number of simulated futures; the fixed seed makes the results repeatable
# The quantiles of the time at which the limit is reached. The interval from the early to the late quantile should
# contain 90 % of the real outcomes. That would suggest the 5 % and 95 % quantiles. But the model treats its
# estimated variances as exact, which makes its intervals too narrow. Therefore, 2.5 % and 97.5 % are used.
EARLY_QUANTILE, MEDIAN, LATE_QUANTILE = 0.025, 0.5, 0.975
CONFIDENCE_Z_SCORE = 2.326  # standard deviations; the 99th percentile of a normal distribution
MAX_ITERATIONS = 50  # the maximum number of iterations of the optimiser; it needs about twenty
PERCENT = 100  # values are scaled to percent, because the optimiser is inaccurate with small numbers
MIN_CHANGE = 1e-6  # changes smaller than this fraction of the limit are ignored


@dataclass(frozen=True)
class Trend:
    """The trend of a series. Usage is a fraction of the limit, and times are in blocks from now.

    Attributes:
        drift: The growth per block.
        is_growing: Whether the series grows, with 99 % confidence.
        probability: The probability that the limit is reached within the forecast period.
        limit_blocks: The earliest, the expected and the latest block in which the limit is reached. A block is
            None if it lies after the forecast period.
        needed_limit: A limit that is high enough for nearly all of the simulated futures.
    """

    drift: float
    is_growing: bool
    probability: float
    limit_blocks: tuple[int | None, int | None, int | None]
    needed_limit: float


def estimate_trend(values: Sequence[float | None], blocks_ahead: int) -> Trend:
    """Return the trend for the next `blocks_ahead` blocks. Raises ClusterError if statsmodels is missing.

    `values` has the usage in each block as a fraction of the limit.
    """
    present = [value for value in values if value is not None]
    if max(present) - min(present) < MIN_CHANGE:
        return Trend(0.0, False, 0.0, (None, None, None), max(present))
    with warnings.catch_warnings():
        # warnings about a poor fit are not needed, because the interval reflects the uncertainty
        warnings.simplefilter("ignore")
        return fit_trend(values, blocks_ahead)


def fit_trend(values: Sequence[float | None], blocks_ahead: int) -> Trend:
    """Fit the model to a series that is not constant, and return its trend."""
    np, model_class = import_libraries()
    has_weekly_cycle = len(values) >= MIN_WEEKS * BLOCKS_PER_WEEK
    model = model_class(
        PERCENT * np.array(values, dtype=float),
        level="lldtrend",
        seasonal=BLOCKS_PER_DAY,
        stochastic_seasonal=False,
        freq_seasonal=[{"period": BLOCKS_PER_WEEK, "harmonics": HARMONICS}] if has_weekly_cycle else None,
        stochastic_freq_seasonal=[False] if has_weekly_cycle else None,
    )
    result = model.fit(disp=False, maxiter=MAX_ITERATIONS, cov_type="none")
    drift = float(result.states.filtered[-1, 1]) / PERCENT
    deviation = max(float(result.states.filtered_cov[-1, 1, 1]), 0.0) ** 0.5 / PERCENT
    futures = simulate_futures(result.filter_results, blocks_ahead) / PERCENT
    over_limit = futures >= 1
    first_over_limit = np.where(over_limit.any(axis=0), over_limit.argmax(axis=0), blocks_ahead)
    early, middle, late = (
        int(block) if block < blocks_ahead else None
        for block in np.quantile(first_over_limit, [EARLY_QUANTILE, MEDIAN, LATE_QUANTILE], method="nearest")
    )
    return Trend(
        drift,
        drift > max(MIN_CHANGE, CONFIDENCE_Z_SCORE * deviation),
        float(over_limit.any(axis=0).mean()),
        (early, middle, late),
        float(np.quantile(futures.max(axis=0), LATE_QUANTILE)),
    )


def simulate_futures(fitted: Any, blocks_ahead: int) -> Any:
    """Return random continuations of a series, as an array of shape (blocks_ahead, SIMULATIONS).

    `fitted` has the output of the Kalman filter and the model's matrices. All futures advance together, because
    statsmodels' `simulate` computes one at a time, which takes longer than fitting the model.
    """
    np, _ = import_libraries()
    rng = np.random.default_rng(SEED)
    mean, covariance = fitted.predicted_state[:, -1], fitted.predicted_state_cov[:, :, -1]
    states = rng.multivariate_normal(mean, covariance, size=SIMULATIONS).T
    noise, level_changes = rng.standard_normal((SIMULATIONS, 2, blocks_ahead)).transpose(1, 2, 0)
    futures = noise * fitted.obs_cov.item() ** 0.5
    for future, level_change in zip(futures, level_changes * fitted.state_cov.item() ** 0.5, strict=True):
        future += fitted.design[0, :, 0] @ states
        states = fitted.transition[:, :, 0] @ states
        states[0] += level_change  # the level is the only state that changes randomly
    return futures


def import_libraries() -> tuple[Any, Any]:
    """Return numpy and statsmodels' model class. Raises ClusterError if they are missing."""
    os.environ.setdefault("OPENBLAS_NUM_THREADS", "1")  # threads only slow down work on small matrices
    try:
        import numpy
        from statsmodels.tsa.statespace.structural import UnobservedComponents
    except ImportError:
        raise ClusterError(
            "the library for forecasts is not installed",
            why="statsmodels is optional, because it needs 380 MB",
            hint="in a checkout, run `scripts/setup forecast`. "
            "Otherwise, run `pip install 'cluster-toolkit[forecast]'`",
        ) from None
    return numpy, UnobservedComponents
