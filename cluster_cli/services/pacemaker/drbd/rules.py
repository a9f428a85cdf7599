"""Validate `pacemaker.drbd`."""

from collections.abc import Iterator

from cluster_cli.services.pacemaker.drbd.resources import users
from cluster_cli.services.pacemaker.parts import clone_id
from cluster_cli.topology.addresses import separate_addresses
from cluster_cli.topology.model import Topology
from cluster_cli.topology.pacemaker import Pacemaker
from cluster_cli.topology.problems import FieldPath, Problem, did_you_mean
from cluster_node.drbd.state import primitive_id

SECTION: FieldPath = ("pacemaker", "drbd")
FILESYSTEMS = ("ext4", "xfs")
LAB_DISKS = "/dev/disk/by-id/lab-"
RESERVED_NAMES = ("all",)  # to drbdadm, this means every resource
PROTECTED_OPTIONS = {
    "net": (
        *("protocol", "cram-hmac-alg", "shared-secret", "allow-two-primaries", "always-asbp", "rr-conflict"),
        *("after-sb-0pri", "after-sb-1pri", "after-sb-2pri", "on-congestion"),
    ),
    "disk": ("fencing",),
}


def check_nodes(topology: Topology, pacemaker: Pacemaker) -> Iterator[Problem]:
    """Report copies on nodes that cannot have one."""
    storage = separate_addresses(topology, "storage")
    for name, resource in pacemaker.drbd.items():
        path = (*SECTION, name)
        for index, node in enumerate(resource.nodes):
            if node in topology.nodes and node not in pacemaker.nodes:
                yield Problem((*path, "nodes", index), f"{node} is not a member", "add it to `pacemaker.nodes`")
        for node in resource.disks.keys() & topology.nodes.keys() - {*resource.nodes}:
            yield Problem((*path, "disks", node), f"{node} has no copy of {name}", "remove it")
        if len(connected := [node for node in resource.nodes if node in storage]) == 1:
            message = f"only {connected[0]} is on the storage network, which carries the replication"
            yield Problem((*path, "nodes"), message, "put both nodes on it")


def disk_field(pacemaker: Pacemaker, name: str, node: str) -> FieldPath:
    """Return the field that names the disk of a node's copy."""
    return (*SECTION, name, *(("disks", node) if node in pacemaker.drbd[name].disks else ("disk",)))


def check_disks(topology: Topology, pacemaker: Pacemaker) -> Iterator[Problem]:
    """Report numbers that two resources share, and disks that a lab's node does not have."""
    owners: dict[tuple[str, int], str] = {}
    for name, resource in pacemaker.drbd.items():
        for node in (node for node in resource.nodes if node in topology.nodes):
            disk, path = resource.disk_of(node), disk_field(pacemaker, name, node)
            if (other := owners.setdefault((node, resource.minor), name)) != name:
                message = f"{other} already is /dev/drbd{resource.minor} on {node}"
                yield Problem((*SECTION, name, "minor"), message, "give each resource its own `minor`")
            if topology.traits.chooses_kernels and disk.removeprefix(LAB_DISKS) not in topology.nodes[node].disks:
                hint = f"with `disks: {{data: {{size: 1g}}}}`, a node of a lab has {LAB_DISKS}data"
                yield Problem(path, f"{node} has no disk {disk}", hint)


def check_users(_: Topology, pacemaker: Pacemaker) -> Iterator[Problem]:
    """Report resources that are not the file system of exactly one group, which runs on their nodes."""
    for name in pacemaker.drbd:
        if len(groups := users(pacemaker, name)) != 1:
            message = (
                f"the groups {' and '.join(groups)} mount it" if groups else "no group of `pacemaker` mounts it"
            )
            yield Problem((*SECTION, name), message, f"give one group `filesystem: {{drbd: {name}, ...}}`")
    for name, group in pacemaker.groups.items():
        path, disk = ("pacemaker", "groups", name), group.filesystem
        if not disk or not disk.drbd:
            continue
        if not (resource := pacemaker.drbd.get(disk.drbd)):
            hint = did_you_mean(disk.drbd, pacemaker.drbd) or "add it to `pacemaker.drbd`"
            yield Problem((*path, "filesystem", "drbd"), f'`pacemaker` has no DRBD resource "{disk.drbd}"', hint)
        elif group.nodes and {*group.nodes} != {*resource.nodes}:
            yield Problem((*path, "nodes"), f"the group runs on the nodes of {disk.drbd}", "remove `nodes`")
        if disk.type not in FILESYSTEMS:
            message = f"`cluster` cannot make {disk.type} on DRBD"
            yield Problem((*path, "filesystem", "type"), message, f"use {' or '.join(FILESYSTEMS)}")


def check_names(topology: Topology, pacemaker: Pacemaker) -> Iterator[Problem]:
    """Report names that are taken, and options that would endanger the data."""
    taken = {*pacemaker.resources, *pacemaker.groups}
    for name, resource in pacemaker.drbd.items():
        key = primitive_id(name)
        if name in RESERVED_NAMES or {key, clone_id(key)} & taken:
            yield Problem((*SECTION, name), "DRBD or another resource needs this name", "rename it")
        elif name in topology.databases:
            message = "a database has this name, so `cluster rejoin` would be ambiguous"
            yield Problem((*SECTION, name), message, "rename one of them")
        for section, options in resource.options:
            for option in (option for option in options if option in PROTECTED_OPTIONS[section]):
                path = (*SECTION, name, "options", section, option)
                yield Problem(path, "`cluster` sets this option, because it protects the data", "remove it")


def rules(topology: Topology) -> Iterator[Problem]:
    """Yield all problems of the resources."""
    if pacemaker := topology.pacemaker:
        for check in (check_nodes, check_disks, check_users, check_names):
            yield from check(topology, pacemaker)
