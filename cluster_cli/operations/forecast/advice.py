"""Advise how to change the topology before a resource runs out."""

from collections.abc import Iterator
from math import ceil

from cluster_cli.operations.forecast.history import Series
from cluster_cli.topology.by_node import balancer_of, database_of
from cluster_cli.topology.model import Topology

CONNECTION_STEP = 50  # suggested connection limits are rounded up to a multiple of this number
GB = 1e9


def advice(series: Series, topology: Topology, needed: float | None) -> str:
    """Return the advice as text.

    `needed` is the capacity that would last for the whole forecast period, or None if the limit is already
    reached.
    """
    advise = {
        "disk": disk,
        "inodes": inodes,
        "memory": memory,
        "connections": connections,
        "sessions": sessions,
    }[series.resource]
    return "; or ".join(advise(series, topology, needed))


def disk(series: Series, topology: Topology, needed: float | None) -> Iterator[str]:
    """Yield advice for disks: a larger one, or less data, depending on the roles of the node."""
    node = series.node
    yield (
        f"use a disk of {ceil(needed / GB)} GB for {series.label}"
        if needed
        else f"use a larger disk for {series.label}"
    )
    if database := database_of(topology, node):
        variable = "binlog_expire_logs_seconds" if database[1].engine == "mysql" else "expire_logs_days"
        yield f"keep fewer binary logs: databases.{database[0]}.settings.{variable}"
    if topology.backup and node in topology.backup.nodes:
        yield "keep fewer backups: backup.keep"
    if topology.logs and node in topology.logs.nodes:
        yield "keep fewer logs: logs.keep_size"
    if topology.monitoring and node in topology.monitoring.nodes:
        yield "keep fewer metrics: monitoring.retention_gigabytes"


def inodes(series: Series, topology: Topology, needed: float | None) -> Iterator[str]:  # noqa: ARG001
    """Yield advice for inodes, whose number is set when a file system is created."""
    yield f"find directories with many files: du --inodes -x -d 3 {series.label}"
    yield "create the file system with more inodes"


def memory(series: Series, topology: Topology, needed: float | None) -> Iterator[str]:
    """Yield advice for memory: more of it, or less load."""
    yield f"use {ceil(needed / GB)} GB of memory" if needed else "add more memory"
    if database := database_of(topology, series.node):
        yield f"shrink the buffer pool: databases.{database[0]}.memory_percent below {database[1].memory_percent}"
    for name, web in topology.web.items():
        if series.node in web.nodes:
            yield f"add a node to web.{name}.nodes"


def connections(series: Series, topology: Topology, needed: float | None) -> Iterator[str]:
    """Yield advice for database connections."""
    database = database_of(topology, series.node)
    name = database[0] if database else series.node
    yield f"raise databases.{name}.settings.max_connections to {rounded(needed or 2 * series.limit)}"
    yield "find the clients that hold the connections: SHOW PROCESSLIST"


def sessions(series: Series, topology: Topology, needed: float | None) -> Iterator[str]:
    """Yield advice for load balancer sessions."""
    balancer = balancer_of(topology, series.node)
    name = balancer[0] if balancer else series.node
    yield f"raise load_balancers.{name}.max_connections to {rounded(needed or 2 * series.limit)}"


def rounded(needed: float) -> int:
    """Round a number up to a multiple of CONNECTION_STEP."""
    return CONNECTION_STEP * ceil(needed / CONNECTION_STEP)
