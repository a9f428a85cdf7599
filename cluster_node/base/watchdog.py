"""Tell systemd that a daemon still does its work. Otherwise systemd restarts it ("WATCHDOG=1" in sd_notify(3))."""

import os
import socket
import threading
import time
from contextlib import suppress

MIN_PAUSE = 2.0  # seconds between two messages, so that fast loops do not keep systemd busy


class Watchdog:
    """The watchdog of this process. It does nothing unless the unit has `WatchdogSec`.

    Args:
        loops: The number of threads that must all make progress.
    """

    def __init__(self, loops: int = 1) -> None:
        self.loops, self.due_at, self.seen = loops, 0.0, set[int]()
        # Programs that the daemon runs must not inherit the address: systemd logs their messages as errors.
        self.address = os.environ.pop("NOTIFY_SOCKET", "") if "WATCHDOG_USEC" in os.environ else ""

    def notify(self) -> None:
        """Report that the calling loop makes progress. This neither blocks nor fails."""
        if not self.address or time.monotonic() < self.due_at:
            return
        self.seen.add(threading.get_ident())
        if len(self.seen) >= self.loops:
            with suppress(OSError), socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as sock:
                sock.sendto(b"WATCHDOG=1", socket.MSG_DONTWAIT, self.address)
                self.due_at, self.seen = time.monotonic() + MIN_PAUSE, set()
