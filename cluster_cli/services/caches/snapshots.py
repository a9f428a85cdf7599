"""Backups of caches, which are made from their snapshots."""

from collections.abc import Iterator

from cluster_cli.contract.snapshots import Snapshots
from cluster_cli.services.caches.rules import release_without
from cluster_cli.services.caches.variables import redis_caches
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem

STATE = "/var/lib/cluster-cache"
DATA = ("dump.rdb", "appendonlydir")
# Sentinel is stopped first, because it would replace a stopped primary.
UNITS = ("cluster-sentinel", "cluster-cache")


def snapshots(topology: Topology) -> Iterator[Snapshots]:
    """Yield the snapshots of caches that are backed up."""
    for name, cache in redis_caches(topology).items():
        if cache.backup:
            yield Snapshots(
                name=name,
                place=("caches", name),
                nodes=cache.nodes,
                paths=tuple(f"{STATE}/{name}/{file}" for file in DATA),
                program="redis.snapshots",
                units=UNITS,
                packages=(f"{cache.engine}-server",),
                unused_units=(f"{cache.engine}-server.service",),
            )


def backups_are_possible(topology: Topology) -> Iterator[Problem]:
    """Report caches that cannot be backed up, and backup nodes in a lab that cannot test a cache's backups."""
    for name, cache in redis_caches(topology).items():
        if not cache.backup:
            continue
        path = ("caches", name, "backup")
        if topology.backup is None:
            yield Problem(path, "there is no backup node for this cache", "add a section `backup` with its nodes")
        if cache.persistence == "off":
            what = "a cache that writes no snapshots cannot be backed up"
            yield Problem(path, what, "use another `persistence`, or remove `backup`")
        for i, node in enumerate(topology.backup.nodes if topology.backup else ()):
            if (release := release_without(topology, node, cache.engine)) is not None:
                what = f"{node} cannot test backups of {name}, because Debian {release} has no {cache.engine}"
                yield Problem(("backup", "nodes", i), what, "set `release: trixie` for this node")
