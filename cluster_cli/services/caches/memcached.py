"""Memcached: several independent nodes, among which clients distribute their keys."""

from collections.abc import Iterator
from typing import Any

from cluster_cli.base.keys import password
from cluster_cli.contract.certificate_files import AUTHORITY, folder
from cluster_cli.contract.declarations import Certificate, Listener, SecretDeclaration
from cluster_cli.contract.members import Members
from cluster_cli.contract.service import Cluster, Role
from cluster_cli.topology.addresses import address_texts, cluster_addresses
from cluster_cli.topology.caches import Cache
from cluster_cli.topology.fields import mebibytes
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem
from cluster_cli.topology.separate_nodes import shared_nodes
from cluster_cli.topology.sources import every_node

CERTIFICATE, GROUP = "memcached", "memcache"
UNIT, REPORTER, METRICS = "memcached", "cluster-memcached-metrics", "/run/cluster-memcached-metrics/memcached.prom"
USED = {"engine", "nodes", "port", "memory", "accounts", "tls"}  # the fields of a cache that apply to memcached


def found_caches(topology: Topology) -> dict[str, Cache]:
    """Return the caches whose engine is memcached."""
    return {name: cache for name, cache in topology.caches.items() if cache.engine == "memcached"}


def memcached_vars(topology: Topology, node: str) -> dict[str, Any]:
    """Return the variables of role memcached; empty if the node does not run memcached."""
    for name, cache in found_caches(topology).items():
        if node in cache.nodes:
            return {
                "memcached_cache": name,
                "memcached_address": address_texts(topology, "cluster")[node],
                "memcached_port": cache.service_port,
                "memcached_memory_megabytes": mebibytes(cache.memory),
                "memcached_accounts": [
                    {"name": account, "secret": password_name(name, account)} for account in cache.accounts
                ],
                "memcached_certificate": folder(CERTIFICATE) if cache.tls else "",
                "memcached_authority": AUTHORITY,
                "memcached_metrics_seconds": topology.monitoring.interval_seconds if topology.monitoring else 0,
            }
    return {}


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for a node that runs memcached."""
    if found := memcached_vars(cluster.topology, node):
        monitored = bool(found["memcached_metrics_seconds"])
        units, files = (UNIT, *([REPORTER] if monitored else [])), (METRICS,) if monitored else ()
        yield Role("memcached", found, ("memcached",), units, files)


def certificates(topology: Topology, node: str) -> Iterator[Certificate]:
    """Yield the certificate of a server with TLS."""
    if any(cache.tls and node in cache.nodes for cache in found_caches(topology).values()):
        yield Certificate(CERTIFICATE, group=GROUP)


def password_name(cache: str, account: str) -> str:
    """Return the name of the secret with the password of an account."""
    return f"memcached_{cache}.{account}"


def passwords(topology: Topology) -> Iterator[str]:
    """Yield the names of the passwords of all accounts."""
    for name, cache in found_caches(topology).items():
        yield from (password_name(name, account) for account in cache.accounts)


def settings_have_an_effect(topology: Topology) -> Iterator[Problem]:
    """Report settings that only other engines have."""
    for name, cache in found_caches(topology).items():
        for field in sorted(cache.model_fields_set - USED):
            what = f"memcached has no {field}"
            yield Problem(("caches", name, field), what, "remove it, or use `engine: redis`")
        for account, row in cache.accounts.items():
            for field in sorted(row.model_fields_set):
                what = "all memcached accounts can read and write all keys"
                yield Problem(
                    ("caches", name, "accounts", account, field), what, "remove it, or use `engine: redis`"
                )


def one_cache_per_node(topology: Topology) -> Iterator[Problem]:
    """Report nodes that are in two memcached caches."""
    return shared_nodes(topology, "caches", ("nodes",), found_caches(topology), "cache")


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports of memcached, which all nodes of the cluster can use."""
    address_of = cluster_addresses(topology)
    for name, cache in found_caches(topology).items():
        for node in cache.nodes:
            path, sources = ("caches", name, "port"), every_node(topology)
            yield Listener(path, node, cache.service_port, f"cache {name}", UNIT, sources, address_of.get(node))


def members(topology: Topology) -> Iterator[Members]:
    """Yield the nodes of each cache. If a node fails, clients continue, but the keys on that node are lost."""
    for name, cache in found_caches(topology).items():
        yield Members(
            "cache",
            name,
            cache.nodes,
            needed=0,
            noticed={node: f"cache {name} loses its content on {node}" for node in cache.nodes},
            lost={node: f"the content of cache {name} on {node}" for node in cache.nodes},
        )


RULES = (settings_have_an_effect, one_cache_per_node)
SECRET = SecretDeclaration(
    password_name("<cache>", "<account>"),
    "the password of account <account> in cache <cache>",
    password,
    passwords,
    stages=("caches",),
    fixed="an account has one password, so its clients would be rejected",
    instead="create another account, let the application use it, and remove this one",
)
