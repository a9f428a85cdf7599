"""Caches: Redis or Valkey with Sentinel, and Memcached."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import Certificate, Listener
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.services.caches import memcached
from cluster_cli.services.caches.alerts import alerts
from cluster_cli.services.caches.drills import drills
from cluster_cli.services.caches.frontends import frontends
from cluster_cli.services.caches.listeners import redis_listeners
from cluster_cli.services.caches.members import members
from cluster_cli.services.caches.precheck import PRECHECK
from cluster_cli.services.caches.rules import RULES
from cluster_cli.services.caches.secrets import SECRETS
from cluster_cli.services.caches.sites import each_site_can_work_alone
from cluster_cli.services.caches.snapshots import backups_are_possible, snapshots
from cluster_cli.services.caches.status import STATUS
from cluster_cli.services.caches.variables import METRICS, caches_by_node, redis_caches, redis_vars
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import virtual_names

SERVER, SENTINEL, REPORTER = "cluster-cache", "cluster-sentinel", "cluster-cache-metrics"
REPLICA_GUARD, SITE_GUARD = "cluster-cache-replica", "cluster-cache-site"


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the roles of a node."""
    yield from redis_on_node(cluster, node)
    yield from memcached.on_node(cluster, node)


def redis_on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for nodes with a server or Sentinel."""
    if found := redis_vars(cluster.topology, node):
        engine, cache = found["redis_engine"], caches_by_node(cluster.topology)[node][1]
        runs = {
            SERVER: node in cache.nodes,
            SENTINEL: node in cache.voters,
            REPLICA_GUARD: node in cache.nodes,
            SITE_GUARD: "redis_site" in found,
            REPORTER: found["redis_metrics_seconds"],
        }
        packages = (f"{engine}-sentinel", f"{engine}-server", f"{engine}-tools")
        units = tuple(unit for unit, wanted in runs.items() if wanted)
        yield Role("redis", found, packages, units, (METRICS,) if runs[REPORTER] else ())


def certificates(topology: Topology, node: str) -> Iterator[Certificate]:
    """Yield the certificates of a node. The Redis or Valkey certificate also covers the cache's virtual IPs."""
    if node in caches_by_node(topology):
        _, cache = caches_by_node(topology)[node]
        known = topology.load_balancers
        virtual = [virtual_names(topology, known[name]) for name in cache.balancers if name in known]
        names, vips = [name for each, _ in virtual for name in each], [vip for _, each in virtual for vip in each]
        yield Certificate(cache.engine, tuple(names), tuple(vips), usage="both", group=cache.engine)
    if any(node in balancer.nodes for balancer in balancers(topology)):
        # The health checks need the CA certificate. A node gets it with any certificate, so request one.
        yield Certificate("cache-checks", usage="client")
    yield from memcached.certificates(topology, node)


def balancers(topology: Topology) -> Iterator[LoadBalancer]:
    """Yield the load balancers of caches."""
    known = topology.load_balancers
    for cache in redis_caches(topology).values():
        yield from (known[name] for name in cache.balancers if name in known)


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports of all caches."""
    yield from redis_listeners(topology)
    yield from memcached.listeners(topology)


CACHES = Service(
    name="caches",
    title="Run caches",
    roles=("redis", "memcached"),
    on_node=on_node,
    rules=(*RULES, each_site_can_work_alone, backups_are_possible, *memcached.RULES),
    frontends=frontends,
    listeners=listeners,
    certificates=certificates,
    secrets=(*SECRETS, memcached.SECRET),
    members=members,
    alerts=alerts,
    status=(STATUS,),
    precheck=PRECHECK,
    snapshots=snapshots,
    drills=drills,
    stop_if_removed=(SERVER, SENTINEL, REPORTER, REPLICA_GUARD, SITE_GUARD, memcached.UNIT, memcached.REPORTER),
    together=True,
)
