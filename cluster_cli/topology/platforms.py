"""Find the operating system of a node."""

from collections.abc import Sequence

from cluster_cli.platforms import DEFAULT_PLATFORM, PLATFORMS, Platform
from cluster_cli.platforms.record import Names
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath


def declared_platform(topology: Topology, node: str) -> Platform | None:
    """Return the system that the topology gives a node, or None if only the node itself can tell."""
    if topology.traits.builds_images:
        is_unknown = topology.lab.image and "release" not in topology.lab.model_fields_set
        common = None if is_unknown else topology.lab.release
    else:
        common = topology.system.release
    release = topology.nodes[node].release or common
    return PLATFORMS[release] if release else None


def platform_of(topology: Topology, node: str) -> Platform:
    """Return the record with the names of a node's packages, units, accounts and paths."""
    return declared_platform(topology, node) or DEFAULT_PLATFORM


def has_repository(topology: Topology, node: str) -> bool:
    """Return whether the topology adds a package repository to a node."""
    return any(item.nodes is None or node in item.nodes for item in topology.system.repositories.values())


def names_of(topology: Topology, nodes: Sequence[str]) -> Names:
    """Return the units, accounts and paths on the first of these nodes. Unknown nodes are skipped."""
    return next((platform_of(topology, node) for node in nodes if node in topology.nodes), DEFAULT_PLATFORM).names


def release_field(topology: Topology, node: str) -> FieldPath:
    """Return the field that names the system of a node."""
    if topology.nodes[node].release:
        return ("nodes", node, "release")
    return ("lab" if topology.traits.builds_images else "system", "release")
