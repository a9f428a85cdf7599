"""Take a log sender through a time in which its disk is full.

On a full disk, rsyslog drops records, leaves parts of records in its queues, and empties the files with its
positions. So it is killed at its first such error, and it starts again when the disk has free space.

Usage: log-full-disk kill FOLDER    rsyslog runs this when it cannot write
       log-full-disk wait FOLDER    systemd runs this before each start
"""

import os
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path

FREE_BYTES = 4 << 20
POSITION = "journal"  # the file with the sender's position in the journal
REPEATED_SECONDS = 60  # how much of the journal before the error is sent again
CURSOR = "-- cursor: "


def main() -> None:
    """Run the command that the arguments name."""
    command, folder = sys.argv[1], Path(sys.argv[2])
    if command == "kill":
        kill_sender(folder)
    else:
        wait_for_space(folder)
        restore_position(folder)


def kill_sender(folder: Path) -> None:
    """Kill the rsyslog that runs this program. Empty its position files, so that the next start repairs them."""
    sender = os.getppid()
    os.kill(sender, signal.SIGSTOP)
    try:
        for path in (*folder.glob("*.qi"), *folder.glob(POSITION)):
            path.write_bytes(b"")
    finally:
        os.kill(sender, signal.SIGKILL)


def wait_for_space(folder: Path) -> None:
    """Wait until the disk of a directory has free space. If that takes too long, systemd repeats the start."""
    if shutil.disk_usage(folder).free < FREE_BYTES:
        print(f"the disk of {folder} is full; logs are sent again when it has free space", flush=True)
    while shutil.disk_usage(folder).free < FREE_BYTES:
        time.sleep(1)


def restore_position(folder: Path) -> None:
    """If the position in the journal is lost, set it to shortly before the loss.

    Without a position, rsyslog sends the whole journal again. That is correct only if all records are newer.
    """
    path = folder / POSITION
    if not path.exists() or path.stat().st_size:
        return
    until = f"--until=@{path.stat().st_mtime - REPEATED_SECONDS:.0f}"
    words = ["journalctl", "--quiet", "--reverse", "--lines=1", "--show-cursor", until]
    lines = subprocess.run(
        words, capture_output=True, text=True, errors="replace", check=False
    ).stdout.splitlines()
    if lines and lines[-1].startswith(CURSOR):
        path.write_text(lines[-1].removeprefix(CURSOR), encoding="ascii")
    else:
        path.unlink()
