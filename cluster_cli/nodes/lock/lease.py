"""Acquire a run's lock on the nodes at first contact, renew it in the background, and release it at the end."""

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
from cluster_cli.base.node_programs import sent_call
from cluster_cli.contract.host import Host
from cluster_cli.nodes import identity, sessions, ssh
from cluster_cli.nodes.lock.errors import lock_lost_error, lock_storage_error, lock_taken_error

LEASE_SECONDS = 90  # a lock expires after this time unless its owner renews it
RENEWAL_SECONDS = 20
REPLY_SECONDS = 20  # generous, because a busy node responds slowly
GRACE_SECONDS = 60  # how long the commands of an interrupted run can keep running before they are killed
LEASE_FILE = "lease"  # this file in the run's directory tells the Ansible callback when the lock expires
Reply = Mapping[str, Any]


@dataclass
class Lease:
    """The locks that one run (one execution of a `cluster` command) holds on the nodes.

    The locks form a lease: they expire unless the run renews them.

    Attributes:
        run: The name of the run.
        control: The ID of this control machine and account, from `control_id`.
        owner: The user, machine, process and command that started the run.
        file: The file that holds the expiry time of the lease, in seconds of CLOCK_BOOTTIME.
        hosts: The nodes that granted the lock.
        identities: The identity of each node that answered the first request.
    """

    run: str
    control: str
    owner: Mapping[str, object]
    file: Path
    hosts: tuple[Host, ...] = ()
    identities: Mapping[str, Any] = field(default_factory=dict)
    expires_at: float = 0
    lost_error: ClusterError | None = None
    stop_event: Event = field(default_factory=Event)
    renewal_thread: Thread | None = None

    def build_request(self, action: str, seconds: float = LEASE_SECONDS, **extra: object) -> str:
        """Return the Python program that performs `action` on a node. The node reads it from standard input.

        The first request of a run also asks for the node's identity, to save a round trip.
        """
        fields = {"run": self.run, "control": self.control, "owner": self.owner, "seconds": seconds}
        program = sent_call("sent.lock", "main", {"action": action, **fields, **extra})
        return identity.READ_PROGRAM + program if action in ("take", "look") else program

    def send(
        self, hosts: Iterable[Host], action: str, connect_seconds: int = 10, **extra: Any
    ) -> dict[str, Reply]:
        """Send a request to nodes in parallel. Return the replies by node, omitting nodes that did not reply."""
        text, options = self.build_request(action, **extra), (f"ConnectTimeout={connect_seconds}",)
        timeout = REPLY_SECONDS + extra.get("seconds", 0) * (action == "end")
        replies = ssh.on_all(
            hosts,
            lambda host: parse_reply(sessions.run(host, text, timeout=timeout, options=options, urgent=True).out),
        )
        return {name: reply for name, reply in replies.items() if reply}

    def accept(self, hosts: Iterable[Host], replies: Mapping[str, Reply], start_time: float) -> None:
        """Record which nodes granted the lock, and start renewing it.

        Raises ClusterError (exit 75) if another run holds the lock of a node.

        Args:
            start_time: The value of `boot_seconds()` when the request was sent.
        """
        self.hosts = tuple(host for host in hosts if replies.get(host.name, {}).get("state") == "held")
        self.identities = {name: reply["identity"] for name, reply in replies.items() if reply.get("identity")}
        if taken := {name: reply for name, reply in replies.items() if reply["state"] == "taken"}:
            raise lock_taken_error(taken)
        if errors := {name: reply["why"] for name, reply in replies.items() if reply["state"] == "unable"}:
            raise lock_storage_error(errors)
        if self.hosts:
            self.extend(start_time)
            self.renewal_thread = Thread(target=self.keep_renewing, daemon=True)
            self.renewal_thread.start()

    def extend(self, start_time: float) -> None:
        """Record the earliest time at which the lock can expire, counting from when the request was sent."""
        self.expires_at = start_time + LEASE_SECONDS
        write_atomically(self.file, str(self.expires_at))

    def keep_renewing(self) -> None:
        """Renew the lock until it is released or lost. The interval is measured from the start of each renewal."""
        start_time = boot_seconds()
        while not self.stop_event.wait(start_time + RENEWAL_SECONDS - boot_seconds()) and not self.lost_error:
            start_time = boot_seconds()
            self.renew()

    def renew(self) -> None:
        """Renew the lock once. A node that does not respond is ignored as long as another node responds."""
        start_time = boot_seconds()
        replies = self.send(self.hosts, "renew", again=start_time < self.expires_at)
        refusals = {name: reply for name, reply in replies.items() if reply["state"] in ("taken", "absent")}
        if self.stop_event.is_set():
            return
        if refusals:
            self.lost_error = lock_lost_error(refusals)
            write_atomically(self.file, "0")
        elif replies:
            self.extend(start_time)

    def check(self) -> None:
        """Raise ClusterError (exit 75) if the lock is lost or expired. Another run may then have started."""
        if self.hosts and boot_seconds() > self.expires_at and not self.lost_error:
            self.renew()
        if self.lost_error or (self.hosts and boot_seconds() > self.expires_at):
            raise self.lost_error or lock_lost_error({})

    def release(self) -> dict[str, list[str]]:
        """Release the lock. Return, for each node, the commands of this run that are still running there.

        The nodes kill those commands after GRACE_SECONDS.
        """
        self.stop_event.set()
        if self.renewal_thread:
            self.renewal_thread.join(5)  # wait, because a renewal after the release would take the lock again
        hosts, self.hosts = self.hosts, ()
        replies = self.send(hosts, "release", connect_seconds=3, seconds=GRACE_SECONDS) if hosts else {}
        self.file.unlink(missing_ok=True)
        return {name: list(reply["remaining"]) for name, reply in replies.items() if reply.get("remaining")}


def boot_seconds() -> float:
    """Return the seconds since this machine booted, including any time spent suspended."""
    return clock_gettime(CLOCK_BOOTTIME)


def write_atomically(path: Path, text: str) -> None:
    """Replace a small file atomically."""
    new = path.with_suffix(".new")
    new.write_text(text)
    new.replace(path)


def parse_reply(output: str) -> Reply:
    """Extract the node's reply from its output. The result is empty if the output contains no reply."""
    rows = [line.split(" ", 1)[1] for line in output.splitlines() if line.startswith("cluster-lock ")]
    return json.loads(rows[-1]) | {"identity": identity.parse_identity(output)} if rows else {}


def control_id(state: Path) -> str:
    """Return an ID for the combination of this machine, account and state directory.

    Only one run at a time can have this ID, because a run also locks the state directory.
    """
    machine = Path("/etc/machine-id")
    parts = (machine.read_text() if machine.exists() else "", platform.node(), str(state))
    return hashlib.sha256("\n".join(parts).encode()).hexdigest()[:16]


def lease_environment(folder: Path) -> dict[str, str]:
    """Return the environment variable that points Ansible to a run's lease file, or {} if there is no lease."""
    file = folder / LEASE_FILE
    return {"CLUSTER_LEASE_FILE": str(file)} if file.exists() else {}


def refuse_expired(folder: Path) -> None:
    """Raise ClusterError (exit 75) if a run has lost its lock on the nodes."""
    file = folder / LEASE_FILE
    if file.exists() and float(file.read_text()) < boot_seconds():
        raise lock_lost_error({})
