"""Declare the disks that nodes mount for directories. The stage is the first, before a package writes there."""

import re
from collections.abc import Iterator

from cluster_cli.contract.disks import DiskClaim, DiskUse, double_claims
from cluster_cli.contract.features import without_drill
from cluster_cli.contract.holdings import Holding, Locator
from cluster_cli.contract.kernels import KernelNeed
from cluster_cli.contract.members import Members
from cluster_cli.contract.mount_status import mount_status
from cluster_cli.contract.mounts import filesystem_uuid, mount_point_problems, mount_row, mounted_store, overlap
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.contract.stores import Directory
from cluster_cli.topology.disks import LAB_DISK, UNSTABLE_NAME
from cluster_cli.topology.model import Topology
from cluster_cli.topology.mounts import Mount
from cluster_cli.topology.problems import Problem


def mounts(topology: Topology) -> Iterator[tuple[str, str, Mount]]:
    """Yield all mounts, each with its node and its directory."""
    return ((name, *item) for name, node in topology.nodes.items() for item in node.mounts.items())


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role of a node with mounts."""
    rows = [
        mount_row(cluster, node, mount.disk, directory, mount, filesystem_uuid(cluster.topology, node, directory))
        for directory, mount in cluster.topology.nodes[node].mounts.items()
    ]
    if rows:
        yield Role("mounts", {"mounts_filesystems": rows}, tuple({f"mounts/{row['type']}": 0 for row in rows}))


def disks(topology: Topology) -> Iterator[DiskUse]:
    """Yield the disks."""
    for node, directory, mount in mounts(topology):
        uuid = mount.uuid or filesystem_uuid(topology, node, directory)
        yield DiskUse(node, mount.disk, f"the directory {directory}", (mount.type, uuid))


def disk_claims(topology: Topology) -> Iterator[DiskClaim]:
    """Yield the disks, each with its mount as the owner."""
    for node, directory, mount in mounts(topology):
        path = ("nodes", node, "mounts", directory, "disk")
        yield DiskClaim(path, (node,), mount.disk, f"the mount {node}:{directory}")


def disks_have_one_owner(cluster: Cluster) -> Iterator[Problem]:
    """Report the disks of all services that have two owners."""
    return double_claims(claim for service in cluster.services for claim in service.disk_claims(cluster.topology))


def check_disks(topology: Topology) -> Iterator[Problem]:
    """Report disks that may be others after a reboot, or that a lab lacks."""
    for node, directory, mount in mounts(topology):
        path, disk = ("nodes", node, "mounts", directory, "disk"), mount.disk
        if UNSTABLE_NAME.fullmatch(disk):
            yield Problem(path, f"{disk} can be another disk after a reboot", "use its name in /dev/disk/by-id")
        elif topology.traits.chooses_kernels and disk.removeprefix(LAB_DISK) not in topology.nodes[node].disks:
            hint = f"with `disks: {{data: {{size: 1g}}}}`, a node of a lab has {LAB_DISK}data"
            yield Problem(path, f"{node} has no disk {disk}", hint)


def check_directories(topology: Topology) -> Iterator[Problem]:
    """Report mount points of the operating system, and those that lie in another."""
    for node, directory, _ in mounts(topology):
        path = ("nodes", node, "mounts", directory)
        yield from mount_point_problems(path, directory)
        for outer in (
            name for name in topology.nodes[node].mounts if name < directory and overlap(name, directory)
        ):
            yield Problem(path, f"lies in the mount {outer}", "use directories that lie side by side")


def holdings(topology: Topology) -> Iterator[Holding]:
    """Yield each mount. One that leaves the topology stays mounted. The inspection checks `type` and `uuid`."""
    for node, directory, mount in mounts(topology):
        disk = Locator("disk", mount.disk, "the present files are hidden, unless both names mean one disk")
        yield Holding(f"nodes.{node}.mounts.{directory}", "", (disk,))


def stores(topology: Topology) -> Iterator[Directory]:
    """Yield each directory that is a mount on some nodes. Each of them has its own files there."""
    nodes: dict[tuple[str, bool | None, tuple[str, ...]], list[str]] = {}
    for node, directory, mount in mounts(topology):
        blocks = topology.hadoop.directories if topology.hadoop and node in topology.hadoop.datanodes else ()
        if not any(overlap(directory, folder) for folder in blocks):  # HDFS backs up the files in its blocks
            nodes.setdefault((directory, mount.backup, mount.units), []).append(node)
    for (directory, *_), names in nodes.items():
        name, node = re.sub(r"[^a-z0-9]+", "-", directory.lower()).strip("-"), names[0]
        place, settings = ("nodes", node, "mounts", directory), topology.nodes[node].mounts[directory]
        store = mounted_store(name, place, node, directory, settings)
        yield store.model_copy(update={"nodes": tuple(names), "shared": False})


def members(topology: Topology) -> Iterator[Members]:
    """Yield what is lost with a lab node, whose disks are deleted with it."""
    for name, node in topology.nodes.items() if topology.traits.chooses_kernels else ():
        if node.mounts:
            lost = f"the files in {', '.join(node.mounts)}"
            yield Members("disks of", name, (name,), needed=0, local_data={name: lost})


MOUNTS = Service(
    name="mounts",
    title="Mount disks",
    roles=("mounts",),
    on_node=on_node,
    rules=(check_disks, check_directories),
    cluster_rules=(disks_have_one_owner,),
    kernels=lambda topology: [
        KernelNeed("a mount", [name for name, node in topology.nodes.items() if node.mounts])
    ],
    disks=disks,
    disk_claims=disk_claims,
    holdings=holdings,
    stores=stores,
    members=members,
    status=(mount_status("mounts", lambda topology, node: topology.nodes[node].mounts),),
    cannot={"drills": without_drill("a node's own disks")},
    shown_in="nodes",
)
