"""The commands whose figures are on the page docs/explanation/figures.md."""

import sys

from tests.bench.test_node_loss import TARGETS

PYTEST = (sys.executable, "-m", "pytest", "-s", "-p", "no:cacheprovider")
ENVIRONMENT = {"CLUSTER_DRILL": "1", "CLUSTER_BACKUP_MB": "1000"}  # no shortcuts, and a database of 1 GB


def drill(module: str, selection: str) -> tuple[str, ...]:
    """Return the command that runs some tests of an end-to-end module."""
    return (*PYTEST, f"tests/e2e/test_{module}.py", "-k", selection)


MEASUREMENTS: dict[str, tuple[str, ...]] = {
    "tools": ("scripts/bench", "1"),
    "growth": (sys.executable, "-m", "tests.bench.growth"),
    "rendering": (sys.executable, "-m", "tests.bench.rendering"),
    "address": drill("faults", "its_holder_is_killed"),
    **{name: (*PYTEST, f"tests/bench/test_node_loss.py::test_a_node_loses_power[{name}]") for name in TARGETS},
    "lvs": drill("lvs", "loss_of_their_director or compared_with_haproxy"),
    "sites": drill("sites", "a_site_is_lost and galera-0"),
    "backup": drill("backup", "duration_and_size or downtime_of_a_restore"),
    "stores": drill("backup_stores", "speed"),
    "monitoring": drill("alerts", "is_cheap"),
}
