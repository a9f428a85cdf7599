"""Runs of `cluster drill`, and what a killed one leaves on the nodes."""

import os
import random
import re
import signal
import time

from ..conftest import Stack
from .command import Done, cluster, start, wait_for

LEFT_SECONDS = 60  # time limit for the nodes to clean up after a killed drill
REMAINS = (
    "systemctl is-active cluster-drill | grep -v inactive; nft list tables | grep cluster_drill; "
    "ls -d /run/cluster-drill 2>/dev/null; true"
)


def drill(stack: Stack, *words: str) -> Done:
    """Run drills, and print what clients noticed."""
    done = cluster("drill", *words, "-C", stack.folder, "-o", "json", timeout=1800)
    for row in done.json.get("drills", ()):
        worst = max((client["outage"] for client in row["clients"]), default=0)
        print(f"{row['drill']}: {row['verdict']}, longest outage {worst:g} s {row['reasons']}")
    return done


def kill_drill(stack: Stack, name: str, seed: int) -> None:
    """Kill a drill at a random moment of its fault, and wait until nothing of it is left."""
    process = start("drill", name, "-C", stack.folder, "--plain")
    assert process.stderr
    nodes = re.compile(rf" ({'|'.join(stack.workspace.topology.nodes)}) ")
    assert any(nodes.search(line) for line in process.stderr), f"{name} ended before its fault"
    time.sleep(random.Random(seed).uniform(0, 5))
    os.killpg(process.pid, signal.SIGKILL)
    process.communicate(timeout=60)
    seconds = wait_for("nothing to be left", lambda: clean(stack), LEFT_SECONDS, every=1)
    print(f"{name}, killed: nothing left after {seconds:.0f} s")


def clean(stack: Stack) -> bool:
    """Return whether all nodes run without a fault, and the cluster is healthy."""
    return stack.status()["healthy"] and not any(
        stack.on(node, REMAINS) for node in stack.workspace.topology.nodes
    )
