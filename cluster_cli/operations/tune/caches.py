"""Propose the memory of each cache."""

from collections.abc import Iterator, Sequence
from functools import partial

from cluster_cli.operations.tune.measurements import Measurements
from cluster_cli.operations.tune.proposal import MIB, MIN_REQUESTS, Finding, Proposal, Symptom, no_memory, too_few
from cluster_cli.topology.fields import mebibytes

NEARLY_FULL, MAX_MISS_PERCENT, SMALLEST_GROWTH = 0.9, 5, 1.25
COPIES = 2  # while Redis writes a snapshot, it can need its memory twice


def miss_percent(nodes: Sequence[str], measured: Measurements) -> float:
    """Return the percentage of the reads that found no key."""
    misses = measured.total("misses", nodes)
    return 100 * misses / max(1, misses + measured.total("hits", nodes))


def fill_percent(nodes: Sequence[str], measured: Measurements) -> float:
    """Return the most that a server used of its memory limit."""
    return 100 * max(measured.of("cache_fill", node) for node in nodes)


def findings(measured: Measurements) -> Iterator[Finding]:
    """Yield more memory for a cache that will refuse writes, or that evicts keys and then misses them."""
    for name, cache in measured.topology.caches.items():
        nodes, subject, is_memcached = cache.nodes, f"cache {name}", cache.engine == "memcached"
        fill, missed = fill_percent(nodes, measured), miss_percent(nodes, measured)
        reads = measured.total("hits", nodes) + measured.total("misses", nodes)
        evicted = measured.total("evicted_keys", nodes)
        if not is_memcached and cache.eviction == "noeviction" and fill >= 100 * NEARLY_FULL:
            evidence, effect = f"{fill:.0f} % of its memory was in use", "it keeps accepting writes"
            symptom = Symptom("% of the memory in use", partial(fill_percent, nodes))
        elif reads < MIN_REQUESTS:
            yield too_few(subject, reads, "read", MIN_REQUESTS)
            continue
        elif evicted >= MIN_REQUESTS and missed >= MAX_MISS_PERCENT:
            evidence = f"it evicted {evicted:.0f} keys, and {missed:.0f} % of the reads found no key"
            effect, symptom = (
                "more reads find their key",
                Symptom("% of reads missed", partial(miss_percent, nodes)),
            )
        else:
            continue
        old = mebibytes(cache.memory)
        new = min(2 * old, old + int(measured.spare_memory(nodes) / MIB / COPIES))
        if new < SMALLEST_GROWTH * old:
            yield no_memory(subject, evidence)
            continue
        size = f"{new // 1024}g" if new % 1024 == 0 or new > 99_999 else f"{new}m"
        yield Proposal(
            "cache-memory",
            subject,
            f"raise memory from {cache.memory} to {size}",
            evidence,
            effect,
            symptom,
            {("caches", name, "memory"): size},
            by_hand="memcached restarts empty; edit the field at a quiet time" if is_memcached else "",
        )
