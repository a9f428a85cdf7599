"""Define the dashboards for Redis or Valkey, and for Memcached."""

from cluster_cli.contract.dashboards import YES_NO, Dashboard, Panel, Query, Row, Variable, query, yes_no
from cluster_cli.services.caches.alerts import FULL_PERCENT
from cluster_cli.services.caches.memcached import memcached_caches
from cluster_cli.services.caches.variables import redis_caches

SELECTOR, LEGEND = '{cache=~"$cache"}', "{{cache}} {{instance}}"


def rate(counter: str) -> str:
    """Return PromQL for the per-second rate of a counter of the selected caches."""
    return f"rate({counter}_total{SELECTOR}[$__rate_interval])"


def usage_panels(prefix: str) -> tuple[Panel, ...]:
    """Return the panels that all engines have. The names of the engine's metrics begin with `prefix`."""
    lookups = tuple(Query(rate(f"{prefix}_{result}"), f"{LEGEND} {result}") for result in ("hits", "misses"))
    return (
        Panel("Clients", query(f"{prefix}_clients{SELECTOR}", LEGEND), "Open connections."),
        Panel("Hits and misses", lookups, "Reads per second that found a key, and that did not.", unit="ops"),
        Panel(
            "Evicted keys",
            query(rate(f"{prefix}_evicted_keys"), LEGEND),
            "Keys per second that were dropped to stay within the memory limit.",
            unit="ops",
        ),
    )


REPLICATION = (
    yes_no("Servers", f"cluster_cache_up{SELECTOR}", LEGEND, "Whether each server answers."),
    Panel(
        "Primary",
        query(f"cluster_cache_primary{SELECTOR}", LEGEND),
        "The server that accepts writes. Each cache should have exactly one.",
        "states",
        value_texts=YES_NO,
    ),
    yes_no("Replicas", f"cluster_cache_connected{SELECTOR}", LEGEND, "Whether each replica follows its primary."),
    yes_no("Sentinels", f"cluster_cache_majority{SELECTOR}", LEGEND, "Whether each Sentinel reaches a majority."),
)
REDIS_USAGE = (
    Panel(
        "Memory",
        query(f"100 * cluster_cache_memory_share{SELECTOR}", LEGEND),
        "Used part of the memory limit. At 100 %, the server evicts keys or refuses writes.",
        unit="percent",
        limits=(FULL_PERCENT, 100),
    ),
    Panel("Commands", query(rate("cluster_cache_commands"), LEGEND), "Commands per second.", unit="ops"),
    *usage_panels("cluster_cache"),
)
MEMCACHED_SERVERS = (
    yes_no("Servers", f"cluster_memcached_up{SELECTOR}", LEGEND, "Whether each server answers."),
    Panel(
        "Memory",
        query(f"100 * cluster_memcached_used_bytes{SELECTOR} / cluster_memcached_limit_bytes", LEGEND),
        "Used part of the memory limit. A full server evicts the keys that were used least recently.",
        unit="percent",
    ),
)
DASHBOARDS = (
    Dashboard(
        "redis",
        "Redis and Valkey",
        "The servers and Sentinels of caches, and their load.",
        (Row("Replication", REPLICATION), Row("Usage", REDIS_USAGE)),
        (Variable("cache", "Cache", "cluster_cache_up", "cache"),),
        applies=redis_caches,
    ),
    Dashboard(
        "memcached",
        "Memcached",
        "The servers of Memcached, and their load.",
        (Row("Servers", MEMCACHED_SERVERS), Row("Usage", usage_panels("cluster_memcached"))),
        (Variable("cache", "Cache", "cluster_memcached_up", "cache"),),
        applies=memcached_caches,
    ),
)
