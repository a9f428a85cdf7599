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
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from statistics import median

from tests.bench.content import Content, read_contents
from tests.bench.lab import new_nodes, write_topology
from tests.bench.tools import TOOLS, Cluster, Shell, Tool
from tests.bench.usage import Usage, measure

PRESENT, MISSING = "first run, packages present", "first run, packages missing"
# There are two series of runs, and each series starts with new nodes. The outer key says whether the packages are
# preinstalled. Each inner entry maps the name of a run to the load balancing weight of web1 in that run.
SERIES = {
    True: {PRESENT: 1, "no change": 1, "one weight changed": 2},
    False: {MISSING: 1},
}
KINDS = [kind for runs in SERIES.values() for kind in runs]
Usages = Mapping[tuple[str, str], Sequence[Usage]]  # by kind of run and tool


def measure_tool(tool: Tool, contents: dict[int, Sequence[Content]]) -> Iterator[tuple[str, Usage]]:
    """Set up new nodes with a tool, and yield each kind of run with its resource use.

    Args:
        contents: The packages, accounts, files and units to install, keyed by the weight of web1. This function
            fills the dictionary when it measures the first tool, `cluster up`. The other tools read it.
    """
    for with_packages, runs in SERIES.items():
        with new_nodes(tool.folder, with_packages=with_packages) as hosts:
            for kind, weight in runs.items():
                write_topology(tool.folder, weight)
                tool.prepare(contents.get(weight, ()))
                usage = measure(hosts, tool.apply)
                print(f"{tool.name}, {kind}: {usage}", flush=True)
                yield kind, usage
                if weight not in contents:
                    contents[weight] = read_contents(tool.folder)


def format_table(usages: Usages, tools: Sequence[type[Tool]]) -> Iterator[str]:
    """Yield the lines of the result."""
    yield f"{'':20}{'elapsed time':>16}{'processor time':>18}"
    for kind in KINDS:
        yield kind
        for tool in tools:
            wall, own = (format_cell(usages, kind, tool, key) for key in ("wall", "own"))
            yield f"  {tool.name:18}{wall:>16}{own:>18}"
    yield "Processor time includes the nodes. The ratio to the shell script is in brackets."
    yield from format_new_lab(usages)
    if any(usage.busy for samples in usages.values() for usage in samples):
        yield "The machine was busy: other programs used more than a tenth of the processors."


def format_new_lab(usages: Usages) -> Iterator[str]:
    """Yield a comparison of a new lab, whose node image has the packages, with a script that must install them."""
    if (lab := usages.get((PRESENT, Cluster.name))) and (script := usages.get((MISSING, Shell.name))):
        ratio = median(usage.wall for usage in lab) / median(usage.wall for usage in script)
        yield f"Ratio of `cluster up` with packages present to the script with packages missing: {ratio:.2f}"


def format_cell(usages: Usages, kind: str, tool: type[Tool], key: str) -> str:
    """Return the median of a value and its ratio to the shell script's median, or "-" if it was not measured."""
    tool_values, shell_values = (
        [getattr(usage, key) for usage in usages.get((kind, name), ())] for name in (tool.name, Shell.name)
    )
    return (
        f"{median(tool_values):.1f} s ({median(tool_values) / median(shell_values):.2f})"
        if tool_values and shell_values
        else "-"
    )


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


def main(rounds: int, tools: list[type[Tool]]) -> None:
    """Measure the tools `rounds` times. Print the result, even after an error or Ctrl-C."""
    usages = defaultdict(list)
    with tempfile.TemporaryDirectory(prefix="cluster-bench-") as temp_dir:
        os.environ |= {"XDG_STATE_HOME": f"{temp_dir}/state", "XDG_CONFIG_HOME": f"{temp_dir}/config"}
        folder = Path(temp_dir) / "bench"
        folder.mkdir()
        contents: dict[int, Sequence[Content]] = {}
        try:
            for tool in tools * rounds:
                for kind, usage in measure_tool(tool(folder), contents):
                    usages[kind, tool.name].append(usage)
        finally:
            print("", *format_table(usages, tools), sep="\n")


if __name__ == "__main__":
    main(int(sys.argv[1]) if len(sys.argv) > 1 else 2, select_tools(sys.argv[2:]))
