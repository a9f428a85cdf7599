"""Restart a log sender after errors from which rsyslog does not recover.

On a full disk, rsyslog drops records, leaves partial records in its queues, and empties its position files. So
this program kills rsyslog at its first write error, and delays the restart until the disk has free space.

If a receiver's certificate is invalid, rsyslog never connects to that receiver again, and uses a whole CPU core.
So this program kills rsyslog in that case too. After the restart, rsyslog tries again with its whole queue.

Usage: log-recovery disk-full FOLDER    rsyslog runs this when it cannot write
       log-recovery kill FOLDER         rsyslog runs this when it gives up on a receiver
       log-recovery wait FOLDER         systemd runs this before each start
"""

import os
import re
import signal
import subprocess
import sys
import time
from pathlib import Path

MIN_FREE_BYTES, MIN_FREE_INODES = 4 << 20, 100
POSITION_FILE = "journal"  # the file with the sender's position in the journal
RESEND_SECONDS = 60  # records from this many seconds before the error are sent again
CURSOR_PREFIX = "-- cursor: "
RECORD_TIME = re.compile(rb"^\+ttGenTime:2:\d+:(\d+):$", re.MULTILINE)  # the Unix time of a queued record


def main() -> None:
    """Run the command that is given on the command line."""
    command, folder = sys.argv[1], Path(sys.argv[2])
    if command == "disk-full":
        kill_sender(folder)
    elif command == "kill":
        os.kill(os.getppid(), signal.SIGKILL)
    else:
        wait_for_space(folder)
        restore_position(folder)


def kill_sender(folder: Path) -> None:
    """Empty the queue indexes and the journal position file of the rsyslog that runs this program, and kill it.

    A full disk can damage these files. Because they are empty, they are rebuilt before rsyslog starts again.
    """
    sender = os.getppid()
    os.kill(sender, signal.SIGSTOP)
    try:
        for path in (*folder.glob("*.qi"), *folder.glob(POSITION_FILE)):
            path.write_bytes(b"")
    finally:
        os.kill(sender, signal.SIGKILL)


def wait_for_space(folder: Path) -> None:
    """Wait until a directory's disk has free space. If that takes too long, systemd starts the unit again."""
    if is_full(folder):
        print(f"the disk of {folder} is full; sending will resume when there is free space", flush=True)
    while is_full(folder):
        time.sleep(1)


def is_full(folder: Path) -> bool:
    """Return whether a directory's disk lacks space or inodes. Ignore inodes if the file system reports none."""
    disk = os.statvfs(folder)
    return disk.f_bavail * disk.f_frsize < MIN_FREE_BYTES or (disk.f_files > 0 and disk.f_favail < MIN_FREE_INODES)


def queued_times(folder: Path) -> list[int]:
    """Return the timestamps of the records in the newest queue file.

    If the sender was behind in reading the journal, even these timestamps are old.
    """
    files = sorted(folder.glob("logs_*.[0-9]*"), key=lambda path: path.stat().st_mtime)
    return [int(value) for path in files[-1:] for value in RECORD_TIME.findall(path.read_bytes())]


def restore_position(folder: Path) -> None:
    """If the position in the journal is lost, set it to shortly before the last queued records.

    If the journal has no record that old, remove the position file, so that rsyslog sends the whole journal.
    """
    path = folder / POSITION_FILE
    if not path.exists() or path.stat().st_size:
        return
    until = f"--until=@{min([path.stat().st_mtime, *queued_times(folder)]) - RESEND_SECONDS:.0f}"
    args = ["journalctl", "--quiet", "--reverse", "--lines=1", "--show-cursor", until]
    lines = subprocess.run(args, capture_output=True, text=True, errors="replace", check=False).stdout.splitlines()
    if lines and lines[-1].startswith(CURSOR_PREFIX):
        path.write_text(lines[-1].removeprefix(CURSOR_PREFIX), encoding="ascii")
    else:
        path.unlink()
