"""Define the alerts about caches."""

from collections.abc import Iterator

from cluster_cli.contract.alerts import NON_URGENT_FACTOR, Alert, RecordingRule, urgent_seconds
from cluster_cli.services.caches.memcached import memcached_caches
from cluster_cli.services.caches.metrics import recording_rules
from cluster_cli.services.caches.variables import redis_caches
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring

FULL_PERCENT = 90


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert | RecordingRule]:
    """Yield the alerts about servers, failover and memory."""
    for_seconds, caches = urgent_seconds(monitoring), redis_caches(topology)
    if caches:
        yield from recording_rules()
    metrics = {"cluster_cache_up": caches, "cluster_memcached_up": memcached_caches(topology)}
    if down_expr := " or ".join(f"{metric} == 0" for metric, used in metrics.items() if used):
        yield Alert(
            "CacheServerDown",
            down_expr,
            "critical",
            "the server of cache <cache> on <instance> does not answer",
            for_seconds,
        )
    if not caches:
        return
    yield Alert(
        "CacheNoPrimary",
        " or ".join(no_primary_expr(name, cache.min_replicas_to_write) for name, cache in caches.items()),
        "critical",
        "no node of cache <cache> reports that it accepts writes",
        for_seconds,
    )
    yield Alert(
        "CacheReplicaDisconnected",
        "cluster_cache_connected == 0",
        "warning",
        "<instance> is not replicating from the primary of cache <cache>",
        NON_URGENT_FACTOR * for_seconds,
    )
    yield Alert(
        "CacheNoFailover",
        "cluster_cache_majority == 0",
        "critical",
        "Sentinel on <instance> cannot reach a majority of Sentinels, so cache <cache> cannot fail over",
        for_seconds,
    )
    if without_eviction := [name for name, cache in caches.items() if cache.eviction == "noeviction"]:
        yield Alert(
            "CacheFilling",
            f'100 * cluster_cache_memory_share{{cache=~"{"|".join(without_eviction)}"}} > {FULL_PERCENT}',
            "warning",
            "cache <cache> on <instance> uses <value> % of its memory limit, and will refuse writes at 100 %",
            for_seconds,
        )


def no_primary_expr(cache: str, min_replicas: int) -> str:
    """Return a PromQL expression that matches if a cache has no primary with enough replicas to accept writes."""
    writable = f'cluster_cache_primary{{cache="{cache}"}} == 1'
    if min_replicas:
        writable += f" unless on (instance, cache) cluster_cache_replicas < {min_replicas}"
    return f'label_replace(absent({writable}), "cache", "{cache}", "", "")'
