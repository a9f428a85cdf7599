"""Validate the settings of lab nodes that have their own kernel."""

from collections.abc import Iterator

from cluster_cli.contract.service import Cluster
from cluster_cli.topology.fields import mebibytes
from cluster_cli.topology.model import Node
from cluster_cli.topology.platforms import platform_of
from cluster_cli.topology.problems import Problem

HARDWARE = ("memory", "cpus", "disks")
MIN_MEMORY = "256m"


def check_kernels(cluster: Cluster) -> Iterator[Problem]:
    """Report kernels and hardware that a node cannot have."""
    topology = cluster.topology
    for name, node in topology.nodes.items():
        if topology.traits.chooses_kernels:
            yield from lab_node_problems(cluster, name, node)
            continue
        for field in (field for field in ("kernel", *HARDWARE) if getattr(node, field)):
            message = f"`{field}` applies only to labs"
            yield Problem(("nodes", name, field), message, "remove it, or set `provider: podman`")


def lab_node_problems(cluster: Cluster, name: str, node: Node) -> Iterator[Problem]:
    """Report the problems of one node of a lab."""
    path, platform = ("nodes", name), platform_of(cluster.topology, name)
    users = [need.title for need in cluster.kernel_needs(name) if not need.works_in_container]
    if node.kernel == "shared" and users:
        yield Problem((*path, "kernel"), f"{users[0]} needs a node with its own kernel", "remove `kernel`")
    elif node.kernel != "own" and not users:
        # Ceph can use files as disks, and a disk that has left it stays with its node.
        fields = HARDWARE[:-1] if cluster.topology.ceph or node.osd_disks else HARDWARE
        for field in (field for field in fields if getattr(node, field)):
            message = f"`{field}` applies only to a node with its own kernel"
            yield Problem((*path, field), message, "add `kernel: own`, or remove it")
    elif not platform.image.guest_packages:
        reason = f", which {users[0]} needs" if users else ""
        message = f"a lab node with {platform.title} cannot have its own kernel{reason}"
        yield Problem((*path, "kernel") if node.kernel else path, message, "choose a Debian release for it")
    elif node.memory and mebibytes(node.memory) < mebibytes(MIN_MEMORY):
        yield Problem((*path, "memory"), "this is too little memory for a node", f"use at least {MIN_MEMORY}")
