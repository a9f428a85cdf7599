"""Refuse the software that a bundle cannot hold."""

from collections.abc import Iterator

from cluster_cli.contract.service import Cluster
from cluster_cli.topology.platforms import declared_platform, release_field
from cluster_cli.topology.problems import Problem


def check_bundle(cluster: Cluster) -> Iterator[Problem]:
    """Report what would still need a network, if the topology names a bundle."""
    if cluster.topology.system.bundle:
        yield from check_bundle_can_hold(cluster)


def check_bundle_can_hold(cluster: Cluster) -> Iterator[Problem]:
    """Report the systems, lab nodes and sources whose software `cluster bundle` cannot collect."""
    topology = cluster.topology
    by_field = {release_field(topology, node): declared_platform(topology, node) for node in topology.nodes}
    for path, platform in by_field.items():
        if not platform:
            yield Problem(path, "a bundle needs to know the nodes' release", f"set `{'.'.join(map(str, path))}`")
        elif platform.os_id != "debian":
            hint = "use Debian, or give the site a mirror of the packages in place of a bundle"
            yield Problem(path, f"a bundle cannot hold the packages of {platform.title}", hint)
    if topology.traits.builds_images and (own := [n for n in topology.nodes if not topology.shares_kernel(n)]):
        message = "a bundle cannot hold the image of a lab node with its own kernel"
        yield Problem(("nodes", own[0]), message, "run this lab without a bundle")
    if topology.runners:
        hint = "remove `runners`, and run `cluster` on a machine at the site"
        yield Problem(
            ("runners",), "a bundle cannot hold the software of runners, and their jobs cannot read it", hint
        )
    if kubernetes := topology.kubernetes:
        sources = kubernetes.sources
        is_remote = any("://" in (source or "") for source in (sources.programs, sources.helm))
        if is_remote or not (sources.programs and (sources.archives or sources.repository or sources.mirrors)):
            yield Problem(
                ("kubernetes", "sources"),
                "a bundle cannot hold the programs and images of Kubernetes",
                "set `programs` and `archives` in `kubernetes.sources` to directories, and copy them to the site",
            )
