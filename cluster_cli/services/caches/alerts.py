"""Alerts about caches."""

from collections.abc import Iterator

from cluster_cli.contract.alerts import NOT_URGENT, Alert, urgent_seconds
from cluster_cli.services.caches.memcached import found_caches
from cluster_cli.services.caches.variables import redis_caches
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring

FULL_PERCENT = 90


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about servers, failover and memory."""
    now, caches = urgent_seconds(monitoring), redis_caches(topology)
    metrics = {"cluster_cache_up": caches, "cluster_memcached_up": found_caches(topology)}
    if down := " or ".join(f"{metric} == 0" for metric, used in metrics.items() if used):
        yield Alert(
            "CacheServerDown", down, "critical", "the server of cache <cache> on <instance> does not answer", now
        )
    if not caches:
        return
    yield Alert(
        "CacheNoPrimary",
        " or ".join(no_primary(name, cache.min_replicas_to_write) for name, cache in caches.items()),
        "critical",
        "no node of cache <cache> takes writes",
        now,
    )
    yield Alert(
        "CacheReplicaDisconnected",
        "cluster_cache_connected == 0",
        "warning",
        "<instance> is not replicating from the primary of cache <cache>",
        NOT_URGENT * now,
    )
    yield Alert(
        "CacheNoFailover",
        "cluster_cache_majority == 0",
        "critical",
        "Sentinel on <instance> cannot reach a majority of Sentinels, so cache <cache> cannot fail over",
        now,
    )
    if refusing := [name for name, cache in caches.items() if cache.eviction == "noeviction"]:
        yield Alert(
            "CacheFilling",
            f'100 * cluster_cache_memory_share{{cache=~"{"|".join(refusing)}"}} > {FULL_PERCENT}',
            "warning",
            "cache <cache> on <instance> uses <value> % of its memory limit, and will refuse writes at 100 %",
            now,
        )


def no_primary(cache: str, min_replicas: int) -> str:
    """Return PromQL that has a result if a cache has no primary with enough replicas to accept writes."""
    writable = f'cluster_cache_primary{{cache="{cache}"}} == 1'
    if min_replicas:
        writable += f" unless on (instance, cache) cluster_cache_replicas < {min_replicas}"
    return f'label_replace(absent({writable}), "cache", "{cache}", "", "")'
