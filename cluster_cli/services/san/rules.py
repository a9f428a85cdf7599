"""Validate the section `san`, and the use of its LUNs."""

from collections.abc import Iterator

from cluster_cli.contract.disks import DiskClaim
from cluster_cli.contract.mounts import mount_point_problems, overlap
from cluster_cli.services.san import luns
from cluster_cli.topology.addresses import cluster_subnet
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem, did_you_mean
from cluster_cli.topology.san import San, lun_device
from cluster_cli.topology.walks import networks
from cluster_node.san.existing import DEVICE_PREFIX

SECTION: FieldPath = ("san",)
SBD: FieldPath = ("pacemaker", "fencing", "sbd")
FILESYSTEMS = ("ext4", "xfs")
MIN_SBD_SECONDS = 15  # longer than a change of paths
PROTECTED_OPTIONS = ("node.session.auth.", "node.startup", "node.conn[0].startup", "node.conn[0].address")


def check_target(topology: Topology, san: San) -> Iterator[Problem]:
    """Report a target that its users cannot reach over each path."""
    if not (target := san.target):
        return
    path = (*SECTION, "target")
    if target.node in luns.initiators(topology):
        message = f"{target.node} also uses LUNs, and could wait for itself when memory is short"
        yield Problem((*path, "node"), message, "use a node that mounts no LUN, and is no member of Pacemaker")
    nodes = [node for node in topology.nodes if node in (target.node, *luns.initiators(topology))]
    for index, network in enumerate(target.networks):
        if network in target.networks[:index]:
            yield Problem((*path, "networks"), f"{network} is listed twice", "give each path its own network")
        elif missing := [node for node in nodes if not luns.address_on(topology, node, network)]:
            message = f"{', '.join(missing)}: no address on the network `{network}`, which carries a path"
            yield Problem(path, message, f"add `networks.{network}` with these nodes, or set `networks` here")


def check_array(topology: Topology, san: San) -> Iterator[Problem]:
    """Report an array that is incomplete, or that a lab must not use."""
    if bool(san.target) == bool(san.array):
        yield Problem(SECTION, "needs either `target` or `array`", "set one of them")
    if not (array := san.array):
        return
    path = (*SECTION, "array")
    if len({*array.portals}) < len(array.portals):
        yield Problem((*path, "portals"), "lists an address twice", "give each path its own portal")
    if bool(array.target_user) != bool(array.target_password):
        yield Problem(path, "mutual CHAP needs both `target_user` and `target_password`", "set both, or neither")
    subnets = [cluster_subnet(topology), *(network.subnet for _, network in networks(topology))]
    outside = [ip for ip in array.portals if not any(subnet and ip in subnet for subnet in subnets)]
    if topology.traits.chooses_kernels and outside:
        message = f"{outside[0]} is outside of the lab, whose nodes could then write to real LUNs"
        yield Problem((*path, "portals"), message, "in a lab, use `target` instead")


def check_luns(topology: Topology, san: San) -> Iterator[Problem]:
    """Report LUNs and initiators that cannot be told apart, and settings that `cluster` decides."""
    needed, unused, owners = *(("wwid", "size") if san.array else ("size", "wwid")), dict[object, str]()
    for name, lun in san.luns.items():
        path, kind = (*SECTION, "luns", name), "`array`" if san.array else "`target`"
        if not getattr(lun, needed) or getattr(lun, unused):
            yield Problem(path, f"a LUN of {kind} has a `{needed}`, and no `{unused}`", f"set only `{needed}`")
        elif (other := owners.setdefault(lun.wwid or luns.number(name), name)) != name:
            if lun.wwid:
                yield Problem((*path, "wwid"), f"this is also the LUN {other}", "list each LUN once")
            else:
                yield Problem(path, f"would get the same number as the LUN {other}", "rename the newer one")
    for node in luns.initiators(topology):
        if (other := owners.setdefault(luns.initiator_name(topology, san, node).lower(), node)) != node:
            yield Problem((*SECTION, "initiators"), f"{node} has the name of {other}", "give each node its own")
    for key in (key for key in san.iscsi_options if key.startswith(PROTECTED_OPTIONS) and "chap_algs" not in key):
        yield Problem((*SECTION, "iscsi_options", key), "`cluster` decides this setting", "remove it")


def check_mounts(topology: Topology, san: San) -> Iterator[Problem]:
    """Report mount points that are taken."""
    taken = {name: list(node.mounts) for name, node in topology.nodes.items()}
    for name, mount in ((name, lun.mount) for name, lun in san.luns.items() if lun.mount):
        path, others = (*SECTION, "luns", name, "mount", "directory"), taken.setdefault(mount.node, [])
        yield from mount_point_problems(path, mount.directory)
        if other := next((other for other in others if overlap(other, mount.directory)), None):
            yield Problem(path, f"{mount.node} also mounts {other}", "use directories that lie side by side")
        elif f"{mount.directory}/".startswith(f"{luns.DATA}/"):
            yield Problem(path, "this is the directory of the target", "use another one")
        others.append(mount.directory)


def owners_of(topology: Topology, san: San, name: str) -> list[str]:
    """Return what writes to a LUN."""
    mount = san.luns[name].mount
    return [
        *([mount.node] if mount else []),
        *(f"the group {group}" for group in luns.groups_on(topology, name)),
        *(["sbd"] if lun_device(name) in luns.sbd_disks(topology) else []),
    ]


def disk_claims(topology: Topology) -> Iterator[DiskClaim]:
    """Yield each LUN that has an owner, under its own name and under its worldwide name."""
    san = topology.san
    for name, lun in san.luns.items() if san else ():
        if san and owners_of(topology, san, name):
            for device in (lun_device(name), f"/dev/disk/by-id/dm-uuid-mpath-{luns.wwid(topology, name, lun)}"):
                yield DiskClaim((*SECTION, "luns", name), tuple(topology.nodes), device, "a LUN of `san`")


def check_owners(topology: Topology, san: San) -> Iterator[Problem]:
    """Report LUNs that have two owners. A file system that two nodes mount is destroyed."""
    for name in san.luns:
        owners = owners_of(topology, san, name)
        if len(owners) > 1:
            message = f"{' and '.join(owners)} would write to it at once, which destroys a file system"
            yield Problem((*SECTION, "luns", name), message, "give each its own LUN; to share files, see `shares`")
    free = {name: lun for name, lun in san.luns.items() if not owners_of(topology, san, name)}
    names, wwids = {*map(lun_device, free)}, [lun.wwid[1:] for lun in free.values() if lun.wwid]
    for node, settings in topology.nodes.items():
        for directory, mount in settings.mounts.items():
            if mount.disk in names or any(wwid in mount.disk for wwid in wwids):
                path = ("nodes", node, "mounts", directory, "disk")
                yield Problem(path, "this is a LUN of `san`", "use the LUN's `mount` instead")


def check_pacemaker(topology: Topology) -> Iterator[Problem]:
    """Report groups and disks of sbd that cannot use their LUN."""
    if not (pacemaker := topology.pacemaker):
        return
    known, used = topology.san.luns if topology.san else {}, dict[FieldPath, str]()
    for name, group in pacemaker.groups.items():
        path, disk = ("pacemaker", "groups", name, "filesystem"), group.filesystem
        if disk and (disk.lun or (known and name in pacemaker.lun_devices)):
            used[path] = pacemaker.lun_devices[name]
        if disk and disk.lun and disk.type not in FILESYSTEMS:
            hint = f"use {' or '.join(FILESYSTEMS)}; or format it yourself, and set `device: {disk.source}`"
            yield Problem((*path, "type"), f"`cluster` cannot make {disk.type}", hint)
    disks = {(*SBD, "disks", index): disk for index, disk in enumerate(luns.sbd_disks(topology)) if known}
    for place, device in (used | disks).items():
        if device.startswith(DEVICE_PREFIX) and (name := device.removeprefix(DEVICE_PREFIX)) not in known:
            yield Problem(place, f'`san` has no LUN "{name}"', did_you_mean(name, known) or "add it to `san.luns`")
    is_on_lun = any(disk.startswith(DEVICE_PREFIX) for disk in disks.values())
    if is_on_lun and pacemaker.fencing.sbd and pacemaker.fencing.sbd.timeout < MIN_SBD_SECONDS * SECOND:
        message = "a message to a node could arrive too late while multipath changes to another path"
        yield Problem(SBD, message, f"set `timeout: {MIN_SBD_SECONDS}s` or more")


def rules(topology: Topology) -> Iterator[Problem]:
    """Yield all problems."""
    yield from check_pacemaker(topology)
    if topology.san:
        for check in (check_array, check_target, check_luns, check_mounts, check_owners):
            yield from check(topology, topology.san)
