"""Ports of caches."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import Listener
from cluster_cli.services.caches.variables import redis_caches
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.caches import SENTINEL_PORT
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.sources import every_node


def redis_listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports of cache servers and Sentinels. Every node of the cluster may connect to them."""
    addresses, sources = cluster_addresses(topology), every_node(topology)
    for name, cache in redis_caches(topology).items():
        path: FieldPath = ("caches", name, "port")
        for node in cache.nodes:
            process = f"{cache.engine}-server"
            yield Listener(path, node, cache.service_port, f"cache {name}", process, sources, addresses.get(node))
        for node in cache.voters:
            what, process = f"Sentinel of {name}", f"{cache.engine}-sentinel"
            yield Listener(path, node, SENTINEL_PORT, what, process, sources, addresses.get(node))
