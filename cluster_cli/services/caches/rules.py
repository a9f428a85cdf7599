"""Rules on caches: a majority of Sentinels, one cache per node, an installable engine, and no name clashes."""

from collections.abc import Iterator

from cluster_cli.services.caches.variables import redis_caches
from cluster_cli.topology.caches import CLUSTER_ACCOUNT
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem
from cluster_cli.topology.separate_nodes import shared_nodes

LEAST_SENTINELS, LEAST_SERVERS = 3, 2
MISSING = {"valkey": ("bookworm",)}  # for each engine, the Debian releases that have no package of it


def sentinels_form_a_majority(topology: Topology) -> Iterator[Problem]:
    """Report caches that have no replica, or that would have no majority of Sentinels if one Sentinel failed."""
    for name, cache in redis_caches(topology).items():
        path: FieldPath = ("caches", name, "sentinels" if cache.sentinels else "nodes")
        if len(set(cache.nodes)) < LEAST_SERVERS:
            what = "without a replica, no other node can take over"
            yield Problem(("caches", name, "nodes"), what, "use two or, preferably, three nodes")
        elif len(set(cache.voters)) < LEAST_SENTINELS:
            number = len(set(cache.voters))
            what = f"{number} Sentinel{'s have' if number > 1 else ' has'} no majority if one fails"
            yield Problem(path, what, "use three nodes, or name three nodes in `sentinels`")


def one_cache_per_node(topology: Topology) -> Iterator[Problem]:
    """Report nodes that are in two caches."""
    return shared_nodes(topology, "caches", ("nodes", "sentinels"), redis_caches(topology), "cache")


def nodes_have_the_engine(topology: Topology) -> Iterator[Problem]:
    """Report lab nodes with a release of Debian that does not have the engine."""
    for name, cache in redis_caches(topology).items():
        releases = {release_without(topology, node, cache.engine) for node in cache.members}
        for release in sorted(filter(None, releases)):
            what = f"Debian {release} has no {cache.engine}"
            yield Problem(("caches", name, "engine"), what, "use `engine: redis`, or `release: trixie`")


def release_without(topology: Topology, node: str, engine: str) -> str | None:
    """Return the Debian release of a lab node if that release lacks this engine; otherwise None."""
    if node not in topology.nodes or not topology.is_lab:
        return None
    release = topology.nodes[node].release or topology.lab.release
    return release if release in MISSING.get(engine, ()) else None


def names_are_free(topology: Topology) -> Iterator[Problem]:
    """Report caches with the name of a database, and accounts with a name that is reserved for the cluster."""
    for name, cache in redis_caches(topology).items():
        if name in topology.databases:
            what = "a database has the same name, and commands could mean either"
            yield Problem(("caches", name), what, "rename one of them")
        for account in cache.accounts:
            if account == CLUSTER_ACCOUNT or account.startswith(f"{CLUSTER_ACCOUNT}_") or account == "default":
                what = "this account name is reserved for the cluster"
                yield Problem(("caches", name, "accounts", account), what, "give it another name")


def tls_is_not_turned_off(topology: Topology) -> Iterator[Problem]:
    """Report `tls: false`, which only Memcached supports."""
    for name, cache in redis_caches(topology).items():
        if "tls" in cache.model_fields_set and not cache.tls:
            yield Problem(("caches", name, "tls"), f"{cache.engine} always uses TLS", "remove it")


RULES = (
    sentinels_form_a_majority,
    one_cache_per_node,
    nodes_have_the_engine,
    names_are_free,
    tls_is_not_turned_off,
)
