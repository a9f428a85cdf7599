"""Let a Galera group form again after its nodes failed one after another.

Each node saves the members of its last working group, which Galera calls a view. After all nodes crash, Galera
restarts the group once exactly the members of the latest view are connected (pc.recovery). A node that failed
earlier is not among them, so the group waits as long as that node is connected.

This program runs while the server starts. Waiting nodes send each other their view and position. A node with an
older view pauses its server, and continues it when the others no longer wait. A node that has more data than the
members of the latest view does not pause: the group then waits for `cluster recover`, which starts from that data.

Usage: galera-reform CONFIG
"""

import os
import re
import signal
import socket
import sys
import time
from collections.abc import Collection
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

PORT = 4567  # Galera listens on this port with TCP, and this program with UDP
SOCKET = "/run/mysqld/mysqld.sock"
DATA, PROC = Path("/var/lib/mysql"), Path("/proc")
INTERVAL = 0.5  # seconds between two reports
REPORT_SECONDS = 3.0  # a report expires after this time
DELAY_SECONDS = 3.0  # time in which a node would join a group that already runs
POSITION = re.compile(r"mariadbd\0.*--wsrep_start_position=([0-9a-f-]{36}):(\d+)", re.DOTALL)
REPORT = re.compile(rb"([0-9a-f-]{36}) (\d{1,20}) (\d{1,20})")


class Waiting(NamedTuple):
    """A node that waits for its group: the UUID of its data, its last transaction, and the number of its view."""

    group: str
    seqno: int
    view: int


def main() -> None:
    """Exchange reports, and pause the server as long as necessary. Exit when the server accepts clients."""
    config = Path(sys.argv[1]).read_text(encoding="utf-8")
    members = option(config, "wsrep_cluster_address").removeprefix("gcomm://").split(",")
    peers, pause = Peers(option(config, "wsrep_node_address"), members), Pause()
    while not accepts_clients():
        pid, own = waiting_server()
        if own:
            peers.send(own)
        time.sleep(INTERVAL)
        now = time.monotonic()
        others = peers.receive(now)
        if message := pause.update(pid, own is not None and may_pause(own, others), now):
            print(message, flush=True)


def option(config: str, name: str) -> str:
    """Return the value of an option in the text of the server's configuration."""
    return str(re.findall(rf"^{name} = (\S+)", config, re.MULTILINE)[-1])


def may_pause(own: Waiting, others: Collection[Waiting]) -> bool:
    """Return whether other nodes have a later view, and one with the latest view has all data of this node."""
    latest = max((other.view for other in others), default=0)
    return latest > own.view and any(
        other.view == latest and other.group == own.group and other.seqno >= own.seqno for other in others
    )


def waiting_server() -> tuple[int, Waiting | None]:
    """Return the process ID and the state of the server. The state is None unless it waits for its group."""
    try:
        view = restored_view((DATA / "gvwstate.dat").read_text(encoding="ascii", errors="replace"))
        saved = (DATA / "grastate.dat").read_text(encoding="ascii", errors="replace")
    except FileNotFoundError:
        return 0, None
    if view is None or not has_group_port():
        return 0, None
    for process in PROC.glob("[0-9]*"):
        with suppress(OSError):  # the process has exited
            found = POSITION.search((process / "cmdline").read_text(errors="replace"))
            # Galera removes the UUID from grastate.dat while the data is not consistent.
            if found and found[1] in saved and "/mariadb.service" in (process / "cgroup").read_text():
                return int(process.name), Waiting(found[1], int(found[2]), view)
    return 0, None


def restored_view(text: str) -> int | None:
    """Return the number of the view in gvwstate.dat; None if the server has joined a group since it started.

    Each start changes the server's own UUID. The list of members has it only after the server has joined.
    """
    found = re.search(r"my_uuid: (\S+).*view_id: \d+ \S+ (\d+)(.*)#vwend", text, re.DOTALL)
    return int(found[2]) if found and found[1] not in found[3] else None


def accepts_clients() -> bool:
    """Return whether the server has started. The socket alone does not show that: crash recovery opens it too."""
    return has_group_port() and SOCKET in (PROC / "net/unix").read_text(errors="replace")


def has_group_port() -> bool:
    """Return whether the server listens on the port of the group, which it opens after crash recovery."""
    rows = [line.split() for line in (PROC / "net/tcp").read_text().splitlines()]
    return any(row[1].endswith(f":{PORT:04X}") and row[3] == "0A" for row in rows)  # 0A is LISTEN


class Peers:
    """The other members of the group, and their latest reports."""

    def __init__(self, address: str, members: Collection[str]) -> None:
        self.addresses = set(members) - {address}
        self.reports: dict[str, tuple[float, Waiting]] = {}
        self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.bind((address, PORT))
        self.socket.setblocking(False)

    def send(self, own: Waiting) -> None:
        """Send the state of this node to the other members."""
        for address in self.addresses:
            with suppress(OSError):  # the member is unreachable
                self.socket.sendto(" ".join(map(str, own)).encode(), (address, PORT))

    def receive(self, now: float) -> list[Waiting]:
        """Return the states of the members that currently wait."""
        with suppress(BlockingIOError):
            while True:
                data, (address, _) = self.socket.recvfrom(256)
                if address in self.addresses and (found := REPORT.fullmatch(data)):
                    self.reports[address] = now, Waiting(found[1].decode(), int(found[2]), int(found[3]))
        return [state for received, state in self.reports.values() if now - received <= REPORT_SECONDS]


class Pause:
    """Pauses and continues the server. `paused` is the ID of the paused process, or 0."""

    def __init__(self) -> None:
        self.paused = 0
        self.wanted_since: float | None = None

    def update(self, pid: int, wanted: bool, now: float) -> str:
        """Pause or continue the server if necessary. Return a message if that happened, otherwise ""."""
        if not wanted:
            self.wanted_since = None
            return self._continue() if self.paused else ""
        if self.wanted_since is None:
            self.wanted_since = now
        if self.paused or now - self.wanted_since < DELAY_SECONDS:
            return ""
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGSTOP)
        self.paused = pid
        return "paused the server, so that the nodes that failed later can form the group"

    def _continue(self) -> str:
        with suppress(ProcessLookupError):
            os.kill(self.paused, signal.SIGCONT)
        self.paused = 0
        return "continued the server"
