"""Run the programs that write, test and restore service snapshots (see cluster_cli/contract/snapshots.py)."""

import subprocess
import sys

from cluster_node.base.errors import RefusedError

PROGRAMS_DIR = "/usr/local/lib/cluster"


def command(program: str, *args: str) -> list[str]:
    """Return the command line for a step of a program. `program` is a module name."""
    return [sys.executable, "-IB", f"{PROGRAMS_DIR}/{program.replace('.', '-')}", *args]


def run(program: str, *args: str) -> str:
    """Run a step of a program and return the output. Raises RefusedError."""
    result = subprocess.run(command(program, *args), capture_output=True, text=True, errors="replace", check=False)
    if result.returncode != 0:
        lines = result.stderr.strip().splitlines() or [f"{program} {args[0]} exited with code {result.returncode}"]
        raise RefusedError(lines[-1])
    return result.stdout
