"""Declare the cache service, which runs Redis or Valkey with Sentinel, and Memcached."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import Certificate, Listener, SystemAccount
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.services.caches import memcached
from cluster_cli.services.caches.alerts import alerts
from cluster_cli.services.caches.clients import client_settings
from cluster_cli.services.caches.drills import drills
from cluster_cli.services.caches.frontends import frontends
from cluster_cli.services.caches.holdings import holdings
from cluster_cli.services.caches.listeners import redis_listeners
from cluster_cli.services.caches.members import members
from cluster_cli.services.caches.metrics import targets
from cluster_cli.services.caches.picture import picture
from cluster_cli.services.caches.precheck import PRECHECK
from cluster_cli.services.caches.rules import RULES, software
from cluster_cli.services.caches.secrets import SECRETS
from cluster_cli.services.caches.sites import check_sites_can_work_alone
from cluster_cli.services.caches.snapshots import STATE_FOLDER, check_cache_backups, stores
from cluster_cli.services.caches.status import STATUS
from cluster_cli.services.caches.variables import METRICS_UNIT, caches_by_node, redis_caches, redis_vars
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import client_names

SERVER_UNIT, SENTINEL_UNIT = "cluster-cache", "cluster-sentinel"
REPLICA_GUARD_UNIT, SITE_GUARD_UNIT = "cluster-cache-replica", "cluster-cache-site"
PACKAGED_UNITS = ("redis-server", "redis-sentinel", "valkey-server", "valkey-sentinel")
DATA_ADVICE = {
    "redis-sentinel": "Its clients must ask the cluster's Sentinels instead",
    "valkey-sentinel": "Its clients must ask the cluster's Sentinels instead",
    "redis": "To move its keys, save them first with `redis-cli --rdb FILE`, and copy them to the new cache",
    "valkey": "To move its keys, save them first with `valkey-cli --rdb FILE`, and copy them to the new cache",
    "memcached": "Its items are only in memory, and cannot be moved",
}


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the cache roles of a node."""
    yield from redis_on_node(cluster, node)
    yield from memcached.on_node(cluster, node)


def redis_on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role `redis` if the node runs a cache server or Sentinel."""
    if variables := redis_vars(cluster.topology, node):
        engine, cache = variables["redis_engine"], caches_by_node(cluster.topology)[node][1]
        enabled_by_unit = {
            SERVER_UNIT: node in cache.nodes,
            SENTINEL_UNIT: node in cache.voters,
            REPLICA_GUARD_UNIT: node in cache.nodes,
            SITE_GUARD_UNIT: "redis_site" in variables,
            METRICS_UNIT: variables["redis_metrics_seconds"],
        }
        units = tuple(unit for unit, enabled in enabled_by_unit.items() if enabled)
        exporter = ("redis/exporter",) if METRICS_UNIT in units else ()
        yield Role("redis", variables, (f"redis:{engine}", *exporter), units, disables=PACKAGED_UNITS)


def certificates(topology: Topology, node: str) -> Iterator[Certificate]:
    """Yield the certificates of a node. The Redis or Valkey certificate also covers its load balancers."""
    if node in caches_by_node(topology):
        _, cache = caches_by_node(topology)[node]
        load_balancers = topology.load_balancers
        fronts = [
            client_names(topology, load_balancers[name]) for name in cache.balancers if name in load_balancers
        ]
        names, addresses = (
            [name for values, _ in fronts for name in values],
            [item for _, values in fronts for item in values],
        )
        yield Certificate(cache.engine, tuple(names), tuple(addresses), usage="both", group=cache.engine)
    if any(node in balancer.nodes for balancer in cache_balancers(topology)):
        # The load balancer's health checks need the CA certificate. The CA certificate is installed only on nodes
        # that have a certificate of their own, so request a client certificate.
        yield Certificate("cache-checks", usage="client")
    yield from memcached.certificates(topology, node)


def cache_balancers(topology: Topology) -> Iterator[LoadBalancer]:
    """Yield the load balancers that forward connections to caches."""
    load_balancers = topology.load_balancers
    for cache in redis_caches(topology).values():
        yield from (load_balancers[name] for name in cache.balancers if name in load_balancers)


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports of all caches."""
    yield from redis_listeners(topology)
    yield from memcached.listeners(topology)


def accounts(topology: Topology) -> Iterator[SystemAccount]:
    """Yield the account of each cache's server."""
    for cache in topology.caches.values():
        yield SystemAccount("memcache" if cache.engine == "memcached" else cache.engine, "caches")


CACHES = Service(
    name="caches",
    title="Run caches",
    roles=("redis", "memcached"),
    on_node=on_node,
    picture=picture,
    rules=(*RULES, check_sites_can_work_alone, check_cache_backups, *memcached.RULES),
    software=software,
    frontends=frontends,
    listeners=listeners,
    certificates=certificates,
    secrets=(*SECRETS, memcached.SECRET),
    client_settings=client_settings,
    members=members,
    metrics=targets,
    alerts=alerts,
    dashboards="cluster_cli.services.caches.dashboards",
    status=(STATUS,),
    precheck=PRECHECK,
    stores=stores,
    holdings=holdings,
    drills=drills,
    stop_if_removed=(
        SERVER_UNIT,
        SENTINEL_UNIT,
        METRICS_UNIT,
        REPLICA_GUARD_UNIT,
        SITE_GUARD_UNIT,
        memcached.UNIT,
        memcached.METRICS_UNIT,
    ),
    starts_jointly=True,
    independent=True,
    needs=("certificates",),
    accounts=accounts,
    data_folders={STATE_FOLDER: "the keys of the cache"},
    backed_up=(STATE_FOLDER,),
    data_advice=DATA_ADVICE,
    masked_units=("redis-server.service", "valkey-server.service"),
)
