"""Declare the fields that name, locate or limit the keys of caches. precheck.py refuses a new name."""

from collections.abc import Iterator

from cluster_cli.contract.holdings import Holding, Locator
from cluster_cli.topology.caches import REPLICATED_ENGINES, Cache
from cluster_cli.topology.fields import mebibytes
from cluster_cli.topology.model import Topology

# Both begin with the choice that keeps the fewest keys.
EVICTIONS = ("allkeys", "volatile", "noeviction")
PERSISTENCES = ("off", "snapshots", "log")


def holdings(topology: Topology) -> Iterator[Holding]:
    """Yield each cache and its accounts. Memcached loses its keys at any restart, so only its engine counts."""
    for name, cache in topology.caches.items():
        path, is_replicated = f"caches.{name}", cache.engine in REPLICATED_ENGINES
        family = "redis or valkey" if is_replicated else cache.engine  # the two are converted into each other
        engine = Locator("engine", family, "the cache starts empty", shown=cache.engine)
        if not is_replicated:
            yield Holding(path, "", (engine,))
            continue
        yield Holding(path, "its keys are no longer served", (engine, *locators(cache)))
        for account, row in cache.accounts.items():
            effect, advice = (
                "the account no longer sees some of its keys",
                "keep the old patterns beside the new ones",
            )
            yield Holding(
                f"{path}.accounts.{account}", "", (Locator("keys", row.keys, effect, "superset", advice=advice),)
            )


def locators(cache: Cache) -> Iterator[Locator]:
    """Yield the fields that decide which keys a Redis or Valkey keeps."""
    advice = "add the new nodes first, then remove the old ones one at a time"
    yield Locator("nodes", cache.nodes, "no node has the keys", "overlap", advice=advice)
    effect = "writes are refused" if cache.eviction == "noeviction" else "keys are deleted"
    yield Locator(
        "memory", mebibytes(cache.memory), f"{effect} if the data is larger", "larger", shown=cache.memory
    )
    rank = EVICTIONS.index(cache.eviction.partition("-")[0])
    yield Locator(
        "eviction", rank, "more keys can be deleted when the memory is full", "larger", shown=cache.eviction
    )
    persistence = cache.effective_persistence
    effect = f"{'all keys' if persistence == 'off' else 'up to an hour of writes'} can be lost if all nodes stop"
    yield Locator("persistence", PERSISTENCES.index(persistence), effect, "larger", shown=persistence)
