"""Declare and validate the backups of caches, which are made from the caches' snapshots."""

from collections.abc import Iterator

from cluster_cli.contract.snapshots import Snapshots, unless_untestable
from cluster_cli.contract.stores import Unsaved
from cluster_cli.services.caches.variables import redis_caches
from cluster_cli.topology.fields import mebibytes
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem

STATE_FOLDER = "/var/lib/cluster-cache"
DATA_FILES = ("dump.rdb", "appendonlydir")
# Sentinel is stopped first. Otherwise it would start a failover when the primary stops.
UNITS = ("cluster-sentinel", "cluster-cache")


def stores(topology: Topology) -> Iterator[Snapshots | Unsaved]:
    """Yield the store of each cache."""
    for name, cache in topology.caches.items():
        if cache.effective_persistence == "off":
            yield Unsaved(name, "cache", ("caches", name), "it keeps its keys only in memory")
            continue
        store = Snapshots(
            name=name,
            kind="cache",
            place=("caches", name),
            backup=cache.backup,
            nodes=cache.nodes,
            paths=tuple(f"{STATE_FOLDER}/{name}/{file}" for file in DATA_FILES),
            program="redis.snapshots",
            units=UNITS,
            unit_seconds=900 + mebibytes(cache.memory) // 8,  # enough to save or load 8 MiB/s
            packages=(f"redis/server:{cache.engine}",),
            unused_units=(f"{cache.engine}-server.service",),
        )
        yield unless_untestable(topology, store, cache.engine)


def check_cache_backups(topology: Topology) -> Iterator[Problem]:
    """Report caches that ask for a backup, but write nothing to disk."""
    for name, cache in redis_caches(topology).items():
        if cache.backup and cache.persistence == "off":
            message = "a cache that writes no snapshots cannot be backed up"
            yield Problem(("caches", name, "backup"), message, "change `persistence`, or remove `backup`")
