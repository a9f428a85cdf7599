"""Declare a drill for each way in which a member can be fenced."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Literal

from cluster_cli.contract.drills import DrillTarget
from cluster_cli.services.pacemaker import members
from cluster_cli.services.pacemaker.fence_devices import WATCHDOG, WITHOUT_POWER_SWITCH, devices, fencing_of
from cluster_cli.services.pacemaker.fencing import levels
from cluster_cli.topology.model import Topology

FAULT = "fence"


@dataclass(frozen=True)
class Proof:
    """A way to reset a node.

    Attributes:
        way: Pacemaker can be asked only for a node's first level. The agents of a later one are called directly.
            A watchdog is tested by stopping sbd, which feeds it.
        devices: The IDs of the level's devices.
    """

    node: str
    way: Literal["pacemaker", "agents", "watchdog"]
    devices: tuple[str, ...] = ()


def proofs(topology: Topology) -> dict[str, Proof]:
    """Return the proofs by the name of their drill target, such as "fencing/n1-ipmi"."""
    (nodes, fencing), found, result = fencing_of(topology), devices(topology), dict[str, Proof]()
    by_id = {device.id: device for device in found}
    for node in nodes:
        listed = [tuple(level.devices) for level in levels(fencing, found, node)]
        for index, ids in enumerate(listed or [(device.id,) for device in found if node in device.plugs]):
            switches = tuple(name for name in ids if by_id[name].agent not in WITHOUT_POWER_SWITCH)
            if switches and not (index and WATCHDOG in ids):
                title = "+".join(by_id[name].name for name in switches)
                result.setdefault(
                    f"fencing/{node}-{title}", Proof(node, "agents" if index else "pacemaker", switches)
                )
        if fencing.sbd:
            result[f"fencing/{node}-{WATCHDOG}"] = Proof(node, "watchdog")
    return result


def drills(topology: Topology) -> Iterator[DrillTarget]:
    """Yield the targets of the groups, and one for each proof. The groups' clients run during a proof, too."""
    if not (pacemaker := topology.pacemaker):
        return
    groups = list(members.drills(topology))
    yield from groups
    clients = tuple(client for group in groups for client in group.clients)
    for name, proof in proofs(topology).items():
        stays_off = pacemaker.fencing.action == "off" and proof.way != "pacemaker"
        yield DrillTarget(
            name,
            (members.voters(pacemaker),),
            unit="",
            port=0,
            clients=clients,
            needs_no_client=not clients,
            control="pacemaker.fence_drill",
            not_survived={FAULT: "Pacemaker then switches the node off, and you must start it"}
            if stays_off
            else {},
            restarts_nodes=pacemaker.fencing.action == "reboot",
            only_node=proof.node,
        )
