"""Measure one round of the comparison: each kind of run with each tool.

The speed of a machine can change within minutes. So all tools do one kind of run before the next kind begins.
"""

from collections.abc import Iterator, Sequence

from cluster_cli.contract.host import Host
from tests.bench.content import Content, read_contents
from tests.bench.lab import INITIAL_WEIGHT, new_nodes, reset_nodes, write_topology
from tests.bench.tools import Tool
from tests.bench.usage import Usage, measure

PRESENT, MISSING = "first run, packages present", "first run, packages missing"
NO_CHANGE, ONE_CHANGE = "no change", "one weight changed"
KINDS = (PRESENT, MISSING, NO_CHANGE, ONE_CHANGE)
Run = tuple[str, str]  # the kind of run, and the name of the tool
Round = dict[Run, Usage]


def measure_round(tools: Sequence[Tool]) -> Iterator[tuple[Run, Usage]]:
    """Yield each run with its resource use. The first tool must be `cluster up`."""
    yield from first_runs(tools, PRESENT)
    yield from first_runs(tools, MISSING)
    yield from later_runs(tools)


def first_runs(tools: Sequence[Tool], kind: str) -> Iterator[tuple[Run, Usage]]:
    """Let each tool set up new nodes."""
    contents: Sequence[Content] = ()
    for tool in tools:
        with new_nodes(tool.folder, with_packages=kind == PRESENT) as hosts:
            tool.prepare(contents)
            yield (kind, tool.name), measure(hosts, tool.apply)
            contents = contents or read_contents(tool.folder)


def later_runs(tools: Sequence[Tool]) -> Iterator[tuple[Run, Usage]]:
    """Run each tool without a change, and then with one change. All tools use the same nodes."""
    folder = tools[0].folder
    with new_nodes(folder, with_packages=True) as hosts:
        for kind, weight in ((NO_CHANGE, INITIAL_WEIGHT), (ONE_CHANGE, INITIAL_WEIGHT + 1)):
            contents: Sequence[Content] = ()
            for tool in tools:
                usages = [later_run(tool, hosts, contents, weight) for _ in range(tool.later_run_count)]
                yield (kind, tool.name), median_run(usages)
                contents = contents or read_contents(folder)


def later_run(tool: Tool, hosts: Sequence[Host], contents: Sequence[Content], weight: int) -> Usage:
    """Reset the nodes to the initial weight, and measure a run that applies `weight`."""
    reset_nodes(tool.folder)
    write_topology(tool.folder, weight)
    tool.prepare(contents)
    return measure(hosts, tool.apply)


def median_run(usages: Sequence[Usage]) -> Usage:
    """Return the run with the median elapsed time."""
    return sorted(usages, key=lambda usage: usage.wall)[len(usages) // 2]
