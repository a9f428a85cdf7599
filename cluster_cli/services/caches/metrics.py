"""Declare how Prometheus scrapes Redis and Valkey, and derive the metrics `cluster_cache_*` from the results."""

from collections.abc import Iterator

from cluster_cli.contract.alerts import RecordingRule
from cluster_cli.contract.declarations import Target
from cluster_cli.services.caches.variables import METRICS_PORT, METRICS_UNIT, redis_caches
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.caches import SENTINEL_PORT
from cluster_cli.topology.model import Topology

# The jobs are not named "redis" and "sentinel", because users give these names to their own targets.
SERVER_JOB, SENTINEL_JOB = "cluster-cache", "cluster-sentinel"
SERVER, SENTINEL = f'job="{SERVER_JOB}"', f'job="{SENTINEL_JOB}"'
# Keeps only the series of the last scrape. A restarted Prometheus shows its earlier series for five more minutes,
# and those with a role or a primary in their labels are not replaced by newer ones.
LATEST = (
    "({series} and timestamp({series}) == on (instance) group_left max by (instance) (timestamp(up{{{job}}})))"
)
PRIMARY = LATEST.format(series=f'redis_instance_info{{{SERVER},role="master"}}', job=SERVER)
# The exporter waits for a server that hangs for longer than Prometheus waits for the exporter. So a failed scrape
# of a running exporter counts as a server that does not answer.
HANGS = f'up{{%s}} == 0 and on (instance) cluster_unit_active{{unit="{METRICS_UNIT}"}} == 1'
EXPRESSIONS = {
    "up": f"redis_up{{{SERVER}}} or ({HANGS % SERVER})",
    "primary": f"{PRIMARY} or 0 * redis_instance_info{{{SERVER}}}",
    "replicas": f"redis_connected_slaves{{{SERVER}}} and on (instance) {PRIMARY}",
    "connected": LATEST.format(series=f"redis_master_link_up{{{SERVER}}}", job=SERVER),
    "majority": f"redis_sentinel_master_ckquorum_status{{{SENTINEL}}} or 0 * redis_up{{{SENTINEL}}}"
    f" or ({HANGS % SENTINEL})",
    "memory_share": f"redis_memory_used_bytes{{{SERVER}}} / clamp_min(redis_memory_max_bytes, 1)",
    "clients": f"redis_connected_clients{{{SERVER}}}",
    "commands_total": f"redis_commands_processed_total{{{SERVER}}}",
    "hits_total": f"redis_keyspace_hits_total{{{SERVER}}}",
    "misses_total": f"redis_keyspace_misses_total{{{SERVER}}}",
    "evicted_keys_total": f"redis_evicted_keys_total{{{SERVER}}}",
}


def targets(topology: Topology) -> Iterator[Target]:
    """Yield a target for each server and each Sentinel. One exporter on the node serves both."""
    address_of = address_texts(topology, "cluster")
    for name, cache in redis_caches(topology).items():
        jobs = ((SERVER_JOB, cache.nodes, cache.service_port), (SENTINEL_JOB, cache.voters, SENTINEL_PORT))
        for job, nodes, port in jobs:
            for node in nodes:
                description = f"metrics of cache {name} on {node}"
                labels, params = {"cache": name}, {"target": f"rediss://{address_of.get(node)}:{port}"}
                yield Target(job, node, METRICS_PORT, "prometheus-redi", description, labels, "/scrape", params)


def recording_rules() -> Iterator[RecordingRule]:
    """Yield the rules for `cluster_cache_*`. Like all metrics `cluster_*`, they have the job "node"."""
    for name, expr in EXPRESSIONS.items():
        by_node = f"max by (instance, site, cache) ({expr})"
        yield RecordingRule(f"cluster_cache_{name}", f'label_replace({by_node}, "job", "node", "", "")')
