"""Run the programs that write, test and restore service snapshots (see cluster_cli/contract/snapshots.py)."""

import subprocess
import sys

from cluster_node.base.errors import RefusedError

PROGRAMS_DIR = "/usr/local/lib/cluster"


def run(program: str, *args: str) -> str:
    """Run a step of a snapshot program and return the output. `program` is a module name. Raises RefusedError."""
    path = f"{PROGRAMS_DIR}/{program.replace('.', '-')}"
    command = [sys.executable, "-IB", path, *args]
    result = subprocess.run(command, capture_output=True, text=True, errors="replace", check=False)
    if result.returncode != 0:
        lines = result.stderr.strip().splitlines() or [f"{path} {args[0]} exited with code {result.returncode}"]
        raise RefusedError(lines[-1])
    return result.stdout
