"""Measure the compute nodes and the links between them with jobs, and find the slow ones."""

import json
from collections.abc import Sequence
from itertools import combinations
from statistics import median_high
from typing import Any

from cluster_cli.base.caller import tell
from cluster_cli.contract.document import Document
from cluster_cli.contract.host import Host
from cluster_cli.control.hooks import JobBench
from cluster_cli.nodes import ssh
from cluster_cli.runs.run import Run
from cluster_cli.services.slurm.status import STATUS
from cluster_cli.topology.model import Topology
from cluster_node.slurm.bench import JOB_MINUTES
from cluster_node.slurm.tools import COMMAND

Row = dict[str, Any]
ALL_PAIRS_UP_TO = 8
SLOW_NODE, SLOW_LINK = 0.8, 0.5  # as a share of the median speed; links vary more


def pairs(topology: Topology, nodes: Sequence[str]) -> list[tuple[str, str]]:
    """Return the pairs to measure. A job spans one partition. In a large one, each node meets four others."""
    assert topology.slurm
    found: list[tuple[str, str]] = []
    for partition in topology.slurm.partitions.values():
        ring = [node for node in nodes if node in partition.nodes]
        near = [(node, ring[(index + step) % len(ring)]) for index, node in enumerate(ring) for step in (1, 2)]
        found += combinations(ring, 2) if len(ring) <= ALL_PAIRS_UP_TO else near
    return list({frozenset(pair): pair for pair in found}.values())


def mark_slow(rows: Sequence[Row], speeds: Sequence[Sequence[float]], limit: float) -> None:
    """Set `slow` in each row that has a speed below `limit` times the median of that kind of speed."""
    medians = [median_high(column) for column in zip(*speeds, strict=True)]
    for row, own in zip(rows, speeds, strict=True):
        row["slow"] = any(value < limit * middle for value, middle in zip(own, medians, strict=True))


def judge(nodes: Sequence[Row], links: Sequence[Row]) -> None:
    """Mark the slow nodes and links. Nodes are compared by their speed for each core."""
    nodes, links = ([row for row in rows if not row["error"]] for rows in (nodes, links))
    mark_slow(nodes, [[row["gflops"] / row["cores"]] for row in nodes], SLOW_NODE)
    mark_slow(links, [[row["mb_per_second"], 1 / row["latency_us"]] for row in links], SLOW_LINK)


def run_job(host: Host, step: str, what: str) -> Row:
    """Run a step of the node's program, and return its figures or its error."""
    done = ssh.run(host, f"{COMMAND} {step}", timeout=60 * JOB_MINUTES + 300)
    error = (done.err.strip().rpartition("\n")[2] or f"exit code {done.rc}") if done.rc else ""
    tell(f"{what}: {error or 'measured'}")
    return {**({} if error else json.loads(done.out)), "error": error, "slow": False}


def measure(run: Run, nodes: Sequence[str], size: int) -> Row:
    """Measure these nodes and their links. Nodes that share this machine's processors take turns."""
    workspace = run.workspace

    def run_hpl(host: Host) -> Row:
        return {"node": host.name, **run_job(host, f"hpl {size}", host.name)}

    with run.stage("hpl", "HPL on each node"):
        hosts, in_turn = [workspace.host(node) for node in nodes], workspace.topology.traits.builds_images
        rows = list(map(run_hpl, hosts) if in_turn else ssh.on_all(hosts, run_hpl).values())
    with run.stage("links", "MPI between pairs of nodes"):
        links = [
            {"nodes": [first, second], **run_job(workspace.host(first), f"link {second}", f"{first} to {second}")}
            for first, second in pairs(workspace.topology, nodes)
        ]
    judge(rows, links)
    return {"nodes": rows, "links": links}


def targets(topology: Topology) -> dict[str, tuple[str, tuple[str, ...]]]:
    """Return a target for all compute nodes, and one for each partition if there are several."""
    assert topology.slurm
    partitions = topology.slurm.partitions if len(topology.slurm.partitions) > 1 else {}
    return {"slurm": ("all compute nodes", topology.slurm.compute_nodes)} | {
        f"slurm/{name}": (f"the nodes of partition {name}", it.nodes) for name, it in partitions.items()
    }


def states(document: Document) -> dict[str, str]:
    """Return the state of each compute node."""
    return {node: row["state"] or "unknown" for node, row in STATUS.of(document)["nodes"].items()}


BENCH = JobBench(targets, states, measure)
