"""All drills of a topology: each fault of each service."""

import random
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.drills import DrillTarget
from cluster_cli.operations.drills.fault import Fault
from cluster_cli.operations.drills.faults import FAULTS
from cluster_cli.services import SERVICES
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import did_you_mean


@dataclass(frozen=True)
class Drill:
    """One fault of one service.

    Attributes:
        impossible: The reason why the fault cannot be injected in this cluster, or "" if it can.
        needs_force: The reason why the drill runs only with --force, or "" if it can always run. Such a fault
            either interrupts clients for as long as it lasts, or harms data.
        survivable: Whether clients must be served during the fault. This can be true although it needs --force.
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
    def usual(self) -> bool:
        """Return whether the drill is possible and runs without --force."""
        return not (self.impossible or self.needs_force)


def drills(topology: Topology) -> tuple[Drill, ...]:
    """Return all drills, in the order of the services."""
    return tuple(_drills(topology))


def _drills(topology: Topology) -> Iterator[Drill]:
    targets = [target for service in SERVICES for target in service.drills(topology)]
    for target in targets:
        for fault in FAULTS:
            fits = fault.nodes <= len(target.nodes) and (fault.hits_process or not target.only_process)
            if fits and fault.applies(target):
                impossible = fault.not_in_lab if topology.is_lab else ""
                outage = outage_reason(target, fault, targets)
                survivable = not outage and (fault.clients_continue or not fault.needs_force)
                yield Drill(target, fault, impossible, fault.needs_force or outage, survivable)


def outage_reason(target: DrillTarget, fault: Fault, targets: Sequence[DrillTarget]) -> str:
    """Return why a service on the affected nodes would not survive a fault, or "" if all of them would."""
    if reason := too_many(target, fault.nodes) or target.not_survived.get(fault.name, ""):
        return reason
    for other in () if fault.only_this_service else targets:
        common = len(set(other.nodes) & set(target.nodes))
        if common and (reason := too_many(other, min(common, fault.nodes))):
            return f"{other.name} uses the same nodes: {reason}"
    return ""


def too_many(target: DrillTarget, nodes: int) -> str:
    """Return why a service would not survive the failure of this number of nodes; empty if it would."""
    if target.needs_force or nodes <= target.tolerates:
        return target.needs_force
    return f"only {target.tolerates} of its nodes can fail at a time"


def named(known: Sequence[Drill], name: str) -> list[Drill]:
    """Return the drill with this name. For the name of a service, return its drills that run without --force.

    Raises ClusterError (exit 2) if there is none.
    """
    found = [drill for drill in known if drill.name == name]
    of_service = [drill for drill in known if drill.target.name == name]
    found = found or [drill for drill in of_service if drill.usual]
    if of_service and not found:
        reason = next((drill.needs_force for drill in of_service if drill.needs_force), of_service[0].impossible)
        hint = "cluster drill lists them; run one with --force"
        raise ClusterError(f"{name} would not survive any drill", why=reason, hint=hint, code=Exit.USAGE)
    if not found:
        names = [drill.name for drill in known]
        hint = did_you_mean(name, names) or "see all drills: cluster drill"
        raise ClusterError(f"there is no drill {name}", hint=hint, code=Exit.USAGE)
    return found


def on_node(known: Sequence[Drill], node: str, names: Sequence[str]) -> list[Drill]:
    """Return the drills whose fault can be injected on a node.

    Raises ClusterError (exit 2) if there is none, or if `names` has a drill or service of other nodes.
    """
    for drill in (named(known, name)[0] for name in names):
        if node not in drill.target.nodes:
            why = f"its nodes are {', '.join(drill.target.nodes)}"
            what = f"{node} is not a node of {drill.target.name}"
            raise ClusterError(what, why=why, hint="choose one of them", code=Exit.USAGE)
    found = [drill for drill in known if node in drill.target.nodes]
    if not found:
        raise ClusterError(f"no drill can hit {node}", hint="see all drills: cluster drill", code=Exit.USAGE)
    return found


def drawn(known: Sequence[Drill], number: int, seed: int) -> list[Drill]:
    """Pick `number` random drills from those that need no --force. The same seed gives the same drills."""
    possible = [drill for drill in known if drill.usual]
    return random.Random(seed).choices(possible, k=number) if possible else []


def chosen(known: Sequence[Drill], names: Sequence[str], number: int | None, seed: int) -> list[Drill]:
    """Return the drills that a command asks for.

    These are the drills in `names`, or else `number` random ones, or else all that run without --force.
    """
    if names:
        return [drill for name in names for drill in named(known, name)]
    return drawn(known, number, seed) if number else [drill for drill in known if drill.usual]


def document(known: Sequence[Drill]) -> dict[str, Any]:
    """Return the list of drills for JSON."""
    rows = [
        {
            "drill": drill.name,
            "what": drill.fault.what.format(node="a node", unit=drill.target.unit),
            "nodes": list(drill.target.nodes),
            "impossible": drill.impossible,
            "needs_force": drill.needs_force,
        }
        for drill in known
    ]
    return {"schema_version": 1, "drills": rows}
