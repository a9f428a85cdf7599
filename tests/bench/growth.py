"""Measure how the cost of a run grows with the number of nodes.

Usage: .venv/bin/python -m tests.bench.growth [NODES ...]. Each NODES is a cluster size; the default sizes are
10 and 40. Two of the nodes are load balancers, and the rest are web servers. All sizes are measured in the same
lab, which gets more nodes for each size.
"""

import os
import sys
import tempfile
from collections.abc import Sequence
from functools import partial
from pathlib import Path
from statistics import median

from cluster_cli.render.workspace import Workspace
from tests.bench.tools import BIN, run_checked
from tests.bench.usage import measure
from tests.figures import report

TOPOLOGY = """name: growth
provider: podman
network: {subnet: 10.89.42.0/24}
nodes: {"lb[1:2]": {}, "web[01:LAST]": {}}
time: {servers: [lb1, lb2]}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips: [{address: 10.89.42.250, prefer: lb1}]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: ["web[01:LAST]"], port: 80}}
web: {shop: {nodes: ["web[01:LAST]"]}}
"""
BALANCERS = 2
ROUNDS = 3
COMMANDS = ("plan", "up")


def measure_size(folder: Path, nodes: int) -> None:
    """Bring the lab to this number of nodes, and report the median times of runs without changes."""
    (folder / "topology.yml").write_text(TOPOLOGY.replace("LAST", f"{nodes - BALANCERS:02}"))
    run_checked(BIN / "cluster", "up", folder, "--yes")
    hosts = Workspace.open(folder).inventory.hosts
    for command in COMMANDS:
        run = partial(run_checked, BIN / "cluster", *command.split(), folder)
        usages = [measure(hosts, run) for _ in range(ROUNDS)]
        wall, cpu_time = median(usage.wall for usage in usages), median(usage.own for usage in usages)
        report(f"{command}, {nodes} nodes", wall, "s")
        report(f"{command}, {nodes} nodes: processor time", cpu_time, "s")


def main(sizes: Sequence[int]) -> None:
    """Measure all sizes, and remove the lab."""
    with tempfile.TemporaryDirectory(prefix="cluster-growth-") as temp_dir:
        os.environ |= {"XDG_STATE_HOME": f"{temp_dir}/state", "XDG_CONFIG_HOME": f"{temp_dir}/config"}
        folder = Path(temp_dir) / "growth"
        folder.mkdir()
        try:
            for nodes in sorted(sizes):
                measure_size(folder, nodes)
        finally:
            run_checked(BIN / "cluster", "down", folder, "--yes")


if __name__ == "__main__":
    main([int(word) for word in sys.argv[1:]] or [10, 40])
