"""Validate the operating systems of the nodes."""

import re
from collections.abc import Iterator

from cluster_cli.contract.service import Cluster
from cluster_cli.contract.software import Software
from cluster_cli.platforms import PLATFORMS
from cluster_cli.topology.model import Topology
from cluster_cli.topology.platforms import declared_platform, has_repository, platform_of, release_field
from cluster_cli.topology.problems import FieldPath, Problem


def check_releases(topology: Topology) -> Iterator[Problem]:
    """Report a `release` in the section of the other kind of nodes, or one that the lab's image cannot have."""
    in_lab: list[FieldPath] = [("lab", "release")] if "release" in topology.lab.model_fields_set else []
    if not topology.traits.builds_images:
        for path in in_lab:
            yield Problem(
                path, "`lab.release` applies only to labs", "use `system.release`, or `provider: podman`"
            )
        return
    if topology.system.release:
        yield Problem(("system", "release"), "`system.release` does not apply to labs", "use `lab.release`")
    yield from check_lab_image(topology)


def check_lab_image(topology: Topology) -> Iterator[Problem]:
    """Report a system whose image cannot be built from packages, and a node's own system beside `lab.image`."""
    releases: dict[FieldPath, str] = {
        ("nodes", name, "release"): node.release for name, node in topology.nodes.items() if node.release
    }
    if topology.lab.image:
        for path in releases:
            yield Problem(path, "all nodes have the system of `lab.image`", "name it once, in `lab.release`")
        return
    for path, release in {("lab", "release"): topology.lab.release, **releases}.items():
        if (platform := PLATFORMS[release]).image.needs_base:
            hint = f"set `lab.image` to a container image of that system, and `lab.release` to {release}"
            yield Problem(path, f"a lab of {platform.title} needs a base image", hint)


def check_package_names(topology: Topology) -> Iterator[Problem]:
    """Report names in `system.packages` that no package of a node's system can have."""
    for platform in dict.fromkeys(platform_of(topology, node) for node in topology.nodes):
        for index, name in enumerate(topology.system.packages):
            if not re.fullmatch(platform.package_pattern, name):
                message = f'"{name}" is not a package name on {platform.title}'
                yield Problem(("system", "packages", index), message, "use small letters, digits and + . -")


def check_software_is_supported(cluster: Cluster) -> Iterator[Problem]:
    """Report each `release` for which a service's packages are not known. No repository makes up for that."""
    topology = cluster.topology
    for service in cluster.services:
        unfit: dict[FieldPath, Software] = {}
        for software in (item for item in service.software(topology) if not item.path):
            for node in (node for node in software.nodes if node in topology.nodes):
                if not platform_of(topology, node).supports(software.packages):
                    unfit.setdefault(release_field(topology, node), software)
        for path, software in unfit.items():
            suitable = [row for row in PLATFORMS.values() if row.is_tested and row.supports(software.packages)]
            need = f"{software.title} needs {' or '.join(row.title for row in suitable)}"
            yield Problem(path, f"{need}, which `{path[0]}` does not ask for", f"set it to {suitable[-1].release}")


def check_software_is_packaged(cluster: Cluster) -> Iterator[Problem]:
    """Report software that a node's system lacks, unless the node has a repository that may provide it."""
    topology = cluster.topology
    for software in (item for service in cluster.services for item in service.software(topology) if item.path):
        nodes = (node for node in software.nodes if node in topology.nodes and not has_repository(topology, node))
        suitable = [release for release, platform in PLATFORMS.items() if platform.has(software.packages)]
        ways = filter(None, [software.alternative, *(f"set `release: {release}`" for release in suitable[:1])])
        hint = ", or ".join(ways) or "add a repository that has it to `system.repositories`"
        for platform in dict.fromkeys(declared_platform(topology, node) for node in nodes):
            if platform and platform.supports(software.packages) and not platform.has(software.packages):
                reason = f"{platform.title} has no {software.title} package"
                yield Problem(software.path, ": ".join(filter(None, [software.consequence, reason])), hint)
