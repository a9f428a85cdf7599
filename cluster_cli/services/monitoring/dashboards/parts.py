"""Find a cluster's optional features ("parts"), such as backups, to decide which dashboards the cluster gets."""

from collections.abc import Iterator

from cluster_cli.contract.probes import node_probes
from cluster_cli.services.monitoring.dashboards.panel import Part
from cluster_cli.topology.model import Topology


def optional_parts(topology: Topology) -> frozenset[Part]:
    """Return the optional parts that a cluster has."""
    return frozenset(iter_parts(topology))


def iter_parts(topology: Topology) -> Iterator[Part]:
    """Yield the optional parts that a cluster has. A part can be yielded more than once."""
    for balancer in topology.load_balancers.values():
        yield "balancers"
        if balancer.engine == "haproxy":
            yield "haproxy"
        if balancer.virtual_ips:
            yield "virtual_ips"
    for database in topology.databases.values():
        yield "databases"
        yield database.mode
    if topology.backup:
        yield "backup"
    if topology.logs or topology.audit:
        yield "logs"
    if topology.monitoring and any(node_probes(topology, node) for node in topology.monitoring.nodes):
        yield "probes"
