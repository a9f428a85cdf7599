"""Refuse the software that a bundle cannot hold."""

from collections.abc import Iterator

from cluster_cli.contract.service import Cluster, no_items
from cluster_cli.topology.platforms import declared_platform, release_field
from cluster_cli.topology.problems import Problem


def check_bundle(cluster: Cluster) -> Iterator[Problem]:
    """Report what would still need a network, if the topology names a bundle."""
    if cluster.topology.system.bundle:
        yield from check_bundle_can_hold(cluster)


def check_bundle_can_hold(cluster: Cluster) -> Iterator[Problem]:
    """Report the systems and sources whose software `cluster bundle` cannot collect."""
    topology = cluster.topology
    by_field = {release_field(topology, node): declared_platform(topology, node) for node in topology.nodes}
    for path, platform in by_field.items():
        if not platform:
            yield Problem(path, "a bundle needs to know the nodes' release", f"set `{'.'.join(map(str, path))}`")
        elif platform.os_id != "debian":
            hint = "use Debian, or give the site a mirror of the packages in place of a bundle"
            yield Problem(path, f"a bundle cannot hold the packages of {platform.title}", hint)
    for gap in cluster.gaps("bundle").values():
        yield from (Problem(path, gap.reason, gap.hint) for path in (gap.found_at or no_items)(topology))
