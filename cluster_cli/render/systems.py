"""Refuse the roles that a node's operating system cannot run."""

from collections.abc import Iterator

from cluster_cli.contract.service import Cluster, Role
from cluster_cli.platforms import DEFAULT_PLATFORM, PLATFORMS, Platform
from cluster_cli.topology.platforms import declared_platform, has_repository, release_field
from cluster_cli.topology.problems import Problem

MAX_NAMED = 5  # nodes in one message


def check_roles_run_on_systems(cluster: Cluster) -> Iterator[Problem]:
    """Report each role that needs packages which its nodes cannot get. The topology must be valid otherwise."""
    topology = cluster.topology
    nodes_by_gap: dict[tuple[Platform, str, str], list[str]] = {}
    for node in topology.nodes:
        if (platform := declared_platform(topology, node)) and has_gaps(platform):
            for role, packages in gaps(cluster, node, platform).items():
                nodes_by_gap.setdefault((platform, role, packages), []).append(node)
    for (platform, role, packages), nodes in nodes_by_gap.items():
        named = ", ".join(nodes[:MAX_NAMED]) + (", ..." if len(nodes) > MAX_NAMED else "")
        reason, hint = explain(platform, packages)
        yield Problem(release_field(topology, nodes[0]), f"{named} cannot run {role}: {reason}", hint)


def has_gaps(platform: Platform) -> bool:
    """Return whether a system lacks more than the default one, whose gaps the services declare as `software`."""
    return bool(platform.lacks - DEFAULT_PLATFORM.lacks or DEFAULT_PLATFORM.packages.keys() - platform.packages)


def gaps(cluster: Cluster, node: str, platform: Platform) -> dict[str, str]:
    """Return the roles of a node that cannot get their packages, each with the first such neutral name."""
    is_available = platform.supports if has_repository(cluster.topology, node) else platform.has

    def missing(roles: list[Role]) -> dict[str, str]:
        return {role.name: name for role in roles for name in reversed(role.packages) if not is_available(name)}

    roles = [role for service in cluster.services for role in service.on_node(cluster, node)]
    for service in reversed(cluster.services):
        if not missing(roles):  # the last roles ask for the packages of the others
            roles += service.on_node_last(cluster, node, tuple(roles))
    return missing(roles)


def explain(platform: Platform, packages: str) -> tuple[str, str]:
    """Return why a system cannot install the packages with this neutral name, and what the user can do."""
    if platform.supports(packages):
        lacking = platform.lacking_software.get(packages) or ", ".join(platform.package_names(packages))
        return f"{platform.title} has no {lacking}", "add a repository that has it to `system.repositories`"
    other = [row for row in PLATFORMS.values() if row.is_tested and row.has(packages)][-1]
    hint = f"use nodes with {other.title} for it, and set `release: {other.release}` for them"
    return f"`cluster` does not support it on {platform.title}", hint
