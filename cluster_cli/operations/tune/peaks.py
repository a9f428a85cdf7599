"""Forecast how many web servers the busiest hours ahead will need."""

from collections.abc import Sequence
from math import ceil

from cluster_cli.operations.forecast.findings import LIKELY_PROBABILITY, MIN_HISTORY_BLOCKS, MIN_KNOWN_FRACTION
from cluster_cli.operations.forecast.history import BLOCK_SECONDS, HISTORY_BLOCKS, block_values
from cluster_cli.operations.forecast.trend import estimate_trend
from cluster_cli.operations.tune.metrics import read_range
from cluster_cli.render.workspace import Workspace

Peaks = Sequence[float | None]  # for each block of time, the work at its peak, in fully busy servers


def added_prefix(name: str) -> str:
    """Return how the names begin of the servers that tuning adds to a site."""
    return f"{name[:30].rstrip('-')}-auto"


def read_peaks(workspace: Workspace, name: str) -> Peaks:
    """Return the past peaks of a site. Servers that tuning has deleted count, too."""
    nodes = "|".join((*workspace.topology.web[name].nodes, f"{added_prefix(name)}[0-9]+"))
    idle = f'avg by (instance) (rate(node_cpu_seconds_total{{mode="idle",instance=~"{nodes}"}}[20m]))'
    now, values = read_range(
        workspace, f"max_over_time(sum(1 - {idle})[PERIOD:20m])", BLOCK_SECONDS, HISTORY_BLOCKS
    )
    return block_values(values, now)


def has_history(peaks: Peaks) -> bool:
    """Return whether there are enough peaks for a forecast."""
    known = sum(peak is not None for peak in peaks)
    return len(peaks) >= MIN_HISTORY_BLOCKS and known >= MIN_KNOWN_FRACTION * len(peaks)


def will_exceed(peaks: Peaks, capacity: float, seconds: float) -> bool:
    """Return whether a peak is likely to exceed `capacity`. Raises ClusterError without the statistics library."""
    fractions = [None if peak is None else peak / capacity for peak in peaks]
    return estimate_trend(fractions, ceil(seconds / BLOCK_SECONDS)).probability >= LIKELY_PROBABILITY
