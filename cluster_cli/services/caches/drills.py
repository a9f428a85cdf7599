"""Declare the caches as targets of `cluster drill`, which injects faults to test failover."""

from collections.abc import Iterator

from cluster_cli.contract.drills import DrillTarget, too_few_voters
from cluster_cli.contract.members import groups_by_service
from cluster_cli.services.caches.members import redis_members
from cluster_cli.topology.caches import Cache
from cluster_cli.topology.model import Topology

UNIT = "cluster-cache"


def drills(topology: Topology) -> Iterator[DrillTarget]:
    """Yield a drill target for each cache that has Sentinels. Faults are injected into its primary."""
    for name, groups in groups_by_service(redis_members(topology)).items():
        cache = topology.caches[name]
        yield DrillTarget(
            f"cache/{name}",
            groups,
            UNIT,
            cache.service_port,
            needs_force=force_reason(cache),
        )


def force_reason(cache: Cache) -> str:
    """Return why a drill would stop writes and therefore needs `--force`; empty if a replica takes over."""
    if len(cache.nodes) <= cache.min_replicas_to_write + 1:
        return f"its primary refuses writes if the number of replicas falls below {cache.min_replicas_to_write}"
    return too_few_voters(cache.voters, "Sentinels")
