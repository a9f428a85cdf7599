"""Declare and validate the backups of caches, which are made from the caches' snapshots."""

from collections.abc import Iterator

from cluster_cli.contract.snapshots import Snapshots
from cluster_cli.services.caches.variables import redis_caches
from cluster_cli.topology.fields import mebibytes
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem

STATE_FOLDER = "/var/lib/cluster-cache"
DATA_FILES = ("dump.rdb", "appendonlydir")
# Sentinel is stopped first. Otherwise it would start a failover when the primary stops.
UNITS = ("cluster-sentinel", "cluster-cache")


def snapshots(topology: Topology) -> Iterator[Snapshots]:
    """Yield the snapshots of caches that are backed up."""
    for name, cache in redis_caches(topology).items():
        if cache.backup:
            yield Snapshots(
                name=name,
                place=("caches", name),
                nodes=cache.nodes,
                paths=tuple(f"{STATE_FOLDER}/{name}/{file}" for file in DATA_FILES),
                program="redis.snapshots",
                units=UNITS,
                unit_seconds=900 + mebibytes(cache.memory) // 8,  # enough to save or load 8 MiB/s
                packages=(f"redis/server:{cache.engine}",),
                unused_units=(f"{cache.engine}-server.service",),
            )


def check_cache_backups(topology: Topology) -> Iterator[Problem]:
    """Report caches that cannot be backed up."""
    for name, cache in redis_caches(topology).items():
        if not cache.backup:
            continue
        path = ("caches", name, "backup")
        if topology.backup is None:
            yield Problem(path, "there is no backup node for this cache", "add a section `backup` with `nodes`")
        if cache.persistence == "off":
            message = "a cache that writes no snapshots cannot be backed up"
            yield Problem(path, message, "change `persistence`, or remove `backup`")
