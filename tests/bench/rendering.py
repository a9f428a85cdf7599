"""Measure the time and memory that validating and rendering a large topology need. No lab is created.

Usage: .venv/bin/python -m tests.bench.rendering [NODES ...]. Each NODES is a cluster size; the default sizes are
100 and 1000. Each round runs in a new process, so its time includes the start of Python and the imports.
"""

import subprocess
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path
from statistics import median
from time import monotonic

from tests.figures import report
from tests.unit.render.fleet import fleet

ROUNDS = 5
# Renders the inventory of a topology, and prints the peak memory of its own process in KiB.
PROGRAM = """
import resource, sys
from cluster_cli.render.inventory_file import format_inventory
from cluster_cli.render.workspace import Workspace
format_inventory(Workspace.open(sys.argv[1]).inventory)
print(resource.getrusage(resource.RUSAGE_SELF).ru_maxrss)
"""


def measure_round(topology: Path) -> tuple[float, float]:
    """Validate and render a topology. Return the elapsed seconds and the peak memory in MB."""
    start_time = monotonic()
    kibibytes = int(subprocess.check_output([sys.executable, "-c", PROGRAM, topology]))
    return monotonic() - start_time, kibibytes * 1024 / 1e6


def main(sizes: Sequence[int]) -> None:
    """Print the median time and the highest peak memory for each size."""
    with tempfile.TemporaryDirectory(prefix="cluster-rendering-") as temp_dir:
        topology = Path(temp_dir) / "topology.yml"
        for nodes in sizes:
            topology.write_text(fleet(nodes))
            seconds, megabytes = zip(*(measure_round(topology) for _ in range(ROUNDS)), strict=True)
            report(f"time, {nodes} nodes", median(seconds), "s")
            report(f"memory, {nodes} nodes", max(megabytes), "MB")


if __name__ == "__main__":
    main([int(word) for word in sys.argv[1:]] or [100, 1000])
