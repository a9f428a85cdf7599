"""Make a crashed Galera node copy all data from another node if it cannot apply the transactions that it missed.

In rare cases, MariaDB recovers a position that is one transaction behind its data. The node then receives
that transaction again, fails on it, and leaves the group as inconsistent. Its server keeps running.

This program runs while the server starts. If the node becomes inconsistent, the program sets the data aside and
restarts the server, which then fetches a full copy.

The program does not act if the server was shut down normally, if the node has just fetched a full copy, or if the
node has already synced with its group. If the node becomes inconsistent in one of those cases, a person should
investigate.
"""

import os
import re
import shutil
import signal
import sys
import time
from pathlib import Path

from cluster_node.base.commands import command_output
from cluster_node.galera.state import CLIENT, INCONSISTENT, STATE_FILE

# A server saves its position only when it stops normally. A UUID of zeros means that the data is unusable.
CRASHED_STATE = re.compile(r"^uuid: +(?!0{8}-0{4}-)\S+\nseqno: +-1$", re.MULTILINE)
QUERY = "SHOW STATUS LIKE 'wsrep_local_state_comment'; SHOW VARIABLES LIKE 'pid_file'"
INTERVAL = 1.0  # seconds between two queries
DATA_DIR = Path(STATE_FILE).parent
ASIDE_DIR = "cluster-aside"  # a subdirectory, because the user mysql cannot rename the data directory itself
SPACE_FACTOR = 1.5  # free space that a full copy needs, as a multiple of the size of the old data


def main() -> None:
    """Wait until a crashed node is synced. If it becomes inconsistent instead, restart it without data."""
    if not has_crashed():
        return
    while (status := server_state()).get("wsrep_local_state_comment") not in ("Synced", INCONSISTENT):
        time.sleep(INTERVAL)
    if status["wsrep_local_state_comment"] == INCONSISTENT:
        print("the server could not catch up after its crash", flush=True)
        old_data = restart_without_data(int(Path(status["pid_file"]).read_text()))
        print(f"restarted the server to fetch a full copy; the old data is in {old_data}")


def has_crashed() -> bool:
    """Return whether the node has usable data, and its server did not stop normally."""
    path = DATA_DIR / "grastate.dat"
    return path.exists() and bool(CRASHED_STATE.search(path.read_text(encoding="ascii", errors="replace")))


def server_state() -> dict[str, str]:
    """Return the results of QUERY by name. The dictionary is empty if the server does not respond."""
    rows = (line.partition("\t") for line in command_output(*CLIENT, QUERY).splitlines())
    return {name: value for name, _, value in rows}


def restart_without_data(pid: int) -> Path:
    """Set the data aside and kill the server. Return the new path of the data.

    If the data cannot be set aside, exit with an error and leave the server running. If the server were restarted
    in that case, it would fetch a full copy and overwrite the old data.
    """
    entries = [path for path in DATA_DIR.iterdir() if path.name not in (ASIDE_DIR, "lost+found")]
    size = sum(path.lstat().st_blocks * 512 for entry in entries for path in (entry, *entry.rglob("*")))
    if shutil.disk_usage(DATA_DIR).free < size * SPACE_FACTOR:
        sys.exit(
            f"{DATA_DIR} has no room for both the old data and a copy: free disk space, then run `cluster up`"
        )
    old_data = DATA_DIR / ASIDE_DIR / time.strftime("before-%Y%m%dT%H%M%S")
    os.kill(pid, signal.SIGSTOP)  # pause it, or it could crash on a moved file and restart during the move
    try:
        move_all(entries, old_data)
    except OSError as error:
        os.kill(pid, signal.SIGCONT)
        sys.exit(f"cannot set the old data aside ({error}): run `cluster up`")
    os.kill(pid, signal.SIGKILL)  # systemd restarts a server that a signal has killed
    return old_data


def move_all(entries: list[Path], target: Path) -> None:
    """Move files and directories into a new directory. After an error, move them back."""
    target.mkdir(mode=0o700, parents=True)
    try:
        for entry in entries:
            entry.rename(target / entry.name)
    except OSError:
        for moved in list(target.iterdir()):
            moved.rename(DATA_DIR / moved.name)
        target.rmdir()
        raise
