"""Stop the units of a database on a node that is no longer part of it. The argument is a JSON list of units.

Prints the stopped units. Fails with exit code 1, and stops nothing, if the server takes writes that other nodes
replicate.
"""

import json
import os
import subprocess
import sys

REPLICATION = "/usr/local/lib/cluster/replication"  # installed if the node was part of a database with replicas


def main() -> None:
    """Stop the units in the argument."""
    units = json.loads(sys.argv[1])
    if any(map(is_in_use, units)) and takes_writes():
        sys.exit("its server takes writes. Next: move them to another node with cluster switchover")
    stopped = []
    for unit in filter(is_in_use, units):  # checked one by one, because stopping one unit can stop another
        subprocess.run(["systemctl", "-q", "disable", "--now", unit], check=True)
        stopped.append(unit)
    if stopped:
        print(json.dumps(stopped))


def is_in_use(unit: str) -> bool:
    """Return whether a unit is active, or starts at boot. An alias of another unit does not count."""
    active = subprocess.run(["systemctl", "-q", "is-active", unit], check=False).returncode == 0
    done = subprocess.run(["systemctl", "is-enabled", unit], capture_output=True, text=True, check=False)
    return active or done.stdout.strip() in ("enabled", "enabled-runtime")


def takes_writes() -> bool:
    """Return whether the server is a primary, even if it is fenced and therefore read-only."""
    if not os.path.exists(REPLICATION):
        return False
    done = subprocess.run(["python3", REPLICATION, "look"], capture_output=True, text=True, check=False)
    state = json.loads(done.stdout) if done.returncode == 0 else {}
    is_source = state.get("running") and not state.get("blank") and not state.get("follows")
    return bool(is_source and (state.get("master") or not state.get("read_only")))
