"""Declare the settings with which applications connect to caches."""

from collections.abc import Iterator

from cluster_cli.contract.client_settings import ClientSettings, Values, balancer_values
from cluster_cli.services.caches.memcached import password_name
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.applications import Application
from cluster_cli.topology.caches import SENTINEL_PORT, Cache, cache_account
from cluster_cli.topology.model import Topology


def client_settings(topology: Topology, application: Application, node: str) -> Iterator[ClientSettings]:
    """Yield the settings of each cache that the application uses on a node."""
    for name, chosen in application.caches.items():
        cache = topology.caches[name]
        account = chosen or cache.default_account
        is_memcached = cache.engine == "memcached"
        values: Values = {
            "engine": cache.engine,
            **(memcached_values(topology, cache) if is_memcached else redis_values(topology, name, cache, node)),
            "port": cache.service_port,
            **({"user": account} if account else {}),
        }
        secret = (password_name if is_memcached else cache_account)(name, account) if account else ""
        yield ClientSettings("caches", name, values, secret)


def memcached_values(topology: Topology, cache: Cache) -> Values:
    """Return the servers, among which the client distributes its keys."""
    return {"hosts": [address_texts(topology, "cluster")[node] for node in cache.nodes], "tls": cache.tls}


def redis_values(topology: Topology, name: str, cache: Cache, node: str) -> Values:
    """Return the Sentinels, and the load balancer at the site of `node` if the cache has one."""
    second = cache.second_site
    is_at_second_site = second and second.through and topology.nodes[node].site == second.site
    balancer = second.through if second and is_at_second_site else cache.through
    return {
        **(balancer_values(topology, balancer) if balancer else {}),
        "sentinels": [f"{address_texts(topology, 'cluster')[voter]}:{SENTINEL_PORT}" for voter in cache.voters],
        "master_name": name,
        "tls": True,
    }
