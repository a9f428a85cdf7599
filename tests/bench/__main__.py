"""Compare tools in a first run, a run without changes, and a run with one changed weight.

Usage: python -m tests.bench [ROUNDS]. All tools set up the same four nodes, one after the other.
`cluster up` is first. The other tools install the accounts, files and units that it created. The node image
includes all packages. These differences remain:

- Only `cluster up` and `ansible-playbook` check the configuration, change redundant nodes one at a time, and wait
  until services answer. Only `cluster up` verifies the nodes.
- The shell script does everything again in each run, and restarts all services.
"""

import os
import sys
import tempfile
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from statistics import median

from cluster_cli.render.workspace import Workspace
from tests.bench.content import Content, read
from tests.bench.tools import BIN, TOOLS, Shell, Tool, call
from tests.bench.usage import Usage, measure

TOPOLOGY = """name: bench
provider: podman
lab: {release: trixie}
network: {subnet: 10.89.43.0/24}
nodes: {lb1: {}, lb2: {}, web1: {weight: WEIGHT}, web2: {}}
time: {servers: [lb1, lb2]}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips: [{address: 10.89.43.100, prefer: lb1}]
    frontends: {shop: {bind: 80, backend: shop}, secure: {bind: 443, backend: shop, tls: {}}}
    backends: {shop: {nodes: [web1, web2], port: 80}}
web: {shop: {nodes: [web1, web2]}}
"""
KINDS = ("first run", "no change", "one weight changed")
Usages = Mapping[tuple[str, str], Sequence[Usage]]  # by kind and tool


def write_topology(folder: Path, weight: int) -> None:
    """Write the topology, with `weight` as the weight of web1."""
    (folder / "topology.yml").write_text(TOPOLOGY.replace("WEIGHT", str(weight)))


@contextmanager
def new_nodes(folder: Path) -> Iterator[None]:
    """Create the nodes, and remove them at the end."""
    write_topology(folder, 1)
    call(BIN / "cluster", "up", folder, "--yes", "--only", "lab")
    try:
        yield
    finally:
        call(BIN / "cluster", "down", folder, "--yes")


def runs_of(tool: Tool, contents: dict[int, Sequence[Content]]) -> Iterator[tuple[str, Usage]]:
    """Set up new nodes with a tool, and yield each kind of run with its resource use.

    Args:
        contents: What the nodes should have, keyed by the weight of web1. The first tool's runs fill this in.
    """
    with new_nodes(tool.folder):
        hosts = Workspace.open(tool.folder).inventory.hosts
        for kind, weight in zip(KINDS, (1, 1, 2), strict=True):
            write_topology(tool.folder, weight)
            tool.prepare(contents.get(weight, ()))
            usage = measure(hosts, tool.apply)
            print(f"{tool.name}, {kind}: {usage}", flush=True)
            yield kind, usage
            if weight not in contents:
                contents[weight] = read(tool.folder)


def table(usages: Usages) -> Iterator[str]:
    """Yield the lines of the result."""
    yield f"{'':18}" + "".join(f"{kind:>32}" for kind in KINDS)
    for tool in TOOLS:
        cells = (f"{cell(usages, kind, tool, 'wall')}, {cell(usages, kind, tool, 'own')}" for kind in KINDS)
        yield f"{tool.name:18}" + "".join(f"{text:>32}" for text in cells)
    yield "time, and processor time of the tool and the nodes; in brackets: ratio to the shell script"
    if any(usage.busy for found in usages.values() for usage in found):
        yield "busy machine: other programs used more than a tenth of the processors"


def cell(usages: Usages, kind: str, tool: type[Tool], key: str) -> str:
    """Return the median of a value, and its ratio to that of the shell script; "-" if it was not measured."""
    own, shell = (
        [getattr(each, key) for each in usages.get((kind, name), ())] for name in (tool.name, Shell.name)
    )
    return f"{median(own):.1f} s ({median(own) / median(shell):.1f})" if own and shell else "-"


def main(rounds: int) -> None:
    """Measure all tools `rounds` times. Print the result, also after an error or Ctrl-C."""
    usages = defaultdict(list)
    with tempfile.TemporaryDirectory(prefix="cluster-bench-") as place:
        os.environ |= {"XDG_STATE_HOME": f"{place}/state", "XDG_CONFIG_HOME": f"{place}/config"}
        folder = Path(place) / "bench"
        folder.mkdir()
        contents: dict[int, Sequence[Content]] = {}
        try:
            for tool in TOOLS * rounds:
                for kind, usage in runs_of(tool(folder), contents):
                    usages[kind, tool.name].append(usage)
        finally:
            print("", *table(usages), sep="\n")


if __name__ == "__main__":
    main(int(sys.argv[1]) if len(sys.argv) > 1 else 2)
