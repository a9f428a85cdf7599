"""Declare the Memcached caches. Their nodes are independent, and clients distribute the keys among the nodes."""

from collections.abc import Iterator
from typing import Any

from cluster_cli.base.keys import password
from cluster_cli.contract.certificate_files import CA_FILE, folder
from cluster_cli.contract.declarations import Certificate, Listener, SecretDeclaration
from cluster_cli.contract.members import Members
from cluster_cli.contract.service import Cluster, Role
from cluster_cli.topology.addresses import address_texts, cluster_addresses
from cluster_cli.topology.caches import Cache
from cluster_cli.topology.fields import mebibytes
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem
from cluster_cli.topology.separate_nodes import shared_node_problems
from cluster_cli.topology.sources import all_node_sources

CERTIFICATE, GROUP = "memcached", "memcache"
UNIT, METRICS_UNIT, METRICS_FILE = (
    "memcached",
    "cluster-memcached-metrics",
    "/run/cluster-memcached-metrics/memcached.prom",
)
# the fields of a cache that apply to memcached
SUPPORTED_FIELDS = {"engine", "nodes", "port", "memory", "accounts", "tls"}


def memcached_caches(topology: Topology) -> dict[str, Cache]:
    """Return the caches whose engine is memcached."""
    return {name: cache for name, cache in topology.caches.items() if cache.engine == "memcached"}


def memcached_vars(topology: Topology, node: str) -> dict[str, Any]:
    """Return the variables of the role `memcached`; empty if the node does not run memcached."""
    for name, cache in memcached_caches(topology).items():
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
                "memcached_authority": CA_FILE,
                "memcached_metrics_seconds": topology.monitoring.interval_seconds if topology.monitoring else 0,
            }
    return {}


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for a node that runs memcached."""
    if variables := memcached_vars(cluster.topology, node):
        monitored = bool(variables["memcached_metrics_seconds"])
        units, files = (UNIT, *([METRICS_UNIT] if monitored else [])), (METRICS_FILE,) if monitored else ()
        yield Role("memcached", variables, ("memcached", "memcached/sasl"), units, files)


def certificates(topology: Topology, node: str) -> Iterator[Certificate]:
    """Yield the certificate of a node if its memcached server uses TLS."""
    if any(cache.tls and node in cache.nodes for cache in memcached_caches(topology).values()):
        yield Certificate(CERTIFICATE, group=GROUP)


def password_name(cache: str, account: str) -> str:
    """Return the name of the secret that holds an account's password."""
    return f"memcached_{cache}.{account}"


def password_names(topology: Topology) -> Iterator[str]:
    """Yield the secret names of all account passwords."""
    for name, cache in memcached_caches(topology).items():
        yield from (password_name(name, account) for account in cache.accounts)


def check_supported_settings(topology: Topology) -> Iterator[Problem]:
    """Report settings that memcached does not support."""
    for name, cache in memcached_caches(topology).items():
        for field in sorted(cache.model_fields_set - SUPPORTED_FIELDS):
            message = f"memcached does not support `{field}`"
            yield Problem(("caches", name, field), message, "remove it, or use `engine: redis`")
        for account, row in cache.accounts.items():
            for field in sorted(row.model_fields_set):
                message = "all memcached accounts can read and write all keys"
                yield Problem(
                    ("caches", name, "accounts", account, field), message, "remove it, or use `engine: redis`"
                )


def check_one_cache_per_node(topology: Topology) -> Iterator[Problem]:
    """Report nodes that are in two memcached caches."""
    return shared_node_problems(topology, "caches", ("nodes",), memcached_caches(topology), "cache")


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports of memcached. The ports are open to every node of the cluster."""
    address_of = cluster_addresses(topology)
    for name, cache in memcached_caches(topology).items():
        for node in cache.nodes:
            path, sources = ("caches", name, "port"), all_node_sources(topology)
            yield Listener(path, node, cache.service_port, f"cache {name}", UNIT, sources, address_of.get(node))


def members(topology: Topology) -> Iterator[Members]:
    """Yield the nodes of each cache. If a node fails, clients continue, but the keys on that node are lost."""
    for name, cache in memcached_caches(topology).items():
        yield Members(
            "cache",
            name,
            cache.nodes,
            needed=0,
            impact={node: f"cache `{name}` will lose its content on {node}" for node in cache.nodes},
            local_data={node: f"the content of cache `{name}` on {node}" for node in cache.nodes},
        )


RULES = (check_supported_settings, check_one_cache_per_node)
SECRET = SecretDeclaration(
    password_name("<cache>", "<account>"),
    "the password of account <account> in cache <cache>",
    password,
    password_names,
    stages=("caches",),
    why_not_rotatable="an account can have only one password, so clients with the old one would be rejected",
    leak_hint="create another account, switch the application to it, and remove the old account",
)
