"""Build the variables of the role `redis`."""

from collections.abc import Iterable, Mapping
from typing import Any

from cluster_cli.contract.certificate_files import CA_FILE, MONITORING, folder
from cluster_cli.services.caches.channels import channel_variables
from cluster_cli.services.caches.commands import acl_name
from cluster_cli.services.caches.sites import nodes_by_site
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.caches import CHECK_ACCOUNT, CLUSTER_ACCOUNT, REPLICATED_ENGINES, Cache, cache_account
from cluster_cli.topology.fields import mebibytes
from cluster_cli.topology.model import Topology

METRICS_UNIT = "cluster-cache-metrics"
METRICS_PORT = 9122  # not the exporter's standard port, 9121, which an exporter of the user may have


def redis_caches(topology: Topology) -> dict[str, Cache]:
    """Return the Redis and Valkey caches, by name. Only these engines have replicas and Sentinel."""
    return {name: cache for name, cache in topology.caches.items() if cache.engine in REPLICATED_ENGINES}


@cached_per_topology
def caches_by_node(topology: Topology) -> Mapping[str, tuple[str, Cache]]:
    """Map each node that runs a cache server or Sentinel to the name and settings of its cache."""
    return {node: (name, cache) for name, cache in redis_caches(topology).items() for node in cache.members}


def redis_vars(topology: Topology, node: str) -> dict[str, Any]:
    """Return the variables of the role `redis`; empty if the node runs neither a cache server nor Sentinel."""
    if node not in caches_by_node(topology):
        return {}
    name, cache = caches_by_node(topology)[node]
    address_of = address_texts(topology, "cluster")
    metrics_seconds = topology.monitoring.interval_seconds if topology.monitoring else 0
    site_nodes = next((nodes for nodes in nodes_by_site(topology, cache).values() if node in nodes), ())
    return {
        **(
            {"redis_site": [server["address"] for server in nodes_with_addresses(address_of, site_nodes)]}
            if site_nodes
            else {}
        ),
        "redis_cache": name,
        "redis_engine": cache.engine,
        "redis_address": address_of[node],
        "redis_port": cache.service_port,
        "redis_servers": nodes_with_addresses(address_of, cache.nodes),
        "redis_sentinels": nodes_with_addresses(address_of, cache.voters),
        "redis_memory_megabytes": mebibytes(cache.memory),
        "redis_eviction": cache.eviction,
        "redis_persistence": cache.effective_persistence,
        "redis_min_replicas": cache.min_replicas_to_write,
        "redis_accounts": [
            {
                "name": account,
                "secret": cache_account(name, account),
                "keys": list(row.keys),
                **channel_variables(row),
                "rights": row.rights,
                **({"commands": [acl_name(command) for command in row.commands]} if row.commands else {}),
            }
            for account, row in cache.accounts.items()
        ],
        "redis_secret": cache_account(name, CLUSTER_ACCOUNT),
        "redis_watcher_secret": cache_account(name, CHECK_ACCOUNT),
        "redis_certificate": folder(cache.engine),
        "redis_authority": CA_FILE,
        "redis_metrics_seconds": metrics_seconds,
        **(exporter_vars(topology, node) if metrics_seconds else {}),
    }


def exporter_vars(topology: Topology, node: str) -> dict[str, Any]:
    """Return the variables for a node's exporter."""
    return {
        "redis_metrics_address": address_texts(topology, "management")[node],
        "redis_metrics_port": METRICS_PORT,
        "redis_metrics_certificate": folder(MONITORING),
    }


def nodes_with_addresses(address_of: Mapping[str, str], nodes: Iterable[str]) -> list[dict[str, str]]:
    """Return these nodes with their addresses."""
    return [{"name": node, "address": address_of[node]} for node in nodes if node in address_of]
