"""Declare the caches' place in the picture, and their state on the status page."""

from collections.abc import Iterator

from cluster_cli.contract.picture import (
    Group,
    Layer,
    Line,
    holder_line,
    node_line,
)
from cluster_cli.topology.caches import Cache
from cluster_cli.topology.model import Topology


def picture(topology: Topology) -> Iterator[Group]:
    """Yield each cache, with the nodes that only vote."""
    for name, cache in topology.caches.items():
        voters = {node: "only votes" for node in cache.members if node not in cache.nodes}
        yield Group(
            ("caches", name),
            f"Cache · {name}",
            Layer.DATA,
            cache.members,
            cache.engine,
            duties=voters,
            lines=tuple(lines(name, cache)),
        )


def lines(name: str, cache: Cache) -> Iterator[Line]:
    """Yield the state of a cache's servers and Sentinels."""
    selector = f'{{cache="{name}"}}'
    if cache.engine == "memcached":
        yield node_line("servers", f"cluster_memcached_up{selector}", cache.nodes)
        return
    yield holder_line("primary", f"cluster_cache_primary{selector}", cache.nodes)
    yield node_line("servers", f"cluster_cache_up{selector}", cache.nodes)
    yield node_line("failover", f"cluster_cache_majority{selector}", cache.voters, "ready", "no majority")
