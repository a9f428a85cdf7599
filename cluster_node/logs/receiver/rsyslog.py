"""The rsyslog process, which runs while there is enough free space and the certificate is valid."""

import signal
import subprocess
import threading
from collections.abc import Callable

from cluster_node.logs.receiver.certificate import expired, expiry
from cluster_node.logs.receiver.free_space import shortages
from cluster_node.logs.receiver.port import listens
from cluster_node.logs.receiver.retention import StoredLogs

COMMAND = ("/usr/sbin/rsyslogd", "-n", "-iNONE", "-f")
INTERVAL = 2.0  # seconds between two checks of the free space
CLEANUP_EVERY = 7  # old logs are removed at every seventh check
CLOSED_PORT_CHECKS = 5  # rsyslog is restarted after this many checks that find its port closed
STOP_SECONDS = 10  # time that rsyslog gets to stop before it is killed


class Rsyslog:
    """The rsyslog process for a configuration file. Setting the event `stopping` ends `receive`."""

    def __init__(self, config: str) -> None:
        self.config, self.stopping = config, threading.Event()
        self.process: subprocess.Popen[bytes] | None = None

    @property
    def running(self) -> bool:
        """Whether the process exists."""
        return self.process is not None and self.process.poll() is None

    def start(self) -> None:
        """Start the process. Discard its stderr, because it also writes its errors to the journal."""
        self.process = subprocess.Popen([*COMMAND, self.config], stderr=subprocess.DEVNULL)

    def stop(self) -> None:
        """End the process, if it runs."""
        if self.process and self.running:
            self.process.terminate()
            try:
                self.process.wait(STOP_SECONDS)
            except subprocess.TimeoutExpired:
                self.process.kill()
                self.process.wait()
        self.process = None

    def reopen_files(self) -> None:
        """Make rsyslog close the files that were renamed."""
        if self.process and self.running:
            self.process.send_signal(signal.SIGHUP)


def receive(rsyslog: Rsyslog, stored: StoredLogs, reserved: int, report: Callable[[bool], None]) -> int:
    """Run rsyslog while logs can be accepted, until `stopping` is set. Return 1 if rsyslog exits by itself.

    Args:
        reserved: The number of bytes that must stay free.
        report: A function that is called after each check with whether logs are being accepted.
    """
    obstacle, checks, closed = "", 0, 0
    ends = expiry(rsyslog.config)  # read once, because a new certificate restarts this program
    while not rsyslog.stopping.is_set():
        if checks % CLEANUP_EVERY == 0 and stored.clean_up():
            rsyslog.reopen_files()
        checks += 1
        before, obstacle = obstacle, expired(ends) or shortages(stored.folders, reserved)
        start_or_stop(rsyslog, obstacle, before)
        closed = closed + 1 if rsyslog.running and not listens(rsyslog.config) else 0
        if closed and closed % CLOSED_PORT_CHECKS == 0:
            print("rsyslog does not listen, because its address was missing or in use; restarting it", flush=True)
            rsyslog.stop()
            rsyslog.start()
        report(not obstacle and closed < CLOSED_PORT_CHECKS)
        if rsyslog.process is not None and not rsyslog.running:
            return 1
        rsyslog.stopping.wait(INTERVAL)
    return 0


def start_or_stop(rsyslog: Rsyslog, obstacle: str, before: str) -> None:
    """Start or stop rsyslog. `obstacle` is why no logs can be accepted, and `before` is its previous value."""
    if obstacle and rsyslog.running:
        rsyslog.stop()
    if obstacle and not before:
        print(f"no logs are accepted: {obstacle}; the nodes keep their logs", flush=True)
    if not obstacle and rsyslog.process is None:
        print("logs are accepted" + (" again" if before else ""), flush=True)
        rsyslog.start()
