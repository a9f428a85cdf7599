"""Find the operating system of a node."""

from cluster_cli.platforms import DEFAULT_PLATFORM, PLATFORMS, Platform
from cluster_cli.topology.model import Topology


def declared_platform(topology: Topology, node: str) -> Platform | None:
    """Return the system that the topology gives a node, or None if only the node itself can tell."""
    if topology.traits.builds_images:
        common = None if topology.lab.image else topology.lab.release
    else:
        common = topology.system.release
    release = topology.nodes[node].release or common
    return PLATFORMS[release] if release else None


def platform_of(topology: Topology, node: str) -> Platform:
    """Return the record with the names of a node's packages, units, accounts and paths."""
    return declared_platform(topology, node) or DEFAULT_PLATFORM
