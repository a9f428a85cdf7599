"""Inject the fault of a drill: on one node, on several nodes one after the other, or on all nodes at once."""

import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from random import Random

from cluster_cli.base.events import Step
from cluster_cli.contract.document import Document
from cluster_cli.contract.host import Host
from cluster_cli.contract.members import Members
from cluster_cli.control.faults import PRIMARY_LOST, UNTIL_BEGUN, FaultError, ImpossibleFaultError, Victim
from cluster_cli.nodes import ssh
from cluster_cli.operations.drills import lost_primary
from cluster_cli.operations.drills.breakage import ActiveFaults
from cluster_cli.operations.drills.catalogue import Drill
from cluster_cli.operations.drills.guard import Guard
from cluster_cli.operations.status.gather import gather
from cluster_cli.runs.run import Run


@dataclass(frozen=True)
class Settings:
    """The settings of a series of drills.

    Attributes:
        seconds: The duration of each fault.
        rng: The random generator that picks a node if the service has no single active node.
        clients_on: The node that runs the test clients, or None for this machine.
        node: The node that gets the fault first, or None for the active node of each service.
        longer: The duration of the faults that last longer than `seconds`, by the drill's name.
    """

    seconds: float
    rng: Random
    clients_on: Host | None = None
    node: str | None = None
    longer: Mapping[str, int] = field(default_factory=dict)


@dataclass(frozen=True)
class InjectedFault:
    """The record of a fault that was injected and has ended.

    Attributes:
        nodes: The nodes that had the fault.
        began: The Unix time at which the fault began.
        ended: The Unix time at which the fault ended.
        failover_error: Why the drill's failover failed. It is "" if the failover succeeded, or if there was none.
    """

    nodes: list[str]
    began: float
    ended: float
    failover_error: str


def inject_fault(run: Run, drill: Drill, guard: Guard, settings: Settings) -> InjectedFault:
    """Inject the fault, keep it active for the configured duration, and end it."""
    settings = replace(settings, seconds=settings.longer.get(drill.name, settings.seconds))
    if fails_over := drill.fault.name == PRIMARY_LOST:
        settings = replace(settings, node=lost_primary.primary_to_kill(run, drill, settings.node))
    with ActiveFaults(run, guard) as active_faults:
        method = inject_one_by_one if drill.fault.nodes else inject_on_all
        start_times = method(run, drill, active_faults, settings)
        start_time = min(start_times.values())
        error = lost_primary.fail_over(run, drill, guard) if fails_over else ""
        wait_until(start_time + settings.seconds)
        end_time = time.time()
    return InjectedFault(list(start_times), start_time, end_time, error)


def inject_on_all(run: Run, drill: Drill, active_faults: ActiveFaults, settings: Settings) -> dict[str, float]:
    """Inject the fault on all nodes of the service. Return the Unix start times by node."""
    for node in drill.target.nodes:
        refuse_client_node(node, settings)
    run.emit(Step(drill.name, drill.fault.description, keep=True))
    hosts = [run.workspace.host(node) for node in drill.target.nodes]
    return ssh.on_all(hosts, lambda host: inject_on_node(run, drill, active_faults, settings, host))


def inject_one_by_one(run: Run, drill: Drill, active_faults: ActiveFaults, settings: Settings) -> dict[str, float]:
    """Inject the fault on the active node, then on the node that takes over. Return Unix start times by node."""
    start_times: dict[str, float] = {}
    for index in range(drill.fault.nodes):
        if start_times:
            wait_until(min(start_times.values()) + settings.seconds * index / drill.fault.nodes)
        node = next_node(run, drill, list(start_times), settings)
        description = drill.fault.description.format(node=node, unit=drill.target.unit)
        run.emit(Step(drill.name, f"{node} gets the same fault" if start_times else description, keep=True))
        start_times[node] = inject_on_node(run, drill, active_faults, settings, run.workspace.host(node))
    return start_times


def inject_on_node(run: Run, drill: Drill, active_faults: ActiveFaults, settings: Settings, host: Host) -> float:
    """Inject the fault on a node, and return the Unix time at which it began.

    First, inject any supporting faults that this fault needs on other nodes (see `Fault.preparation`).
    """
    victim = Victim(drill.target, host, run.workspace)
    if drill.fault.inject:
        return drill.fault.inject(victim)
    preparations = drill.fault.preparation(victim)

    def prepare(other: Host) -> float:
        return active_faults.add(
            Victim(drill.target, other, run.workspace), preparations[other.name], settings.seconds
        )

    ssh.on_all(map(run.workspace.host, preparations), prepare)
    start_time = active_faults.add(victim, drill.fault.request(victim), settings.seconds)
    for node in (node for node, request in preparations.items() if UNTIL_BEGUN in request):
        active_faults.end(node)
    return start_time


def wait_until(moment: float) -> None:
    """Wait until a Unix time."""
    time.sleep(max(0.0, moment - time.time()))


def next_node(run: Run, drill: Drill, broken: Sequence[str], settings: Settings) -> str:
    """Return the node that gets the fault next.

    This is the node that the user chose, or else the service's active node, or else a random node. Nodes in
    `broken` already have the fault, and are skipped. Raises ImpossibleFaultError if the test clients run on the
    selected node, and FaultError if the first fault is for an active node that cannot be determined.
    """
    others = [node for node in drill.target.nodes if node not in broken]
    workspace, group = run.workspace, drill.target.members[0]
    has_active = group.state or group.addresses or drill.target.leader
    preferred = None if broken else settings.node
    if has_active and not preferred:
        document = gather(workspace.topology, workspace.inventory)
        preferred = drill.target.active_node(document)
        if not preferred and not broken:
            refuse_unknown_active_node(group, document)
    node = preferred if preferred in others else settings.rng.choice(others)
    if has_active and node != preferred:
        run.emit(
            Step(drill.name, f"{group.title} has no single active node, so {node} is chosen at random", keep=True)
        )
    refuse_client_node(node, settings)
    return node


def refuse_unknown_active_node(group: Members, document: Document) -> None:
    """Raise FaultError if a node that could not be asked may be the service's active node."""
    entries = (group.status_entry(document), *(document["virtual_ips"][address] for address in group.addresses))
    if silent := [node for node in group.nodes if any(node in entry.get("unknown", ()) for entry in entries)]:
        raise FaultError(
            "no fault was injected, because the active node is unknown",
            where=group.title,
            why=f"{', '.join(silent)} could not be asked",
            hint="choose a node with --node NODE",
        )


def refuse_client_node(node: str, settings: Settings) -> None:
    """Raise ImpossibleFaultError if the test clients run on this node. That error does not stop later drills."""
    if settings.clients_on and settings.clients_on.name == node:
        reason = f"the clients run on {node}; choose another node: --clients-on NODE"
        raise ImpossibleFaultError("the fault could not be injected", where=node, why=reason)
