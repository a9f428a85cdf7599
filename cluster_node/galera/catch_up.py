"""Give a crashed Galera node a full copy if it cannot apply the transactions that it missed.

In rare cases, MariaDB recovers a position that is one transaction behind its data. The node then receives
that transaction again, fails on it, and leaves the group as inconsistent. Its server keeps running. Galera has
marked the data as unusable by then, so the next start of the server fetches a full copy.

This program runs while the server starts, and restarts it if that happens. It does nothing after a normal
shutdown, after a full copy, or once the node is synced. In those cases, a person should look for the cause.
"""

import os
import re
import signal
import time
from pathlib import Path

from cluster_node.base.commands import output
from cluster_node.galera.state import CLIENT, INCONSISTENT, STATE_FILE

# A server saves its position only when it stops normally. A UUID of zeros means that the data is unusable.
CRASHED = re.compile(r"^uuid: +(?!0{8}-0{4}-)\S+\nseqno: +-1$", re.MULTILINE)
QUERY = "SHOW STATUS LIKE 'wsrep_local_state_comment'; SHOW VARIABLES LIKE 'pid_file'"
INTERVAL = 1.0  # seconds between two queries


def main() -> None:
    """Wait until a crashed node is synced. If it becomes inconsistent instead, kill its server."""
    if not has_crashed():
        return
    while (server := server_state()).get("wsrep_local_state_comment") not in ("Synced", INCONSISTENT):
        time.sleep(INTERVAL)
    if server["wsrep_local_state_comment"] == INCONSISTENT:
        print("the server could not catch up after its crash: restarting it to fetch a full copy", flush=True)
        os.kill(int(Path(server["pid_file"]).read_text()), signal.SIGKILL)  # systemd restarts it after a signal


def has_crashed() -> bool:
    """Return whether the node has usable data, and its server did not stop normally."""
    path = Path(STATE_FILE)
    return path.exists() and bool(CRASHED.search(path.read_text(encoding="ascii", errors="replace")))


def server_state() -> dict[str, str]:
    """Return the results of QUERY by name; empty if the server does not answer."""
    rows = (line.partition("\t") for line in output(*CLIENT, QUERY).splitlines())
    return {name: value for name, _, value in rows}
