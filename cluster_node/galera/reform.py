"""Let a Galera group form again after its nodes failed one after another.

Each node saves the member list of its last healthy group. Galera calls this list a view. After all nodes crash,
Galera restarts the group when the connected nodes are exactly the members of the latest view (pc.recovery). A node
that failed earlier is not in that view, so the group cannot restart while that node is connected.

This program runs while the server starts. Waiting nodes send each other "reports" of their view and position. A
node with an older view pauses its server. Pausing disconnects the node, so the other nodes can restart the group.
The node resumes its server when the other nodes have stopped waiting. A node does not pause if it has more data
than the members of the latest view. In that case, the group does not restart until an operator runs
`cluster recover`, which starts the group from that node's data.

Usage: galera-reform CONFIG ...   the configuration files of the server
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

from cluster_node.base.watchdog import Watchdog

PORT = 4567  # Galera listens on this port with TCP, and this program with UDP
SOCKET = "/run/mysqld/mysqld.sock"
DATA_DIR, PROC = Path("/var/lib/mysql"), Path("/proc")
INTERVAL = 0.5  # seconds between two reports
REPORT_TTL_SECONDS = 3.0  # a report expires after this time
PAUSE_DELAY_SECONDS = 3.0  # wait this long before pausing, so that the node can join a group that already runs
START_POSITION = re.compile(r"mariadbd\0.*--wsrep_start_position=([0-9a-f-]{36}):(\d+)", re.DOTALL)
REPORT = re.compile(rb"([0-9a-f-]{36}) (\d{1,20}) (\d{1,20})")


class WaitingState(NamedTuple):
    """The state of a node that waits for its group: its data's UUID, its last transaction and its view number."""

    group: str
    seqno: int
    view: int


def main() -> None:
    """Exchange reports, and pause the server as long as necessary. Exit when the server accepts clients."""
    config = "\n".join(Path(name).read_text(encoding="utf-8", errors="replace") for name in sys.argv[1:])
    members = read_option(config, "wsrep_cluster_address").removeprefix("gcomm://").split(",")
    peers, pause = Peers(read_option(config, "wsrep_node_address"), members), ServerPauser()
    watchdog = Watchdog()
    while not accepts_clients():
        watchdog.notify()
        pid, own_state = waiting_server()
        if own_state:
            peers.send(own_state)
        time.sleep(INTERVAL)
        now = time.monotonic()
        others = peers.receive(now)
        if message := pause.update(pid, own_state is not None and may_pause(own_state, others), now):
            print(message, flush=True)


def read_option(config: str, name: str) -> str:
    """Return the value of an option in the text of the server's configuration."""
    return str(re.findall(rf"^{name} = (\S+)", config, re.MULTILINE)[-1])


def may_pause(own_state: WaitingState, others: Collection[WaitingState]) -> bool:
    """Return whether this node's view is outdated, and a node with the latest view has all of this node's data."""
    latest = max((other.view for other in others), default=0)
    return latest > own_state.view and any(
        other.view == latest and other.group == own_state.group and other.seqno >= own_state.seqno
        for other in others
    )


def waiting_server() -> tuple[int, WaitingState | None]:
    """Return the process ID and the state of the server. The state is None unless the server is waiting."""
    try:
        view = restored_view((DATA_DIR / "gvwstate.dat").read_text(encoding="ascii", errors="replace"))
        grastate = (DATA_DIR / "grastate.dat").read_text(encoding="ascii", errors="replace")
    except FileNotFoundError:
        return 0, None
    if view is None or not has_group_port():
        return 0, None
    for process in PROC.glob("[0-9]*"):
        with suppress(OSError):  # the process has exited
            match = START_POSITION.search((process / "cmdline").read_text(errors="replace"))
            # Galera removes the UUID from grastate.dat while the data is not consistent.
            if (
                match
                and match[1] in grastate
                and "/mariadb.service" in (process / "cgroup").read_text(errors="replace")
            ):
                return int(process.name), WaitingState(match[1], int(match[2]), view)
    return 0, None


def restored_view(text: str) -> int | None:
    """Return the view number in gvwstate.dat, or None if the server has joined a group since it started.

    Each start changes the server's own UUID. The new UUID appears in the member list only after the server has
    joined.
    """
    match = re.search(r"my_uuid: (\S+).*view_id: \d+ \S+ (\d+)(.*)#vwend", text, re.DOTALL)
    return int(match[2]) if match and match[1] not in match[3] else None


def accepts_clients() -> bool:
    """Return whether the server has started.

    An open Unix socket alone does not prove this, because the server also opens the socket during crash recovery.
    """
    return has_group_port() and SOCKET in (PROC / "net/unix").read_text(errors="replace")


def has_group_port() -> bool:
    """Return whether the server listens on the group's port. It opens that port only after crash recovery."""
    rows = [line.split() for line in (PROC / "net/tcp").read_text().splitlines()]
    return any(row[1].endswith(f":{PORT:04X}") and row[3] == "0A" for row in rows)  # 0A is LISTEN


class Peers:
    """The other members of the group, and their latest reports."""

    def __init__(self, address: str, members: Collection[str]) -> None:
        self.addresses = set(members) - {address}
        self.reports: dict[str, tuple[float, WaitingState]] = {}
        self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.bind((address, PORT))
        self.socket.setblocking(False)

    def send(self, own_state: WaitingState) -> None:
        """Send the state of this node to the other members."""
        for address in self.addresses:
            with suppress(OSError):  # the member is unreachable
                self.socket.sendto(" ".join(map(str, own_state)).encode(), (address, PORT))

    def receive(self, now: float) -> list[WaitingState]:
        """Return the states of the members that currently wait."""
        with suppress(BlockingIOError):
            while True:
                data, (address, _) = self.socket.recvfrom(256)
                if address in self.addresses and (match := REPORT.fullmatch(data)):
                    self.reports[address] = now, WaitingState(match[1].decode(), int(match[2]), int(match[3]))
        return [state for received, state in self.reports.values() if now - received <= REPORT_TTL_SECONDS]


class ServerPauser:
    """Pauses and resumes the server. `paused_pid` is the ID of the paused process, or 0."""

    def __init__(self) -> None:
        self.paused_pid = 0
        self.requested_since: float | None = None

    def update(self, pid: int, should_pause: bool, now: float) -> str:
        """Pause or resume the server if necessary. Return a message if that happened, otherwise ""."""
        if not should_pause:
            self.requested_since = None
            return self._resume() if self.paused_pid else ""
        if self.requested_since is None:
            self.requested_since = now
        if self.paused_pid or now - self.requested_since < PAUSE_DELAY_SECONDS:
            return ""
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGSTOP)
        self.paused_pid = pid
        return "paused the server, so that the nodes that failed later can form the group"

    def _resume(self) -> str:
        with suppress(ProcessLookupError):
            os.kill(self.paused_pid, signal.SIGCONT)
        self.paused_pid = 0
        return "resumed the server"
