"""Print the state of this member of a Galera group as JSON.

The exit code is 1 if a running server refuses the client, or if the last transaction cannot be found (Galera's
documentation, "Crash Recovery").

The output has the keys:
    running: Whether the server's unit is active or starting.
    alone: Whether the server runs with Galera turned off.
    status: The value of wsrep_cluster_status, or "" if the server does not answer. It is "Inconsistent" if the
        server left its group because it could not apply a transaction.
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
COPY_MARK = "/var/lib/mysql/sst_in_progress"  # exists while the data is replaced by a copy of another node
NO_GROUP = "00000000-0000-0000-0000-000000000000"
INCONSISTENT = "Inconsistent"
RECOVERED = re.compile(r"Recovered position.*?([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}):(-?\d+)")
CLIENT = ("mariadb", "--no-defaults", "--skip-ssl", "--connect-timeout=3", "-BNe")
QUERY = "SHOW STATUS LIKE 'wsrep%'; SHOW VARIABLES LIKE 'wsrep_on'"
UNAVAILABLE = re.compile(r"ERROR (2002|2006|2013) ")  # the server is starting, or waits for its group
# Recovering the position can take longer than the user's command waits. The recovering server then keeps running,
# with its files locked. It inherits the lock of `flock`, so the next command waits until that server has exited.
RECOVER = (
    "flock", "/run/cluster-galera-position.lock",
    "mariadbd", "--user=mysql", "--wsrep-recover", "--disable-log-error", "--skip-networking",
    "--wsrep-on=ON",  # the server can be configured to run without Galera, and would then print no position
)  # fmt: skip


def main() -> None:
    """Print the state."""
    print(json.dumps(state()))


def state() -> dict[str, Any]:
    """Return the state of this node."""
    active = run("systemctl", "is-active", UNIT).stdout.strip()
    running = active in ("active", "activating", "reloading")
    status = server_status() if active == "active" else {}
    group, seqno = (status.get("wsrep_cluster_state_uuid") or NO_GROUP, -1) if running else stored_position()
    alone = status.get("wsrep_on") == "OFF"
    if status.get("wsrep_local_state_comment") == INCONSISTENT:
        status["wsrep_cluster_status"] = INCONSISTENT
    return {
        "running": running,
        "alone": alone,
        "status": "" if alone else status.get("wsrep_cluster_status", ""),
        "group": group,
        "seqno": seqno,
    }


def server_status() -> dict[str, str]:
    """Return the status variables of Galera; empty if the server is unavailable. Exit if it refuses root."""
    done = run(*CLIENT, QUERY)
    if done.returncode != 0 and not UNAVAILABLE.search(done.stderr):
        sys.exit(f"the server refuses root at its socket: {done.stderr.strip()}")
    rows = (line.split("\t", 1) for line in done.stdout.splitlines())
    return {row[0]: row[1] for row in rows if len(row) == 2}


def stored_position() -> tuple[str, int]:
    """Return the group and the last transaction of a stopped server. After a crash, recover them from the data.

    Exit with an error if the last transaction cannot be found, because this node may have writes that other nodes
    lack.
    """
    try:
        with open(STATE_FILE, encoding="utf-8") as file:
            rows = dict(line.split(":", 1) for line in file if ":" in line)
    except FileNotFoundError:
        return NO_GROUP, -1
    group, seqno = rows.get("uuid", "").strip(), int(rows.get("seqno", "-1"))
    if group == NO_GROUP or (group and seqno >= 0):
        return group, seqno
    done = run(*RECOVER)
    if positions := RECOVERED.findall(done.stderr):
        return positions[-1][0], int(positions[-1][1])
    if os.path.exists(COPY_MARK):
        return group or NO_GROUP, -1
    errors = [line for line in done.stderr.splitlines() if "ERROR" in line] or [f"exit code {done.returncode}"]
    sys.exit(f"the last transaction of the stopped server is unknown: {errors[0].strip()}")


def run(*words: str) -> subprocess.CompletedProcess[str]:
    """Run a command, and return its exit code and output. A failure raises no exception."""
    return subprocess.run(words, capture_output=True, text=True, errors="replace", check=False)
