"""Print this Galera node's state as JSON.

The exit code is 1 if a running server refuses root's login, or if the last transaction of a stopped server cannot
be determined (Galera's documentation, "Crash Recovery").

The output has the keys:
    running: Whether the server's unit is active or starting.
    alone: Whether the server runs with Galera turned off.
    status: The value of wsrep_cluster_status, or "" if the server does not respond. It is "Inconsistent" if
        the server left its group because it could not apply a transaction.
    group: The UUID of the group to which the data belongs.
    seqno: The number of the last transaction in the data, or -1 if the server is running or has no data.
"""

import json
import os
import re
import subprocess
import sys
from typing import Any

UNIT = "mariadb"
STATE_FILE = "/var/lib/mysql/grastate.dat"
SST_MARKER = "/var/lib/mysql/sst_in_progress"  # exists during a state transfer from another node
NO_GROUP = "00000000-0000-0000-0000-000000000000"
INCONSISTENT = "Inconsistent"
RECOVERED_POSITION = re.compile(r"Recovered position.*?([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}):(-?\d+)")
CLIENT = ("mariadb", "--no-defaults", "--skip-ssl", "--connect-timeout=3", "-BNe")
QUERY = "SHOW STATUS LIKE 'wsrep%'; SHOW VARIABLES LIKE 'wsrep_on'"
UNAVAILABLE = re.compile(r"ERROR (2002|2006|2013) ")  # the server is starting, or waits for its group
# This command runs a server briefly to recover the position from the data files. `flock` keeps two such servers
# from running at once. The user's `cluster` command can time out during a recovery. The recovering server then
# keeps running, with the data files locked. That server has inherited the `flock` lock, so the next recovery waits
# until the server has exited.
RECOVER_COMMAND = (
    "flock", "/run/cluster-galera-position.lock",
    "mariadbd", "--user=mysql", "--wsrep-recover", "--disable-log-error", "--skip-networking",
    "--wsrep-on=ON",  # the server can be configured to run without Galera, and would then print no position
)  # fmt: skip


def main() -> None:
    """Print the state."""
    print(json.dumps(node_state()))


def node_state() -> dict[str, Any]:
    """Return the state of this node."""
    unit_state = run("systemctl", "is-active", UNIT).stdout.strip()
    running = unit_state in ("active", "activating", "reloading")
    status = server_status() if unit_state == "active" else {}
    group, seqno = (status.get("wsrep_cluster_state_uuid") or NO_GROUP, -1) if running else stored_position()
    is_standalone = status.get("wsrep_on") == "OFF"
    if status.get("wsrep_local_state_comment") == INCONSISTENT:
        status["wsrep_cluster_status"] = INCONSISTENT
    return {
        "running": running,
        "alone": is_standalone,
        "status": "" if is_standalone else status.get("wsrep_cluster_status", ""),
        "group": group,
        "seqno": seqno,
    }


def server_status() -> dict[str, str]:
    """Return Galera's status variables, or {} if the server is unavailable. Exit if it refuses root's login."""
    result = run(*CLIENT, QUERY)
    if result.returncode != 0 and not UNAVAILABLE.search(result.stderr):
        sys.exit(f"root cannot log in through the server's socket: {result.stderr.strip()}")
    rows = (line.split("\t", 1) for line in result.stdout.splitlines())
    return {row[0]: row[1] for row in rows if len(row) == 2}


def stored_position() -> tuple[str, int]:
    """Return the group and the last transaction of a stopped server. After a crash, recover both from the data.

    If the last transaction cannot be found, exit with an error instead of reporting that the node has no data. The
    node might have writes that the other nodes lack.
    """
    try:
        with open(STATE_FILE, encoding="utf-8") as file:
            rows = dict(line.split(":", 1) for line in file if ":" in line)
    except FileNotFoundError:
        return NO_GROUP, -1
    group, seqno = rows.get("uuid", "").strip(), int(rows.get("seqno", "-1"))
    if group == NO_GROUP or (group and seqno >= 0):
        return group, seqno
    result = run(*RECOVER_COMMAND)
    if positions := RECOVERED_POSITION.findall(result.stderr):
        return positions[-1][0], int(positions[-1][1])
    if os.path.exists(SST_MARKER):
        return group or NO_GROUP, -1
    errors = [line for line in result.stderr.splitlines() if "ERROR" in line] or [f"exit code {result.returncode}"]
    sys.exit(f"the last transaction of the stopped server is unknown: {errors[0].strip()}")


def run(*args: str) -> subprocess.CompletedProcess[str]:
    """Run a command, and return its exit code and output. A failure raises no exception."""
    return subprocess.run(args, capture_output=True, text=True, errors="replace", check=False)
