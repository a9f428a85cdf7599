"""Run the programs that write, test and restore snapshots of services (cluster_cli/contract/snapshots.py)."""

import subprocess
import sys

from cluster_node.base.errors import RefusedError

PROGRAMS = "/usr/local/lib/cluster"


def run(program: str, *words: str) -> str:
    """Run a step of a snapshot program and return the output. `program` is a module name. Raises RefusedError."""
    path = f"{PROGRAMS}/{program.replace('.', '-')}"
    done = subprocess.run([sys.executable, "-IB", path, *words], capture_output=True, text=True, check=False)
    if done.returncode != 0:
        lines = done.stderr.strip().splitlines() or [f"{path} {words[0]} ended with code {done.returncode}"]
        raise RefusedError(lines[-1])
    return done.stdout
