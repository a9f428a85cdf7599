"""The validation rules of fencing."""

import re
from collections import Counter
from collections.abc import Iterator, Mapping
from ipaddress import ip_address

from cluster_cli.base.addresses import is_address
from cluster_cli.services.pacemaker.corosync import device_timeouts
from cluster_cli.services.pacemaker.fence_devices import (
    GATES,
    IPMI,
    REDFISH,
    SBD,
    SCSI,
    UNFENCING_AGENTS,
    WATCHDOG,
    WITHOUT_POWER_SWITCH,
    WITNESSES,
    Device,
    devices,
    fencing_of,
    sbd_seconds,
)
from cluster_cli.topology.addresses import cluster_subnet
from cluster_cli.topology.fencing import Agent, Controllers
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.pacemaker import Pacemaker
from cluster_cli.topology.problems import FieldPath, Problem, did_you_mean
from cluster_cli.topology.walks import networks
from cluster_node.san.existing import DEVICE_PREFIX

PATH = ("pacemaker", "fencing")
SECRET_PARAMETER = re.compile(r"(.*_)?(password|passwd|secret|secret_key|token|api_?key|community|kg)")
REFUSED_OPTIONS = {
    **dict.fromkeys(("verbose", "verbose_level"), "it would write passwords to the logs"),
    **dict.fromkeys(("action", "pcmk_reboot_action", "pcmk_off_action"), "set `action` in `fencing`"),
    **dict.fromkeys(("pcmk_host_list", "pcmk_host_map", "pcmk_host_check"), "set `nodes` or `plugs`"),
    **dict.fromkeys(("plug", "port"), "set `plugs`; a network port is `ipport`"),
}


def rules(topology: Topology) -> Iterator[Problem]:
    """Yield the problems of the section `fencing`."""
    if topology.pacemaker:
        for rule in (check_members, check_controllers, check_agents, check_names, check_levels, check_sbd):
            yield from rule(topology)
        yield from check_scsi(topology.pacemaker)
        yield from check_reservations(topology, topology.pacemaker)


def check_scsi(pacemaker: Pacemaker) -> Iterator[Problem]:
    """Check that reservations protect every file system, wherever they count as a success alone."""
    fencing, protected = pacemaker.fencing, pacemaker.lun_devices
    others = [name for name, group in pacemaker.groups.items() if group.filesystem and name not in protected]
    gates = {name for name, row in fencing.agents.items() if row.agent in GATES}
    if fencing.scsi and not pacemaker.groups:
        yield Problem(PATH[:1], "`fencing.scsi` needs a group with a LUN", "add one, or remove `scsi`")
    elif fencing.scsi and not protected:
        hint = "give a group `filesystem: {lun: NAME, ...}`, or remove it"
        yield Problem((*PATH, SCSI), "none of the groups has a LUN on which a member could be locked out", hint)
    elif fencing.scsi and others and (not fencing.levels or {SCSI} in ({*it} - gates for it in fencing.levels)):
        message = f"a member that is locked out of the LUNs could still write to the file system of {others[0]}"
        yield Problem((*PATH, SCSI), message, "fence by power or with sbd instead")


def check_reservations(topology: Topology, pacemaker: Pacemaker) -> Iterator[Problem]:
    """Check that SCSI reservations in `agents` do not count as a success for DRBD or Ceph, which ignore them."""
    agents, disks = {row.name: row.agent for row in devices(topology)}, pacemaker.groups.items()
    exposed = [
        name for name, group in disks if group.filesystem and (group.filesystem.drbd or group.filesystem.rbd)
    ]
    for level in (pacemaker.fencing.levels or [(name,) for name in agents]) if exposed else ():
        acting = [name for name in level if agents.get(name) not in GATES]
        is_weak = all(agents.get(name) in UNFENCING_AGENTS for name in acting)
        if is_weak and (own := [name for name in acting if name in pacemaker.fencing.agents]):
            message = (
                f"a member that is locked out of SCSI disks could still write to the file system of {exposed[0]}"
            )
            yield Problem((*PATH, "agents", own[0]), message, "fence by power or with sbd instead")


def check_members(topology: Topology) -> Iterator[Problem]:
    """Check that every member has a device that can cut it off."""
    members, _ = fencing_of(topology)
    able = (device for device in devices(topology) if device.agent not in (*GATES, *WITNESSES))
    covered = {node for device in able for node in device.plugs}
    if lacking := [node for node in members if node not in covered]:
        is_emulated = topology.traits.emulates_controllers
        idle = next((device.agent for device in devices(topology) if lacking[0] in device.plugs), "")
        yield Problem(
            PATH,
            f"no device can fence {', '.join(lacking)}, so `pacemaker` could run a resource on two nodes"
            + (f"; {idle} cuts no node off" if idle else ""),
            "write `fencing: {ipmi: {}}`"
            if is_emulated
            else "list each member in `ipmi`, `redfish` or `agents`; or use `sbd`",
        )


def check_controllers(topology: Topology) -> Iterator[Problem]:
    """Check the sections `ipmi` and `redfish`."""
    members, fencing = fencing_of(topology)
    if topology.traits.emulates_controllers:
        if fencing.redfish:
            yield Problem((*PATH, REDFISH), "a lab emulates only IPMI controllers", "write `ipmi: {}` instead")
        return
    for name, section in ((IPMI, fencing.ipmi), (REDFISH, fencing.redfish)):
        if section:
            yield from controller_problems((*PATH, name), section, members)


def controller_problems(path: FieldPath, section: Controllers, members: tuple[str, ...]) -> Iterator[Problem]:
    """Yield the problems of real controllers."""
    if not section.nodes:
        yield Problem(path, "has no controllers", "list them, as in `nodes: {node1: {address: 192.0.2.101}}`")
    for key, hint in (("user", "such as `user: fence`"), ("password", "name a secret, as in `password: bmc`")):
        if not getattr(section, key) and any(not getattr(own, key) for own in section.nodes.values()):
            yield Problem(path, f"needs `{key}`", hint)
    yield from option_problems((*path, "options"), section.options, "set `password`, or use `agents`")
    seen: dict[object, str] = {}
    for node, own in section.nodes.items():
        yield from member_problems((*path, "nodes", node), node, members)
        yield from option_problems((*path, "nodes", node, "options"), own.options, "set `password`")
        first = seen.setdefault((own.address, own.port, *sorted(own.options.items())), node)
        if first != node:
            message = f"is also the controller of {first}, so the wrong node would lose power"
            yield Problem((*path, "nodes", node, "address"), message, "give each node its own controller")


def check_agents(topology: Topology) -> Iterator[Problem]:
    """Check the entries of `agents`."""
    members, fencing = fencing_of(topology)
    for name, agent in fencing.agents.items():
        path = (*PATH, "agents", name)
        if agent.agent in ("fence_sbd", "fence_watchdog"):
            yield Problem((*path, "agent"), "needs the daemon sbd", "use `sbd` in `fencing` instead")
        if not (agent.nodes or agent.plugs):
            yield Problem(path, "fences no node", "list its `nodes` or `plugs`, or remove it")
        if topology.traits.emulates_controllers and not stays_in_lab(topology, agent):
            message = "this device is outside of the lab, and could switch real machines off"
            yield Problem(path, message, "in a lab, write `fencing: {ipmi: {}}`")
        yield from option_problems((*path, "options"), agent.options, "name a secret in `secrets` instead")
        for index, node in enumerate(agent.nodes):
            yield from member_problems((*path, "nodes", index), node, members)
        seen: dict[str, str] = {}
        for node, plug in agent.plugs.items():
            yield from member_problems((*path, "plugs", node), node, members)
            if agent.nodes and node not in agent.nodes:
                yield Problem((*path, "plugs", node), f"{node} is not in the device's `nodes`", "add it there")
            if (first := seen.setdefault(plug, node)) != node:
                yield Problem((*path, "plugs", node), f"is also the plug of {first}", "give each node its own")


def stays_in_lab(topology: Topology, agent: Agent) -> bool:
    """Return whether an agent needs no device, or its device has an address in one of the lab's networks."""
    subnets = (cluster_subnet(topology), *(network.subnet for _, network in networks(topology)))
    given = [str(agent.options[name]) for name in ("ip", "ipaddr") if name in agent.options]
    inside = (
        is_address(text) and any(ip_address(text) in subnet for subnet in subnets if subnet) for text in given
    )
    return all(inside) if given else agent.agent in WITHOUT_POWER_SWITCH


def member_problems(path: FieldPath, node: str, members: tuple[str, ...]) -> Iterator[Problem]:
    """Yield a problem if a device lists a node that is no member."""
    if node not in members:
        yield Problem(path, f"{node} is not in pacemaker.nodes", "only members are fenced; remove it here")


def option_problems(path: FieldPath, options: Mapping[str, object], secret_hint: str) -> Iterator[Problem]:
    """Yield a problem for each option that is a secret, or that other fields decide."""
    for name in options:
        if SECRET_PARAMETER.fullmatch(name):
            yield Problem((*path, name), "a secret must not stand in the topology", secret_hint)
        elif name in REFUSED_OPTIONS:
            yield Problem((*path, name), "cannot be set here", REFUSED_OPTIONS[name])


def check_names(topology: Topology) -> Iterator[Problem]:
    """Check that the devices' names and IDs are unique."""
    ids = Counter(device.id for device in devices(topology))
    for name in fencing_of(topology)[1].agents:
        if name in (IPMI, REDFISH, SBD, WATCHDOG) or ids[f"fence-{name}"] > 1:
            yield Problem((*PATH, "agents", name), "this name is reserved for a built-in device", "rename it")


def advised_levels(found: list[Device]) -> str:
    """Return `levels` with a level for each device. A gate precedes the device in each level that cuts off."""
    agents = {device.name: device.agent for device in found}
    gates = [name for name, agent in agents.items() if agent in GATES]
    levels = [
        *([name] for name, agent in agents.items() if agent in WITNESSES),
        *([*gates, name] for name, agent in agents.items() if agent not in (*GATES, *WITNESSES)),
    ]
    return "[" + ", ".join(f"[{', '.join(level)}]" for level in levels or [[*gates, IPMI]]) + "]"


def check_levels(topology: Topology) -> Iterator[Problem]:
    """Check that `levels` orders all devices, if a node has several."""
    (members, fencing), found, path = fencing_of(topology), devices(topology), (*PATH, "levels")
    names = list(dict.fromkeys(device.name for device in found))
    listed = [name for level in fencing.levels for name in level]
    for index, level in enumerate(fencing.levels):
        for name in (name for name in level if name not in names):
            yield Problem((*path, index), f'there is no device "{name}"', did_you_mean(name, names))
        agents = [device.agent for device in found if device.name in level]
        if agents and all(agent in GATES for agent in agents):
            message = f"{agents[0]} cuts no node off, but its success would count as fencing"
            yield Problem((*path, index), message, f"write `levels: {advised_levels(found)}`")
        for node in members:
            able = [device.name for device in found if device.name in level and node in device.plugs]
            if able and (lacking := [name for name in level if name in names and name not in able]):
                message = f"{lacking[0]} cannot fence {node}, so {able[0]} alone would count as a success"
                yield Problem((*path, index), message, f"add {node} to {lacking[0]}, or split the level")
    if listed and (unused := [name for name in names if name not in listed]):
        yield Problem(path, f"Pacemaker would never use {', '.join(unused)}", "add every device to a level")
    several = [node for node in members if sum(node in device.plugs for device in found) > 1]
    if several and not listed:
        yield Problem(
            PATH,
            f"{several[0]} has several devices, but there are no `levels`",
            f"to try one after the other: `levels: {advised_levels(found)}`; "
            "devices that must all succeed, such as two power supplies, share a level",
        )
    if fencing.sbd and not fencing.sbd.disks and SBD in listed[:-1]:
        yield Problem(path, "sbd without disks only waits, so no device after it is tried", "list it last")


def check_sbd(topology: Topology) -> Iterator[Problem]:
    """Check sbd's disks and timeout."""
    assert topology.pacemaker
    sbd, path = topology.pacemaker.fencing.sbd, (*PATH, SBD)
    if not sbd:
        return
    if len(set(sbd.disks)) < len(sbd.disks):
        yield Problem((*path, "disks"), "lists a disk twice", "list each once")
    for index, disk in enumerate(sbd.disks):
        if re.fullmatch(r"/dev/(sd|vd|xvd|nvme|dm-)[a-z0-9]+", disk):
            message = "this name can mean another disk on another node, or after a reboot"
            yield Problem((*path, "disks", index), message, "use its name in /dev/disk/by-id")
        elif topology.traits.chooses_kernels and disk.startswith("/dev/disk/by-id/lab-"):
            yield Problem((*path, "disks", index), "a lab's nodes do not share their disks", "remove `disks`")
    needed = max(device_timeouts(topology.pacemaker)) // SECOND + 3
    if topology.pacemaker.quorum_device and not sbd.disks and sbd_seconds(sbd) < needed:
        yield Problem(
            path,
            "the watchdog would reset healthy nodes while Corosync waits for the quorum device",
            f"set `timeout: {needed}s`, or add `disks`",
        )
    is_on_lun = any(disk.startswith(DEVICE_PREFIX) for disk in sbd.disks)
    if topology.pacemaker.quorum_device and is_on_lun and sbd_seconds(sbd) < needed:
        message = "sbd would not trust the quorum device, and would reset all members while the SAN is down"
        yield Problem(path, message, f"set `timeout: {needed}s`")
