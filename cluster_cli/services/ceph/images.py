"""Declare and validate the file systems on Ceph's images."""

from collections.abc import Iterator
from typing import Any

from cluster_cli.contract.mount_status import mount_status
from cluster_cli.contract.mounts import filesystem_uuid, mount_point_problems, mount_row
from cluster_cli.contract.service import Cluster
from cluster_cli.services.ceph.secrets import NAME, SECTION
from cluster_cli.topology.model import Topology
from cluster_cli.topology.pacemaker import Filesystem
from cluster_cli.topology.problems import Problem, did_you_mean
from cluster_node.ceph.tools import image_device, image_unit

TYPES = ("ext4", "xfs")


def group_filesystems(topology: Topology) -> Iterator[tuple[str, str, Filesystem]]:
    """Yield each group of Pacemaker that mounts an image, with the image's name."""
    for name, group in topology.pacemaker.groups.items() if topology.pacemaker else ():
        if group.filesystem and group.filesystem.rbd:
            yield name, group.filesystem.rbd, group.filesystem


def directories(topology: Topology, node: str) -> list[str]:
    """Return where a node always mounts images."""
    images = topology.ceph.images.values() if topology.ceph else ()
    return [image.mount.path for image in images if image.mount and image.mount.node == node]


def image_row(cluster: Cluster, node: str, name: str) -> dict[str, Any]:
    """Return an item of `ceph_images`. It has a `directory` unless Pacemaker mounts the image."""
    topology, device = cluster.topology, image_device(name)
    uuid = filesystem_uuid(topology, NAME, name)
    if topology.ceph and (mount := topology.ceph.images[name].mount):
        others = Cluster(topology, tuple(item for item in cluster.services if item.name != NAME), cluster.access)
        row = mount_row(others, node, device, mount.path, mount, uuid)
        return {**row, "name": name, "provider": f"{image_unit(name)}.service"}
    kind = next(disk.type for _, image, disk in group_filesystems(topology) if image == name)
    return {"name": name, "device": device, "type": kind, "uuid": uuid}


def rules(topology: Topology) -> Iterator[Problem]:
    """Report images that do not exist, or that two nodes would mount."""
    images, owners = topology.ceph.images if topology.ceph else {}, {}
    for name, image in images.items():
        if image.mount:
            owners[name] = image.mount.node
            yield from mount_point_problems((*SECTION, "images", name, "mount", "path"), image.mount.path)
    for group, name, disk in group_filesystems(topology):
        path = ("pacemaker", "groups", group, "filesystem")
        if name not in images:
            hint = did_you_mean(name, images) or "add it"
            yield Problem((*path, "rbd"), f'`ceph` has no image "{name}"', hint)
        elif name in owners:
            message = f"{owners[name]} also mounts the image {name}, which would destroy its file system"
            yield Problem((*path, "rbd"), message, "use another image, or a share")
        elif disk.type not in TYPES:
            yield Problem((*path, "type"), "an image cannot get this file system", f"use {' or '.join(TYPES)}")
        owners.setdefault(name, f"the group {group}")


MOUNTS_STATUS = mount_status("ceph_mounts", directories)
