"""Sample each node during a drill: its virtual IPs, the backend servers it uses, and whether it accepts writes."""

import json
import subprocess
import threading
from collections.abc import Iterator, Mapping
from itertools import pairwise
from pathlib import Path
from types import TracebackType
from typing import Any, NamedTuple

from cluster_cli.base.haproxy import GOOD
from cluster_cli.contract.host import Host
from cluster_cli.nodes import sessions, ssh
from cluster_cli.operations.drills.clock import Clock
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.by_node import database_of
from cluster_cli.topology.databases import DOORBELL
from cluster_node.base import haproxy
from cluster_node.drill import state

# Each node gets a new SSH connection, because a shared (multiplexed) one could hang while the node is down.
OPTIONS = ("ControlMaster=no", "ControlPath=none", "ConnectTimeout=3", "ServerAliveInterval=1")
PROGRAM = sessions.importing(haproxy, Path(state.__file__).read_text("utf-8") + "\n\nmain()\n")
PAUSE, END_SECONDS = 0.5, 5
WRITABLE = "accepts writes"


class Sample(NamedTuple):
    """The state of a node at a Unix time."""

    at: float
    state: Mapping[str, Any]


class Watch:
    """Collects samples of the nodes while the `with` block runs. It reconnects to a node that was down."""

    def __init__(self, workspace: Workspace) -> None:
        self.workspace = workspace
        hosts = [host for host in workspace.inventory.hosts if has_state(request(workspace, host))]
        self.samples: dict[str, list[Sample]] = {host.name: [] for host in hosts}
        self.over = threading.Event()
        self.processes: dict[str, subprocess.Popen[str]] = {}
        self.threads = [threading.Thread(target=self._follow, args=(host,), daemon=True) for host in hosts]

    def __enter__(self) -> "Watch":
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.over.set()
        for process in list(self.processes.values()):
            process.kill()  # otherwise, each would end only with its next sample
        for thread in self.threads:
            thread.join(END_SECONDS)

    def _follow(self, host: Host) -> None:
        sudo = "sudo -n " if host.vars["ansible_become"] else ""
        question = ssh.quoted(json.dumps(request(self.workspace, host)))
        words = [*ssh.argv(host, *OPTIONS), f"{sudo}python3 -I -c {ssh.quoted(PROGRAM)} {question}"]
        clock = Clock()
        while not self.over.is_set():
            with subprocess.Popen(
                words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True
            ) as process:
                self.processes[host.name] = process
                for line in (line for line in process.stdout or () if line.endswith("\n")):
                    at, found = json.loads(line)
                    self.samples[host.name].append(Sample(clock.here(at), found))
                    if self.over.is_set():
                        process.kill()  # the program on the node ends with the connection
            self.over.wait(PAUSE)


def request(workspace: Workspace, host: Host) -> dict[str, Any]:
    """Return the arguments of the program on a node."""
    topology = workspace.topology
    own = [balancer for balancer in topology.load_balancers.values() if host.name in balancer.nodes]
    address = host.vars.get("doorbell_address") if database_of(topology, host.name) else None
    return {
        "addresses": [str(vip.address) for balancer in own for vip in balancer.virtual_ips],
        "backends": [name for balancer in own if balancer.engine == "haproxy" for name in balancer.backends],
        "healthy": GOOD,
        "write_check": f"http://{address}:{DOORBELL}/write" if address else "",
    }


def has_state(asked: Mapping[str, Any]) -> bool:
    """Return whether there is anything to sample on a node, given the result of `request`."""
    return bool(asked["addresses"] or asked["backends"] or asked["write_check"])


def changes(samples: Mapping[str, list[Sample]], since: float) -> Iterator[tuple[float, str, str]]:
    """Yield each state change of a node after the Unix time `since`, as (time, node, sentence), in order."""
    found = (
        (after.at, node, text)
        for node, rows in samples.items()
        for before, after in pairwise(rows[:])
        if after.at > since
        for text in differences(before.state, after.state)
    )
    yield from sorted(found)


def differences(before: Mapping[str, Any], after: Mapping[str, Any]) -> Iterator[str]:
    """Yield what changed between two samples of a node."""
    for key, gained, lost in (
        ("holds", "takes the virtual IP {}", "gives up the virtual IP {}"),
        ("servers", "uses {} again", "stops using {}"),
    ):
        old, new = set(before.get(key, ())), set(after.get(key, ()))
        yield from (gained.format(each) for each in sorted(new - old))
        yield from (lost.format(each) for each in sorted(old - new))
    if before.get("writable") != after.get("writable"):
        yield WRITABLE if after.get("writable") else "accepts no writes"
