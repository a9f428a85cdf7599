"""The lab of an example. Its services share the slow actions: each is done once, and its result is kept."""

import shutil
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any, TypeVar

import yaml

from cluster_cli.contract.drills import DrillTarget
from cluster_cli.contract.members import Document, Members
from cluster_cli.operations.drills.catalogue import Drill, is_measured
from cluster_cli.operations.drills.limits import USUAL_MAX_SECONDS
from cluster_cli.topology.model import Topology
from tests.e2e.conftest import Stack, running_lab
from tests.e2e.support.command import Done, cluster, wait_for
from tests.figures import report

from .data import DATA, Data
from .examples import FOLDER, Example
from .outages import ANY_OUTAGE
from .subject import Subject, node_losses
from .system import System

TIMEOUT = 1800  # seconds for a command
SETTLE_SECONDS = 300
FAULT_SECONDS = 20  # a drill fails unless another node takes over in this time, after the wait that is configured
OBJECTIVES = f"slo: {{outage: {ANY_OUTAGE}s, failed_requests: 100, lost_writes: 0}}\n"
MACHINE_SECTIONS = ("name", "provider", "lab", "network", "networks", "ssh", "nodes", "hardening")

Result = TypeVar("Result")


class StackOfGuests(Stack):
    """A lab with nodes that have their own kernel, and that are therefore not their containers."""

    def on(self, node: str, command: str, seconds: float = 300) -> str:
        result = self.lab.exec(node, ["sh", "-c", command], timeout=seconds)
        assert result.returncode == 0, result
        return str(result.stdout)


@dataclass
class Lab:
    """A running example."""

    example: Example
    stack: Stack
    machines: Stack | None = None  # the containers that act as existing machines, if the example has such
    drills: list[dict[str, Any]] = field(default_factory=list)  # the results so far, with the status `before` each
    values: dict[str, str] = field(default_factory=dict)  # the last value of each group with data
    _results: dict[str, Any] = field(default_factory=dict)

    def run(self, *args: str) -> Done:
        """Run a command that must succeed, with JSON output."""
        done = cluster(*args, "-C", self.stack.folder, "-o", "json", timeout=TIMEOUT)
        print(f"cluster {' '.join(args)}: exit {done.code} after {done.seconds:.0f} s", flush=True)
        assert done.code == 0, done
        return done

    def once(self, key: str, action: Callable[[], Result]) -> Result:
        """Return the result of an action, which runs only for the first caller. A failure is kept, too."""
        if key not in self._results:
            try:
                self._results[key] = action()
            except Exception as error:
                self._results[key] = error
        if isinstance(result := self._results[key], Exception):
            raise result
        return result

    def settle(self) -> None:
        """Wait until the cluster is healthy."""
        self.stack.settle(SETTLE_SECONDS)

    def assert_up_changes_nothing(self) -> None:
        """Fail if `cluster up` finds anything to repair."""
        done = self.run("up", "--no-verify")
        assert done.json["changed"] == 0, done

    def data(self, subject: Subject, group: Members) -> Data:
        """Return the test value of a group."""
        return DATA[subject.service.name](self.stack, group)

    def write(self, data: Data, value: str) -> None:
        """Write a value, and wait until all nodes have it."""
        data.write(value)
        self.expect(data, value)

    def expect(self, data: Data, value: str) -> None:
        """Wait until each node of a group has a value."""
        self.values[data.name] = value
        for node in data.members.nodes:
            description = f"{node} to have the value `{value}` of {data.members.title}"
            wait_for(description, partial(has_value, data, node, value), 120, every=3)

    def lose_node(self, drill: Drill) -> dict[str, Any]:
        """Return the result of a drill in which a target loses its active node, or else its first node.

        An earlier drill counts if it hit the same node while it measured the clients of this target.
        """
        self.settle()
        target, status = drill.target, self.stack.status()
        for row in self.drills:
            clients = [client["name"] for client in row["clients"]]
            is_same_node = row["nodes"] == [victim(target, row["before"])]
            if row["drill"] == drill.name or (
                is_same_node and is_measured(self.example.topology, target, clients)
            ):
                return row
        self.drills.append(self._drill(drill, victim(target, status)) | {"before": status})
        self.assert_up_changes_nothing()
        return self.drills[-1]

    def _drill(self, drill: Drill, node: str) -> dict[str, Any]:
        waits = drill.target.takeover_seconds
        seconds = min(USUAL_MAX_SECONDS, FAULT_SECONDS + 2 * waits)
        if self.example.has_own_kernels:  # such nodes are slow
            seconds = USUAL_MAX_SECONDS * (2 if waits else 1) + waits
        options = ["--node", node, "--seconds", str(seconds), *(["--force"] if drill.needs_force else [])]
        options += client_options(self.example.topology, node)
        done = cluster("drill", drill.name, *options, "-C", self.stack.folder, "-o", "json", timeout=TIMEOUT)
        print(f"cluster drill {drill.name} on {node}: exit {done.code} after {done.seconds:.0f} s", flush=True)
        assert "drills" in done.json, done
        [row] = done.json["drills"]
        for client in row["clients"] if drill.survivable else ():
            report(f"{self.example.name}: {drill.name}: outage of {client['name']}", client["outage"], "s")
        return row

    def replace(self, node: str) -> None:
        """Give a node a new machine."""
        self.settle()
        before = self.stack.on(node, "cat /etc/machine-id")
        if self.machines:
            self.machines.lab.remove([node], lambda *_: None)
            assert (done := cluster("up", self.machines.folder, "--only", "lab")).code == 0, done
        self.run("node", "replace", node, "--yes")
        assert self.stack.on(node, "cat /etc/machine-id") != before
        self.settle()
        self.assert_up_changes_nothing()

    def rejoin_standbys(self, group: Members) -> None:
        """Copy restored data to the standbys of a database. Until the user does this, they keep the old data."""
        database = self.example.topology.databases.get(group.name)
        for node in database.standby if database else ():
            self.run("rejoin", node, group.name, "--yes")

    def remove_services(self) -> None:
        """Take the sections of all services out of the topology, and apply it.

        Verification would report the ports of the servers that continue as undeclared.
        """
        self.settle()
        path = self.stack.folder / "topology.yml"
        sections = yaml.safe_load(path.read_text())
        kept = (*MACHINE_SECTIONS, *["firewall"] * self.example.has_own_kernels)  # or their kernels would change
        path.write_text(yaml.safe_dump({key: sections[key] for key in kept if key in sections}, sort_keys=False))
        self.run("up", "--yes", "--no-verify", "--accept-loss", "all")


def has_value(data: Data, node: str, value: str) -> bool:
    """Return whether a node has a value. The client may fail while the node is still catching up."""
    try:
        return value in data.read(node)
    except AssertionError as error:
        print(str(error)[-500:])
        return False


def victim(target: DrillTarget, status: Document) -> str:
    """Return the node whose loss the clients of a target notice most."""
    return target.active_node(status) or target.nodes[0]


def client_options(topology: Topology, lost: str) -> list[str]:
    """Return the options that name a node for a drill's clients, because firewalls keep this machine away."""
    if not topology.firewall.enabled:
        return []
    clients = [client for drill in node_losses(topology) for client in drill.target.clients]
    able = (node for node in topology.nodes if all(node in (item.driver_nodes or [node]) for item in clients))
    return ["--clients-on", [node for node in able if node != lost][-1]]


@contextmanager
def running(example: Example, folder: Path, system: System) -> Iterator[Lab]:
    """Set up an example in a directory, and remove its lab at the end."""
    shutil.copytree(FOLDER / "files", folder / "files", dirs_exist_ok=True)
    text, machines = system.topology_text(example) + OBJECTIVES, None
    with ExitStack() as labs:
        if not example.topology.traits.creates_nodes:
            machines = labs.enter_context(new_machines(example, folder, system))
            text += f"ssh: {{user: admin, key: {machines.workspace.paths.operator_key}}}\n"
            (folder / "topology.yml").write_text(text)
            stack = Stack(folder, cluster("up", folder, "--yes", "-o", "json", timeout=TIMEOUT))
            stack.lab = machines.lab
            assert stack.first.code == 0, stack.first
        else:
            stack = labs.enter_context(running_lab(folder, text))
            stack = StackOfGuests(stack.folder, stack.first) if example.has_own_kernels else stack
        report(f"{example.name}: first `up`", stack.first.seconds, "s")
        yield Lab(example, stack, machines)


def new_machines(example: Example, folder: Path, system: System) -> AbstractContextManager[Stack]:
    """Return a lab without services, whose nodes have the names and addresses of the example's machines."""
    topology = example.topology
    sections = {
        "name": f"{topology.name}-hosts",
        "provider": "podman",
        "lab": system.lab(),
        "network": {"subnet": str(topology.network.subnet)},
        "nodes": {name: {"address": str(node.address)} for name, node in topology.nodes.items()},
    }
    return running_lab(folder.with_name(f"{folder.name}-hosts"), yaml.safe_dump(sections), "--only", "lab")
