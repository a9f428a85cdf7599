"""Compare `cluster up` with other tools: two kinds of first run, a run without changes, and a small change.

Usage: python -m tests.bench [ROUNDS [TOOL...]]

The first run is measured with and without preinstalled packages. The small change is a new load balancing weight.

Each tool sets up the seven nodes of inventories/lab. `cluster up` runs first, and the other tools then
install the same packages, accounts, files and units. The time to create the containers is not counted. These
differences between the tools remain:

- Only `cluster up` and `ansible-playbook` check the configuration, change redundant nodes one at a time, and wait
  until services respond. Only `cluster up` verifies the nodes.
- The shell script does everything again in each run, and restarts all services.
"""

import os
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

from tests.bench.rounds import Round, measure_round
from tests.bench.table import format_table
from tests.bench.tools import TOOLS, Cluster, Shell, Tool
from tests.figures import report


def select_tools(names: Sequence[str]) -> list[type[Tool]]:
    """Return the named tools, or all if there are no names. `cluster up` and the shell script always run."""
    available = [tool.name.split()[0] for tool in TOOLS]
    if unknown := sorted(set(names) - set(available)):
        sys.exit(f"unknown tool {unknown[0]}; choose from {', '.join(available)}")
    return [
        tool
        for tool, name in zip(TOOLS, available, strict=True)
        if name in (names or available) or tool in (Cluster, Shell)
    ]


def main(round_count: int, tools: list[type[Tool]]) -> None:
    """Measure the tools `round_count` times. Print the result, even after an error or Ctrl-C."""
    rounds: list[Round] = [{} for _ in range(round_count)]
    with tempfile.TemporaryDirectory(prefix="cluster-bench-") as temp_dir:
        os.environ |= {"XDG_STATE_HOME": f"{temp_dir}/state", "XDG_CONFIG_HOME": f"{temp_dir}/config"}
        folder = Path(temp_dir) / "bench"
        folder.mkdir()
        try:
            for usages in rounds:
                for (kind, name), usage in measure_round([tool(folder) for tool in tools]):
                    report(f"{name}, {kind}", usage.wall, "s")
                    usages[kind, name] = usage
        finally:
            print("", *format_table(rounds, [tool.name for tool in tools]), sep="\n")


if __name__ == "__main__":
    main(int(sys.argv[1]) if len(sys.argv) > 1 else 2, select_tools(sys.argv[2:]))
