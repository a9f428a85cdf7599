"""Validate the Redis and Valkey caches: their nodes and Sentinels, their engine, their names and TLS."""

from collections.abc import Iterator

from cluster_cli.contract.software import Software
from cluster_cli.services.caches.commands import objection
from cluster_cli.services.caches.variables import redis_caches
from cluster_cli.topology.caches import CLUSTER_ACCOUNT
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem
from cluster_cli.topology.separate_nodes import shared_node_problems

MIN_SENTINELS, MIN_SERVERS = 3, 2


def check_failover_is_possible(topology: Topology) -> Iterator[Problem]:
    """Report caches that have no replica, or that would have no majority of Sentinels if one Sentinel failed."""
    for name, cache in redis_caches(topology).items():
        path: FieldPath = ("caches", name, "sentinels" if cache.sentinels else "nodes")
        if len(set(cache.nodes)) < MIN_SERVERS:
            message = "the cache has no replica that could take over"
            yield Problem(("caches", name, "nodes"), message, "use two or, preferably, three nodes")
        elif len(set(cache.voters)) < MIN_SENTINELS:
            sentinel_count = len(set(cache.voters))
            plural = "s" if sentinel_count > 1 else ""
            message = f"with {sentinel_count} Sentinel{plural}, a single failure leaves no majority"
            yield Problem(path, message, "use three nodes, or list three nodes in `sentinels`")


def check_one_cache_per_node(topology: Topology) -> Iterator[Problem]:
    """Report nodes that are in two caches."""
    return shared_node_problems(topology, "caches", ("nodes", "sentinels"), redis_caches(topology), "cache")


def software(topology: Topology) -> Iterator[Software]:
    """Yield the engine of each cache, for its nodes and for the backup nodes that test its backups."""
    for name, cache in redis_caches(topology).items():
        engine = cache.engine
        yield Software(("caches", name, "engine"), cache.members, f"redis:{engine}", engine, "use `engine: redis`")
        for i, node in enumerate(topology.backup.nodes if topology.backup and cache.backup else ()):
            consequence = f"{node} cannot test backups of `{name}`"
            yield Software(("backup", "nodes", i), [node], f"redis/server:{engine}", engine, "", consequence)


def check_names(topology: Topology) -> Iterator[Problem]:
    """Report caches that have the same name as a database, and account names that are reserved for `cluster`."""
    for name, cache in redis_caches(topology).items():
        if name in topology.databases:
            message = "a database has the same name, so commands would be ambiguous"
            yield Problem(("caches", name), message, "rename one of them")
        for account in cache.accounts:
            if account == CLUSTER_ACCOUNT or account.startswith(f"{CLUSTER_ACCOUNT}_") or account == "default":
                message = "this account name is reserved for the cluster"
                yield Problem(("caches", name, "accounts", account), message, "give it another name")


def check_tls_enabled(topology: Topology) -> Iterator[Problem]:
    """Report `tls: false` and `login: false`, which only Memcached supports."""
    for name, cache in redis_caches(topology).items():
        if not cache.login:
            yield Problem(("caches", name, "login"), f"{cache.engine} always demands a login", "remove it")
        if not cache.tls:
            yield Problem(("caches", name, "tls"), f"{cache.engine} always uses TLS", "remove it")


def check_commands(topology: Topology) -> Iterator[Problem]:
    """Report further commands of accounts that do not exist, or that only `cluster` may run."""
    for name, cache in redis_caches(topology).items():
        for account, row in cache.accounts.items():
            for i, command in enumerate(row.commands):
                if found := objection(command):
                    yield Problem(("caches", name, "accounts", account, "commands", i), *found)


RULES = (
    check_failover_is_possible,
    check_one_cache_per_node,
    check_names,
    check_tls_enabled,
    check_commands,
)
