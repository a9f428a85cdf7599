"""The last runs of `cluster`, which monitoring nodes store."""

from collections.abc import Mapping

from cluster_cli.base.outcome import Outcome
from cluster_cli.base.run_results import RECENT_RUNS
from cluster_cli.services.monitoring.firing_alerts import Row

RUNS = "/var/lib/cluster/runs.json"  # written by control machines
QUESTION = f"cat {RUNS}"


def recent_runs(answers: Mapping[str, Outcome]) -> list[Row]:
    """Return the last runs that monitoring nodes report, newest first. `answers` has each node's answer."""
    none: list[Row] = []  # the answer of a node that has stored no run yet
    by_name = {row["run"]: row for answer in answers.values() for row in answer.json(none)}
    return [by_name[name] for name in sorted(by_name, reverse=True)[:RECENT_RUNS]]
