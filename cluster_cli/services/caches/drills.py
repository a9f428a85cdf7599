"""The caches as targets of `cluster drill`."""

from collections.abc import Iterator

from cluster_cli.contract.drills import DrillTarget, too_few
from cluster_cli.contract.members import by_name
from cluster_cli.services.caches.members import redis_members
from cluster_cli.topology.caches import Cache
from cluster_cli.topology.model import Topology

UNIT = "cluster-cache"


def drills(topology: Topology) -> Iterator[DrillTarget]:
    """Yield each cache with Sentinels. Faults hit the primary."""
    for name, groups in by_name(redis_members(topology)).items():
        cache = topology.caches[name]
        yield DrillTarget(
            f"cache/{name}",
            groups,
            UNIT,
            cache.service_port,
            needs_force=needs_force(cache),
        )


def needs_force(cache: Cache) -> str:
    """Return why writes would stop after a failure; empty if a replica takes over."""
    if len(cache.nodes) <= cache.min_replicas_to_write + 1:
        return f"its primary refuses writes without {cache.min_replicas_to_write} of its replicas"
    return too_few(cache.voters, "Sentinels")
