"""Declare the fencing of Pacemaker's members: its part of the CIB, the role `fencing`, and the lab's secret."""

from collections.abc import Iterator
from math import ceil
from secrets import token_hex

from cluster_cli.contract.declarations import SecretDeclaration
from cluster_cli.contract.kernels import KernelNeed
from cluster_cli.contract.service import Cluster, Role
from cluster_cli.services.pacemaker.corosync import device_timeouts
from cluster_cli.services.pacemaker.fence_devices import (
    IPMI_AGENTS,
    LAB_SECRET,
    SBD,
    UNFENCING_AGENTS,
    WATCHDOG,
    Device,
    devices,
    fencing_of,
    lab_controllers,
    sbd_seconds,
)
from cluster_cli.services.pacemaker.fence_rules import rules
from cluster_cli.services.pacemaker.parts import Level, Location, Part, Primitive
from cluster_cli.topology.fencing import Fencing, Sbd
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology

__all__ = ["SECRETS", "kernels", "on_node", "part", "resource_defaults", "rules"]

MONITOR = {"name": "monitor", "interval": "60s", "timeout": "60s"}
REJOIN_MARGIN_SECONDS = 6  # for the agent to see that the power is back
SECRETS = (
    SecretDeclaration(
        LAB_SECRET,
        "the password of the lab's emulated management controllers",
        lambda: token_hex(8),  # ipmi_sim takes 16 characters
        lambda topology: [LAB_SECRET] if lab_controllers(topology) else [],
        stages=("pacemaker",),
        why_not_rotatable="a controller has only one password",
        leak_hint="it switches only the nodes of this lab; for a new one, create the lab again in a new directory",
    ),
)


def part(topology: Topology) -> Part:
    """Return the fence devices, where they are monitored, their levels, and the properties of fencing."""
    (members, fencing), found = fencing_of(topology), devices(topology)
    return Part(
        [primitive(device) for device in found],
        [location for device in found for location in locations(device, members)],
        [level for node in members for level in levels(fencing, found, node)],
        properties(fencing),
    )


def primitive(device: Device) -> Primitive:
    """Return a device's resource. Pacemaker uses the device from any node, wherever the resource runs."""
    if all(node == plug for node, plug in device.plugs.items()):
        targets = {"pcmk_host_list": " ".join(device.plugs)}
    else:
        targets = {"pcmk_host_map": ";".join(f"{node}:{plug}" for node, plug in device.plugs.items())}
    meta = {
        "failure-timeout": "60s",
        "priority": 0,  # a device must not count for `priority-fencing-delay`
        **({"provides": "unfencing"} if device.agent in UNFENCING_AGENTS else {}),
    }
    params = {**device.params, **targets}
    return Primitive(device.id, f"stonith:{device.agent}", params, device.secrets, meta, [MONITOR])


def locations(device: Device, members: tuple[str, ...]) -> Iterator[Location]:
    """Yield a preference for the next member, if the device has one target. A node may not reach its own."""
    if len(device.plugs) == 1 and len(members) > 1:
        (target,) = device.plugs
        yield Location(device.id, members[(members.index(target) + 1) % len(members)], "200")


def levels(fencing: Fencing, found: list[Device], node: str) -> list[Level]:
    """Return a node's levels. Each has those of the listed devices that can fence the node."""
    ids = {device.name: device.id for device in found if node in device.plugs}
    own = ([ids[name] for name in level if name in ids] for level in fencing.levels)
    return [Level(node, index, level) for index, level in enumerate(filter(None, own), 1)]


def properties(fencing: Fencing) -> dict[str, object]:
    """Return the cluster properties of fencing."""
    values: dict[str, object] = {"stonith-action": fencing.action}
    if fencing.scsi:  # a member that learns of its fencing restarts, and so releases its addresses
        values["fence-reaction"] = "panic"
    if fencing.delay:
        values["priority-fencing-delay"] = f"{fencing.delay}ms"
    if fencing.sbd and not fencing.sbd.disks:
        values["stonith-watchdog-timeout"] = 2 * sbd_seconds(fencing.sbd)
    return values


def resource_defaults(topology: Topology) -> dict[str, int]:
    """Return a priority for all resources, if there is a `delay`. It favours the node with the highest sum."""
    return {"priority": 1} if fencing_of(topology)[1].delay else {}


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role `fencing` for a member."""
    topology = cluster.topology
    members, fencing = fencing_of(topology)
    if node not in members:
        return
    found = devices(topology)
    own = {name: agent.packages for name, agent in fencing.agents.items() if agent.packages}
    # The role installs sbd itself, after its checks, because Corosync does not start without an installed sbd.
    packaged = (device.agent for device in found if device.name not in (*own, SBD))
    agents = list(dict.fromkeys(map(package_word, packaged)))
    variables = {
        "fencing_node": node,
        "fencing_members": list(members),
        "fencing_rejoin_seconds": rejoin_seconds(topology),
        "fencing_devices": [device_variables(device) for device in found if device.id != WATCHDOG],
        "fencing_agents": agents,
        "fencing_packages": [package for names in own.values() for package in names],
        "fencing_sbd": sbd_variables(topology, fencing, fencing.sbd) if fencing.sbd else {},
    }
    yield Role(
        "fencing",
        variables,
        tuple(f"fencing/agent:{word}" for word in agents),
        later_packages=("fencing/sbd",) if fencing.sbd else (),
    )


def rejoin_seconds(topology: Topology) -> int:
    """Return how long after its reset a node must stay away, so that the others can complete its fencing.

    They first form a membership without it. By corosync.conf(5), that takes the token, which grows by 650 ms for
    each member above two, and then 1.2 tokens for the consensus. A quorum device and sbd add their waits.
    """
    pacemaker = topology.pacemaker
    assert pacemaker
    token = pacemaker.token + 650 * max(0, len(pacemaker.nodes) - 2)
    device = max(device_timeouts(pacemaker)) if pacemaker.quorum_device else 0
    watchdog = 2 * sbd_seconds(pacemaker.fencing.sbd) if pacemaker.fencing.sbd else 0
    return ceil((2.2 * token + device) / SECOND) + watchdog + REJOIN_MARGIN_SECONDS


def package_word(agent: str) -> str:
    """Return what the name of an agent's package calls the agent."""
    name = IPMI_AGENTS[0] if agent in IPMI_AGENTS else agent
    return name.removeprefix("fence_").replace("_", "-")


def device_variables(device: Device) -> dict[str, object]:
    """Return what the role and the verification need to know of a device."""
    return {
        "id": device.id,
        "agent": device.agent,
        "plugs": dict(device.plugs),
        "params": {name: str(value) for name, value in device.params.items() if not name.startswith("pcmk_")},
        "files": list(device.files),
        "secrets": dict(device.secrets),
    }


def sbd_variables(topology: Topology, fencing: Fencing, sbd: Sbd) -> dict[str, object]:
    """Return the settings of sbd. In a lab, the number of softdog's device depends on the hypervisor."""
    is_emulated = topology.traits.chooses_kernels
    return {
        "watchdog": "" if is_emulated else sbd.watchdog or "/dev/watchdog",
        "softdog": is_emulated or sbd.softdog,
        "disks": list(sbd.disks),
        "seconds": sbd_seconds(sbd),
        "action": fencing.action,
    }


def kernels(topology: Topology) -> Iterator[KernelNeed]:
    """Yield that sbd needs a kernel of its own: in a container, a watchdog would reset the host."""
    members, fencing = fencing_of(topology)
    if fencing.sbd:
        yield KernelNeed("sbd", members, ("softdog",))
