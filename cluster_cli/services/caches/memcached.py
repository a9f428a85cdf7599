"""Declare the Memcached caches. Their nodes are independent, and clients distribute the keys among the nodes."""

from collections.abc import Iterator
from typing import Any

from cluster_cli.base.keys import password
from cluster_cli.contract.certificate_files import CA_FILE, folder
from cluster_cli.contract.declarations import Certificate, Listener, SecretDeclaration
from cluster_cli.contract.holdings import Loss
from cluster_cli.contract.members import Members
from cluster_cli.contract.precheck import NodeOutputs
from cluster_cli.contract.service import Cluster, Role
from cluster_cli.topology.addresses import LOOPBACK, address_texts, cluster_addresses
from cluster_cli.topology.caches import Cache
from cluster_cli.topology.data_sources import cache_sources
from cluster_cli.topology.fields import mebibytes
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem
from cluster_cli.topology.separate_nodes import shared_node_problems

CERTIFICATE, GROUP = "memcached", "memcache"
UNIT, METRICS_UNIT, METRICS_FILE = (
    "memcached",
    "cluster-memcached-metrics",
    "/run/cluster-memcached-metrics/memcached.prom",
)
# the fields of a cache that apply to memcached
SUPPORTED_FIELDS = {"engine", "nodes", "port", "memory", "accounts", "login", "tls"}
DEMANDS, MAX_NAMED = {"login": "a login", "tls": "TLS"}, 8
ADMIN_PORT = 11299  # on loopback, without a login


def memcached_caches(topology: Topology) -> dict[str, Cache]:
    """Return the caches whose engine is memcached."""
    return {name: cache for name, cache in topology.caches.items() if cache.engine == "memcached"}


def has_admin_port(topology: Topology, cache: Cache) -> bool:
    """Return whether a server gets a second port. A port with a login cannot reload certificates."""
    return cache.login and cache.tls and topology.firewall.enabled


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
                    {"name": account, "secret": password_name(name, account)} for account in cache.account_names
                ],
                "memcached_certificate": folder(CERTIFICATE) if cache.tls else "",
                "memcached_admin_port": ADMIN_PORT if has_admin_port(topology, cache) else 0,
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
        yield from (password_name(name, account) for account in cache.account_names)


def check_supported_settings(topology: Topology) -> Iterator[Problem]:
    """Report settings that memcached does not support."""
    for name, cache in memcached_caches(topology).items():
        for field in sorted(cache.model_fields_set - SUPPORTED_FIELDS):
            message = f"memcached does not support `{field}`"
            yield Problem(("caches", name, field), message, "remove it, or use `engine: redis`")
        if cache.accounts and not cache.login:
            yield Problem(("caches", name, "login"), "accounts need a login", "remove it, or `accounts`")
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
    """Yield the ports of memcached."""
    address_of = cluster_addresses(topology)
    for name, cache in memcached_caches(topology).items():
        path, sources = ("caches", name, "port"), cache_sources(topology, name)
        for node in cache.nodes:
            own, title = address_of.get(node), f"cache {name}"
            yield Listener(path, node, cache.service_port, title, UNIT, sources, own, widened_by="applications")
            if has_admin_port(topology, cache):
                title = f"reloads of cache {name}"
                yield Listener(path[:2], node, ADMIN_PORT, title, UNIT, (), LOOPBACK, accounts=(GROUP,))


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


def new_demands(topology: Topology, outputs: NodeOutputs) -> Iterator[Loss]:
    """Yield a loss for each running cache that begins to demand a login or TLS."""
    for name, cache in memcached_caches(topology).items():
        servers = [row for node in cache.nodes if (row := outputs.get(node, {}).get("memcached"))]
        if new := [it for it in ("login", "tls") if getattr(cache, it) and not all(row[it] for row in servers)]:
            clients = ", ".join(sorted({client for row in servers for client in row["clients"]})[:MAX_NAMED])
            yield Loss(
                f"caches.{name}",
                f"begins to demand {' and '.join(DEMANDS[it] for it in new)}, so it restarts empty, and refuses "
                f"clients with their present settings{f'; connected now: {clients}' if clients else ''}",
                f"set {' and '.join(f'`{it}: false`' for it in new)} until the clients are ready",
            )


RULES = (check_supported_settings, check_one_cache_per_node)
SECRET = SecretDeclaration(
    password_name("<cache>", "<account>"),
    "the password of account <account> in cache <cache>",
    password,
    password_names,
    stages=("caches",),
    has_one_value=lambda *_: True,
)
