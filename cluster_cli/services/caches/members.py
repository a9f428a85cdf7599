"""Declare each cache's groups of nodes, such as its data nodes and the nodes that run Sentinel."""

from collections.abc import Iterator
from functools import partial

from cluster_cli.contract.document import Document
from cluster_cli.contract.members import DataFormat, Members, majority
from cluster_cli.services.caches import memcached
from cluster_cli.services.caches.problems import PRIMARY, REPLICA
from cluster_cli.services.caches.status import STATUS
from cluster_cli.services.caches.variables import redis_caches
from cluster_cli.topology.model import Topology


def members(topology: Topology) -> Iterator[Members]:
    """Yield the groups of nodes for all caches."""
    yield from redis_members(topology)
    yield from memcached.members(topology)


def redis_members(topology: Topology) -> Iterator[Members]:
    """Yield three groups for each cache: the data nodes, the Sentinels, and all of these nodes together.

    Among the data nodes, the primary and `min_replicas_to_write` replicas must be healthy, because the primary
    refuses writes with fewer replicas. The nodes of a group take turns to install security updates. The group of
    all nodes therefore ensures that no two nodes of a cache install updates at the same time.
    """
    for name, cache in redis_caches(topology).items():
        needed = 1 + cache.min_replicas_to_write
        warning = f"cache `{name}` will refuse writes, because it has too few replicas without {{}}"
        yield Members(
            "cache",
            name,
            cache.nodes,
            needed,
            is_healthy=partial(holds_data, name),
            has_replicas=True,
            # Redis 7.0 cannot read the snapshots of Redis 8.
            data_format=DataFormat("Redis", from_primary=True) if cache.engine == "redis" else None,
            copying_units=("cluster-cache",),
            state=("caches", name),
            impact={node: warning.format(node) for node in cache.nodes if len(cache.nodes) <= needed},
        )
        yield Members("cache", name, cache.voters, majority(cache.voters))
        # A node must leave the cache before the node is deleted. Otherwise it could still become the primary.
        yield Members("cache", name, cache.members, needed=0, leaves_first=True, leave_in_turn=("caches", name))


def holds_data(name: str, document: Document, node: str) -> bool:
    """Return whether a node's server is the primary or a connected replica."""
    return STATUS.of(document)[name]["nodes"][node]["state"] in (PRIMARY, REPLICA)
