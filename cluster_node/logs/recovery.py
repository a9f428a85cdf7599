"""Restart a log sender after errors from which rsyslog does not recover.

On a full disk, rsyslog drops records, leaves parts of records in its queues, and empties the files with its
positions. So it is killed at its first such error, and it starts again when the disk has free space.

If a receiver's certificate is invalid, rsyslog never connects to that receiver again, and uses a whole core. So it
is killed, and tries again after its restart.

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

FREE_BYTES, FREE_FILES = 4 << 20, 100
POSITION = "journal"  # the file with the sender's position in the journal
REPEATED_SECONDS = 60  # how much of the journal before the error is sent again
CURSOR = "-- cursor: "
WRITTEN = re.compile(rb"^\+ttGenTime:2:\d+:(\d+):$", re.MULTILINE)  # the Unix time of a queued record


def main() -> None:
    """Run the command that the arguments name."""
    command, folder = sys.argv[1], Path(sys.argv[2])
    if command == "disk-full":
        kill_sender(folder)
    elif command == "kill":
        os.kill(os.getppid(), signal.SIGKILL)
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
    if is_full(folder):
        print(f"the disk of {folder} is full; logs are sent again when it has free space", flush=True)
    while is_full(folder):
        time.sleep(1)


def is_full(folder: Path) -> bool:
    """Return whether the disk of a directory lacks space or inodes. Some file systems report no inodes at all."""
    disk = os.statvfs(folder)
    return disk.f_bavail * disk.f_frsize < FREE_BYTES or (disk.f_files > 0 and disk.f_favail < FREE_FILES)


def queued_times(folder: Path) -> list[int]:
    """Return the times of the records in the newest queue file. They are old if the sender was behind."""
    files = sorted(folder.glob("logs_*.[0-9]*"), key=lambda path: path.stat().st_mtime)
    return [int(each) for path in files[-1:] for each in WRITTEN.findall(path.read_bytes())]


def restore_position(folder: Path) -> None:
    """If the position in the journal is lost, set it to shortly before the last queued records.

    If the journal has no record that old, remove the file, so that rsyslog sends the whole journal.
    """
    path = folder / POSITION
    if not path.exists() or path.stat().st_size:
        return
    until = f"--until=@{min([path.stat().st_mtime, *queued_times(folder)]) - REPEATED_SECONDS:.0f}"
    words = ["journalctl", "--quiet", "--reverse", "--lines=1", "--show-cursor", until]
    lines = subprocess.run(
        words, capture_output=True, text=True, errors="replace", check=False
    ).stdout.splitlines()
    if lines and lines[-1].startswith(CURSOR):
        path.write_text(lines[-1].removeprefix(CURSOR), encoding="ascii")
    else:
        path.unlink()
