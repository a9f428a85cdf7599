"""Inject the fault of a drill: on one node, on several nodes in turn, or on all nodes at once."""

import time
from collections.abc import Sequence
from dataclasses import dataclass, replace
from random import Random

from cluster_cli.base.events import Step
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.operations.drills import lost_primary
from cluster_cli.operations.drills.breakage import Breakage
from cluster_cli.operations.drills.catalogue import Drill
from cluster_cli.operations.drills.fault import PRIMARY_LOST, UNTIL_BEGUN, Victim
from cluster_cli.operations.drills.guard import Guard
from cluster_cli.operations.drills.node_fault import ImpossibleError
from cluster_cli.operations.status.gather import gather
from cluster_cli.runs.run import Run


@dataclass(frozen=True)
class Settings:
    """The settings of a series of drills.

    Attributes:
        seconds: The duration of each fault.
        chance: The random generator that picks a node when no node is the active one.
        clients_on: The node that runs the test clients, or None for this machine.
        node: The node that gets the fault first, or None for the active node of each service.
    """

    seconds: float
    chance: Random
    clients_on: Host | None = None
    node: str | None = None


@dataclass(frozen=True)
class Caused:
    """A fault that has ended.

    Attributes:
        nodes: The nodes that had the fault.
        began: The Unix time at which it began.
        ended: The Unix time at which it ended.
        failover_error: Why the failover of the drill failed; "" if it succeeded, or if there was none.
    """

    nodes: list[str]
    began: float
    ended: float
    failover_error: str


def cause(run: Run, drill: Drill, guard: Guard, settings: Settings) -> Caused:
    """Inject the fault, and end it."""
    if fails_over := drill.fault.name == PRIMARY_LOST:
        settings = replace(settings, node=lost_primary.primary_of(run, drill, settings.node))
    with Breakage(run, guard) as breakage:
        method = one_by_one if drill.fault.nodes else all_at_once
        begins = method(run, drill, breakage, settings)
        began = min(begins.values())
        error = lost_primary.fail_over(run, drill, guard) if fails_over else ""
        wait_until(began + settings.seconds)
        ended = time.time()
    return Caused(list(begins), began, ended, error)


def all_at_once(run: Run, drill: Drill, breakage: Breakage, settings: Settings) -> dict[str, float]:
    """Inject the fault on all nodes of the service, and return the Unix time at which it began on each."""
    for node in drill.target.nodes:
        refuse_clients(node, settings)
    run.emit(Step(drill.name, drill.fault.what, keep=True))
    hosts = [run.workspace.host(node) for node in drill.target.nodes]
    return ssh.on_all(hosts, lambda host: begin(run, drill, breakage, settings, host))


def one_by_one(run: Run, drill: Drill, breakage: Breakage, settings: Settings) -> dict[str, float]:
    """Inject the fault on the active node, then on the one that took over. Return the Unix start times by node."""
    begins: dict[str, float] = {}
    for number in range(drill.fault.nodes):
        if begins:
            wait_until(min(begins.values()) + settings.seconds * number / drill.fault.nodes)
        node = next_node(run, drill, list(begins), settings)
        what = drill.fault.what.format(node=node, unit=drill.target.unit)
        run.emit(Step(drill.name, f"the same happens to {node}" if begins else what, keep=True))
        begins[node] = begin(run, drill, breakage, settings, run.workspace.host(node))
    return begins


def begin(run: Run, drill: Drill, breakage: Breakage, settings: Settings, host: Host) -> float:
    """Inject the fault on a node, after its preparation, and return the Unix time at which it began."""
    victim = Victim(drill.target, host, run.workspace)
    before = drill.fault.preparation(victim)

    def prepare(other: Host) -> float:
        return breakage.add(Victim(drill.target, other, run.workspace), before[other.name], settings.seconds)

    ssh.on_all(map(run.workspace.host, before), prepare)
    began = breakage.add(victim, drill.fault.request(victim), settings.seconds)
    for node in (node for node, request in before.items() if UNTIL_BEGUN in request):
        breakage.end(node)
    return began


def wait_until(moment: float) -> None:
    """Wait until a Unix time."""
    time.sleep(max(0.0, moment - time.time()))


def next_node(run: Run, drill: Drill, broken: Sequence[str], settings: Settings) -> str:
    """Return the node that the user chose, or else the service's active node, or else a random one.

    Nodes in `broken` are skipped. Raises ImpossibleError if the test clients run on the chosen node.
    """
    others = [node for node in drill.target.nodes if node not in broken]
    workspace, group = run.workspace, drill.target.members[0]
    has_active = group.state or group.addresses
    found = None if broken else settings.node
    if has_active and not found:
        found = drill.target.active(gather(workspace.topology, workspace.inventory))
    node = found if found in others else settings.chance.choice(others)
    refuse_clients(node, settings)
    return node


def refuse_clients(node: str, settings: Settings) -> None:
    """Raise ImpossibleError if the clients run on this node. Other drills of a series can continue."""
    if settings.clients_on and settings.clients_on.name == node:
        why = f"the clients run on {node}; choose another node: --clients-on NODE"
        raise ImpossibleError("the fault could not be injected", where=node, why=why)
