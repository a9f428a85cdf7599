"""Validate the window for security updates."""

from collections.abc import Iterator
from math import ceil

from cluster_cli.contract.service import Cluster
from cluster_cli.contract.turns import MIN_SLOT_MINUTES, MINUTES_PER_DAY, slot_count, slot_numbers, window_minutes
from cluster_cli.topology.problems import Problem

MAX_NIGHTS = 7  # no node waits longer for its turn


def window_fits_all_slots(cluster: Cluster) -> Iterator[Problem]:
    """Report an update window in which the nodes need more than a week for their turns."""
    topology = cluster.topology
    if not topology.hardening.enabled or not topology.hardening.updates.enabled:
        return
    turns = slot_count(slot_numbers(topology, cluster.services))
    min_minutes = ceil(turns / MAX_NIGHTS) * MIN_SLOT_MINUTES
    if window_minutes(topology) < min_minutes:
        message = f"is too short: redundant nodes need {turns} turns to update, which takes more than a week"
        extend_hint = f"set `span: {min_minutes}m` or more"
        hint = extend_hint if min_minutes <= MINUTES_PER_DAY else "disable `updates`, and install updates by hand"
        yield Problem(("hardening", "updates", "span"), message, hint)
