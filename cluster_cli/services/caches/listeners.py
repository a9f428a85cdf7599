"""Declare the ports on which Redis and Valkey caches listen."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import Listener
from cluster_cli.services.caches.variables import redis_caches
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.caches import SENTINEL_PORT
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.sources import all_node_sources


def redis_listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports of cache servers and Sentinels. The ports are open to every node of the cluster."""
    addresses, sources = cluster_addresses(topology), all_node_sources(topology)
    for name, cache in redis_caches(topology).items():
        path: FieldPath = ("caches", name, "port")
        for node in cache.nodes:
            process = f"{cache.engine}-server"
            yield Listener(path, node, cache.service_port, f"cache {name}", process, sources, addresses.get(node))
        for node in cache.voters:
            description, process = f"Sentinel of {name}", f"{cache.engine}-sentinel"
            yield Listener(path, node, SENTINEL_PORT, description, process, sources, addresses.get(node))
