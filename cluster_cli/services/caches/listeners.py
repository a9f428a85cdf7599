"""Declare the ports on which Redis and Valkey caches listen."""

from collections.abc import Iterator
from functools import partial

from cluster_cli.contract.declarations import Listener
from cluster_cli.services.caches.variables import redis_caches
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.caches import SENTINEL_PORT
from cluster_cli.topology.data_sources import cache_sources
from cluster_cli.topology.model import Topology


def redis_listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports of cache servers and Sentinels."""
    addresses = cluster_addresses(topology)
    for name, cache in redis_caches(topology).items():
        sources = cache_sources(topology, name)
        listener = partial(Listener, ("caches", name, "port"), sources=sources, widened_by="applications")
        for node in cache.nodes:
            process = f"{cache.engine}-server"
            yield listener(node, cache.service_port, f"cache {name}", process, address=addresses.get(node))
        for node in cache.voters:
            process = f"{cache.engine}-sentinel"
            yield listener(node, SENTINEL_PORT, f"Sentinel of {name}", process, address=addresses.get(node))
