"""Declare the caches as targets of `cluster drill`, which injects faults to test failover."""

from collections.abc import Iterator

from cluster_cli.contract.drills import DrillClient, DrillTarget, too_few_voters
from cluster_cli.contract.members import groups_by_service
from cluster_cli.services.caches.members import redis_members
from cluster_cli.services.caches.status import client_addresses
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.caches import CLUSTER_ACCOUNT, Cache, cache_account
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
            clients=(client(topology, name),),
            needs_force=force_reason(cache),
        )


def client(topology: Topology, name: str) -> DrillClient:
    """Return the test client of a cache. Its keys expire, so they need no cleanup if the drill is killed."""
    cache, address_of = topology.caches[name], address_texts(topology, "cluster")
    virtual_ips = [address.rpartition(":")[0] for address in client_addresses(topology, cache).values()]
    settings = {
        "addresses": virtual_ips or [address_of[node] for node in cache.nodes],
        "port": cache.service_port,
        "user": CLUSTER_ACCOUNT,
        "replicas": cache.min_replicas_to_write,
    }
    return DrillClient(
        f"cache {name}",
        "redis.drill",
        settings,
        secrets={"password": cache_account(name, CLUSTER_ACCOUNT)},
        writes=True,
        catch_up_seconds=20,
        balancer=cache.through or "",
    )


def force_reason(cache: Cache) -> str:
    """Return why a drill would stop writes and therefore needs `--force`; empty if a replica takes over."""
    if len(cache.nodes) <= cache.min_replicas_to_write + 1:
        return f"its primary refuses writes if the number of replicas falls below {cache.min_replicas_to_write}"
    return too_few_voters(cache.voters, "Sentinels")
