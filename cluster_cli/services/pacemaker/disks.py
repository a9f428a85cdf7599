"""Declare the disks to which DRBD, sbd and the groups write."""

from collections.abc import Iterator

from cluster_cli.contract.disks import DiskClaim
from cluster_cli.services.pacemaker.configuration import FILESYSTEM_AGENT
from cluster_cli.services.pacemaker.drbd.rules import disk_field
from cluster_cli.topology.model import Topology
from cluster_cli.topology.pacemaker import Pacemaker
from cluster_node.san.existing import DEVICE_PREFIX

CLUSTER_FILESYSTEMS = ("gfs2", "ocfs2")  # several nodes may mount these at once


def disk_claims(topology: Topology) -> Iterator[DiskClaim]:
    """Yield the disks. The section `san` claims those that are its LUNs."""
    for claim in all_claims(topology.pacemaker) if topology.pacemaker else ():
        if claim.device.startswith("/dev/") and not (topology.san and claim.device.startswith(DEVICE_PREFIX)):
            yield claim


def all_claims(pacemaker: Pacemaker) -> Iterator[DiskClaim]:
    """Yield a claim for each field that can name a disk."""
    for name, resource in pacemaker.drbd.items():
        for node in resource.nodes:
            owner = f"the copy of the DRBD resource {name} on {node}"
            yield DiskClaim(disk_field(pacemaker, name, node), (node,), resource.disk_of(node), owner)
    for index, disk in enumerate(pacemaker.fencing.sbd.disks if pacemaker.fencing.sbd else ()):
        yield DiskClaim(("pacemaker", "fencing", "sbd", "disks", index), pacemaker.nodes, disk, "sbd")
    for name, group in pacemaker.groups.items():
        if group.filesystem and group.filesystem.device:
            path = ("pacemaker", "groups", name, "filesystem", "device")
            owner = mounter(f"the group {name}", group.filesystem.type)
            yield DiskClaim(path, pacemaker.nodes_of(group), group.filesystem.device, owner)
    groups = {member: group for group in pacemaker.groups.values() for member in group.resources}
    for name, row in pacemaker.resources.items():
        if row.agent == FILESYSTEM_AGENT:
            path = ("pacemaker", "resources", name, "params", "device")
            nodes = pacemaker.nodes_of(groups[name]) if name in groups else pacemaker.nodes
            owner = mounter(f"the resource {name}", str(row.params.get("fstype")))
            yield DiskClaim(path, nodes, str(row.params.get("device")), owner)


def mounter(name: str, kind: str) -> str:
    """Return the owner of a disk with a file system of this kind, which `name` mounts."""
    return f"a file system of type {kind}" if kind in CLUSTER_FILESYSTEMS else name
