"""A run's lock on the nodes: acquired at first contact, renewed in the background, released at the end."""

import hashlib
import json
import platform
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from threading import Event, Thread
from time import CLOCK_BOOTTIME, clock_gettime
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.nodes import sessions, ssh
from cluster_cli.nodes.lock import program
from cluster_cli.nodes.lock.errors import lock_lost, lock_not_stored, lock_taken

LEASE_SECONDS = 90  # after this time, the lock of a dead owner expires
RENEWAL_SECONDS = 20
REPLY_SECONDS = 20  # a busy node answers slowly
END_SECONDS = 60  # time for remaining commands of an interrupted run, before they are killed
SOURCE = Path(program.__file__).read_text()
LEASE_FILE = "lease"  # in the run's directory: the expiry of the lock, for Ansible's callback
Reply = Mapping[str, Any]


@dataclass
class Lease:
    """The locks of one run.

    Attributes:
        run: The name of the run.
        control: The ID of this control machine and account, from `control_id`.
        owner: Who started the run: user, machine, process and command.
        file: The file that holds the expiry time of the lease, in seconds of CLOCK_BOOTTIME.
        hosts: The nodes that granted the lock.
    """

    run: str
    control: str
    owner: Mapping[str, object]
    file: Path
    hosts: tuple[Host, ...] = ()
    until: float = 0
    lost: ClusterError | None = None
    stop: Event = field(default_factory=Event)
    renewals: Thread | None = None

    def request(self, action: str, seconds: float = LEASE_SECONDS, **more: object) -> str:
        """Return the program that the node's Python reads from standard input."""
        known = {"run": self.run, "control": self.control, "owner": self.owner, "seconds": seconds}
        return f"{SOURCE}\nmain(json.loads({json.dumps(json.dumps({'action': action, **known, **more}))}))\n"

    def ask(self, hosts: Iterable[Host], action: str, connect_seconds: int = 10, **more: Any) -> dict[str, Reply]:
        """Send a request to nodes in parallel. Return the replies by node; nodes that gave none are omitted."""
        text, options = self.request(action, **more), (f"ConnectTimeout={connect_seconds}",)
        limit = REPLY_SECONDS + more.get("seconds", 0) * (action == "end")
        answers = ssh.on_all(
            hosts, lambda host: reply_in(sessions.run(host, text, timeout=limit, options=options, urgent=True).out)
        )
        return {name: reply for name, reply in answers.items() if reply}

    def accept(self, hosts: Iterable[Host], replies: Mapping[str, Reply], began: float) -> None:
        """Store the nodes that granted the lock, and start to renew it.

        Raises ClusterError (exit 75) if another run holds the lock of a node.

        Args:
            began: The value of `now()` when the nodes were asked.
        """
        self.hosts = tuple(host for host in hosts if replies.get(host.name, {}).get("state") == "held")
        if taken := {name: reply for name, reply in replies.items() if reply["state"] == "taken"}:
            raise lock_taken(taken)
        if broken := {name: reply["why"] for name, reply in replies.items() if reply["state"] == "unable"}:
            raise lock_not_stored(broken)
        if self.hosts:
            self.extend(began)
            self.renewals = Thread(target=self.keep, daemon=True)
            self.renewals.start()

    def extend(self, began: float) -> None:
        """Store until when the lock is certainly held. `began` is the time at which the nodes were asked."""
        self.until = began + LEASE_SECONDS
        write(self.file, str(self.until))

    def keep(self) -> None:
        """Renew the lock until it is released or lost. The interval counts from the start of each renewal."""
        began = now()
        while not self.stop.wait(began + RENEWAL_SECONDS - now()) and not self.lost:
            began = now()
            self.renew()

    def renew(self) -> None:
        """Renew the lock once. A node that does not answer is ignored as long as another one answers."""
        began = now()
        replies = self.ask(self.hosts, "renew", again=began < self.until)
        others = {name: reply for name, reply in replies.items() if reply["state"] in ("taken", "absent")}
        if self.stop.is_set():
            return
        if others:
            self.lost = lock_lost(others)
            write(self.file, "0")
        elif replies:
            self.extend(began)

    def check(self) -> None:
        """Raise ClusterError (exit 75) if another run may have started."""
        if self.hosts and now() > self.until and not self.lost:
            self.renew()
        if self.lost or (self.hosts and now() > self.until):
            raise self.lost or lock_lost({})

    def release(self) -> dict[str, list[str]]:
        """Release the lock. Return the commands that still run, by node. Each node will kill its own."""
        self.stop.set()
        if self.renewals:
            self.renewals.join(5)  # wait, because a renewal after the release would take the lock again
        hosts, self.hosts = self.hosts, ()
        replies = self.ask(hosts, "release", connect_seconds=3, seconds=END_SECONDS) if hosts else {}
        self.file.unlink(missing_ok=True)
        return {name: list(reply["remaining"]) for name, reply in replies.items() if reply.get("remaining")}


def now() -> float:
    """Return the seconds since this machine booted, including suspension."""
    return clock_gettime(CLOCK_BOOTTIME)


def write(path: Path, text: str) -> None:
    """Replace a small file atomically."""
    new = path.with_suffix(".new")
    new.write_text(text)
    new.replace(path)


def reply_in(out: str) -> Reply:
    """Return the node's reply from its output; empty if there is none."""
    rows = [line.split(" ", 1)[1] for line in out.splitlines() if line.startswith("cluster-lock ")]
    return json.loads(rows[-1]) if rows else {}


def control_id(state: Path) -> str:
    """Return an id of this machine, account and state directory.

    Only one run at a time can have this id, because the state directory has its own lock.
    """
    machine = Path("/etc/machine-id")
    parts = (machine.read_text() if machine.exists() else "", platform.node(), str(state))
    return hashlib.sha256("\n".join(parts).encode()).hexdigest()[:16]


def lease_of(folder: Path) -> dict[str, str]:
    """Return the environment variable that tells Ansible a run's lease file; empty if the run has no lease."""
    file = folder / LEASE_FILE
    return {"CLUSTER_LEASE_FILE": str(file)} if file.exists() else {}


def refuse_expired(folder: Path) -> None:
    """Raise ClusterError (exit 75) if a run has lost its lock on the nodes."""
    file = folder / LEASE_FILE
    if file.exists() and float(file.read_text()) < now():
        raise lock_lost({})
