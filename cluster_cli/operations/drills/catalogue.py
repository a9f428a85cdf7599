"""List and select the drills (fault injection tests) of a topology. Each fault of each service is one drill."""

import random
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.drills import DrillClient, DrillTarget
from cluster_cli.control.faults import Fault
from cluster_cli.operations.drills.faults import faults_of
from cluster_cli.services import SERVICES
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import did_you_mean


@dataclass(frozen=True)
class Drill:
    """A test that injects one fault into one service.

    Attributes:
        impossible: The reason why the fault cannot be injected in this cluster, or "" if it can.
        needs_force: The reason why the drill runs only with --force, or "" if it can always run. A fault needs
            --force if it interrupts clients for as long as it lasts, or if it harms data.
        survivable: Whether clients must be served during the fault. This can be true even if --force is needed.
    """

    target: DrillTarget
    fault: Fault
    impossible: str = ""
    needs_force: str = ""
    survivable: bool = True

    @property
    def name(self) -> str:
        """Return the name of the drill, for example "database/main/node-killed"."""
        return f"{self.target.name}/{self.fault.name}"

    @property
    def runs_by_default(self) -> bool:
        """Return whether the drill is possible and runs without --force."""
        return not (self.impossible or self.needs_force)


def list_drills(topology: Topology) -> tuple[Drill, ...]:
    """Return all drills, in the order of the services."""
    return tuple(_iter_drills(topology))


def all_targets(topology: Topology) -> list[DrillTarget]:
    """Return the targets that the services declare."""
    return [target for service in SERVICES for target in service.drills(topology)]


def all_clients(topology: Topology) -> list[DrillClient]:
    """Return the test clients that the services declare. Those that do not write come first."""
    by_name = {client.name: client for target in all_targets(topology) for client in target.clients}
    return sorted(by_name.values(), key=lambda client: client.writes)


def is_measured(topology: Topology, target: DrillTarget, clients: Collection[str]) -> bool:
    """Return whether the results of the named clients show if a target has survived a fault."""
    return target.needs_no_client or any(row.name in clients and row.uses(target) for row in all_clients(topology))


def _iter_drills(topology: Topology) -> Iterator[Drill]:
    targets = all_targets(topology)
    for target in targets:
        for fault in faults_of(target):
            impossible = fault.needs_kernel if any(map(topology.shares_kernel, target.nodes)) else ""
            outage = outage_reason(target, fault, targets)
            survivable = not outage and (fault.clients_continue or not fault.needs_force)
            yield Drill(target, fault, impossible, fault.needs_force or outage, survivable)


def outage_reason(target: DrillTarget, fault: Fault, targets: Sequence[DrillTarget]) -> str:
    """Return why a service on the affected nodes would not survive a fault, or "" if all services would."""
    if reason := node_loss_reason(target, fault.nodes) or target.not_survived.get(fault.name, ""):
        return reason
    for other in () if fault.only_this_service else targets:
        common = len(set(other.nodes) & set(target.nodes))
        if common and (reason := node_loss_reason(other, min(common, fault.nodes))):
            return f"{other.name} uses the same nodes: {reason}"
    return ""


def node_loss_reason(target: DrillTarget, failed_count: int) -> str:
    """Return why a service would not survive if this many nodes failed, or "" if it would survive."""
    if target.needs_force or failed_count <= target.tolerated_failures:
        return target.needs_force
    return f"only {target.tolerated_failures} of its nodes can fail at a time"


def is_named(target: DrillTarget, name: str) -> bool:
    """Return whether `name` selects a target. The targets of single nodes are also selected by their kind."""
    return name == target.name or bool(target.only_node and name == target.kind)


def drills_named(all_drills: Sequence[Drill], name: str) -> list[Drill]:
    """Return the drill called `name`. If `name` is a service, return those of its drills that need no --force.

    Raises ClusterError (exit 2) if no drill matches.
    """
    matches = [drill for drill in all_drills if drill.name == name]
    service_drills = [drill for drill in all_drills if is_named(drill.target, name)]
    matches = matches or [drill for drill in service_drills if drill.runs_by_default]
    if service_drills and not matches:
        reason = next(
            (drill.needs_force for drill in service_drills if drill.needs_force), service_drills[0].impossible
        )
        hint = "list the drills with `cluster drill`, then run one with --force"
        raise ClusterError(f"{name} would not survive any drill", why=reason, hint=hint, code=Exit.USAGE)
    if not matches:
        names = [drill.name for drill in all_drills]
        hint = did_you_mean(name, names) or "see all drills: cluster drill"
        raise ClusterError(f"there is no drill `{name}`", hint=hint, code=Exit.USAGE)
    return matches


def drills_on_node(all_drills: Sequence[Drill], node: str, names: Sequence[str]) -> list[Drill]:
    """Return the drills whose fault can be injected on a node.

    Raises ClusterError (exit 2) if there are none, or if a drill or service in `names` does not use this node.
    """
    for drill, *others in (drills_named(all_drills, name) for name in names):
        if not any(node in row.target.nodes for row in (drill, *others)):
            reason = f"its nodes are {', '.join(drill.target.nodes)}"
            message = f"{node} is not a node of {drill.target.name}"
            raise ClusterError(message, why=reason, hint="choose one of them", code=Exit.USAGE)
    matches = [drill for drill in all_drills if node in drill.target.nodes]
    if not matches:
        raise ClusterError(f"no drill can target {node}", hint="see all drills: cluster drill", code=Exit.USAGE)
    return matches


def random_drills(all_drills: Sequence[Drill], count: int, seed: int) -> list[Drill]:
    """Pick `count` random drills that run without --force. The same seed gives the same drills."""
    possible = [drill for drill in all_drills if drill.runs_by_default]
    return random.Random(seed).choices(possible, k=count) if possible else []


def select_drills(all_drills: Sequence[Drill], names: Sequence[str], count: int | None, seed: int) -> list[Drill]:
    """Return the drills that the user selected on the command line.

    If `names` is given, return those drills. If `count` is given, return that many random drills. Otherwise,
    return all drills that run without --force.
    """
    if names:
        return [drill for name in names for drill in drills_named(all_drills, name)]
    return (
        random_drills(all_drills, count, seed)
        if count
        else [drill for drill in all_drills if drill.runs_by_default]
    )


def drills_document(all_drills: Sequence[Drill]) -> dict[str, Any]:
    """Return the list of drills as a JSON document."""
    rows = [
        {
            "drill": drill.name,
            "what": drill.fault.description.format(node="a node", unit=drill.target.unit),
            "nodes": list(drill.target.nodes),
            "impossible": drill.impossible,
            "needs_force": drill.needs_force,
        }
        for drill in all_drills
    ]
    return {"schema_version": 1, "drills": rows}
