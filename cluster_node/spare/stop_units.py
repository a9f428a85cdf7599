"""Stop a database's systemd units on a node that has left the database. The argument is a JSON list of units.

The program prints the units that it stopped. If the server accepts writes that other nodes replicate, the program
stops nothing and exits with code 1.
"""

import json
import os
import subprocess
import sys

REPLICATION_PROGRAM = "/usr/local/lib/cluster/replication"  # exists if the node's database had replicas


def main() -> None:
    """Stop the units that the argument lists."""
    units = json.loads(sys.argv[1])
    if any(map(is_in_use, units)) and is_primary():
        sys.exit("its server accepts writes. Next: move the writes to another node with `cluster switchover`")
    stopped = []
    for unit in filter(is_in_use, units):  # checked one by one, because stopping one unit can stop another
        subprocess.run(["systemctl", "-q", "disable", "--now", unit], check=True)
        stopped.append(unit)
    if stopped:
        print(json.dumps(stopped))


def is_in_use(unit: str) -> bool:
    """Return whether a unit is active or starts at boot. An alias of another unit does not count."""
    active = subprocess.run(["systemctl", "-q", "is-active", unit], check=False).returncode == 0
    result = subprocess.run(
        ["systemctl", "is-enabled", unit], capture_output=True, text=True, errors="replace", check=False
    )
    return active or result.stdout.strip() in ("enabled", "enabled-runtime")


def is_primary() -> bool:
    """Return whether the server is a primary, even if `cluster db fence` has made it read-only."""
    if not os.path.exists(REPLICATION_PROGRAM):
        return False
    result = subprocess.run(
        ["python3", REPLICATION_PROGRAM, "look"], capture_output=True, text=True, errors="replace", check=False
    )
    state = json.loads(result.stdout) if result.returncode == 0 else {}
    is_source = state.get("running") and not state.get("blank") and not state.get("follows")
    return bool(is_source and (state.get("master") or not state.get("read_only")))
