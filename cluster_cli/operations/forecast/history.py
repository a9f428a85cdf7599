"""Build the Prometheus queries for a forecast, and parse their results."""

import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlencode

# Time is divided into blocks of this many seconds. The highest usage in each block is used, because a resource
# first runs out at a moment of peak usage.
BLOCK_SECONDS = 4 * 3600
BLOCKS_PER_DAY = 86400 // BLOCK_SECONDS
HISTORY_BLOCKS = 28 * BLOCKS_PER_DAY  # older data is not representative, so it is not queried
Row = Mapping[str, Any]


@dataclass(frozen=True)
class Resource:
    """A resource that can run out.

    Attributes:
        used: The PromQL expression for the highest usage in a block.
        limit: The PromQL expression for the capacity.
        label: The metric label that distinguishes several such resources on one node, for example "mountpoint".
    """

    name: str
    unit: str
    used: str
    limit: str
    label: str = ""


@dataclass(frozen=True)
class Series:
    """The usage of a resource on a node over time.

    Attributes:
        label: The label value that identifies the resource on the node, for example the mount point of a disk.
        used: The usage in each block until now, or None for a block without a value.
    """

    resource: str
    unit: str
    node: str
    label: str
    limit: float
    used: tuple[float | None, ...]


def min_per_block(metric: str) -> str:
    """Return PromQL for the minimum of a metric in each block."""
    return f"min_over_time({metric}[{BLOCK_SECONDS}s])"


def max_per_block(metric: str) -> str:
    """Return PromQL for the maximum of a metric in each block."""
    return f"max_over_time({metric}[{BLOCK_SECONDS}s])"


RESOURCES = (
    Resource(
        "disk",
        "bytes",
        f"node_filesystem_size_bytes - {min_per_block('node_filesystem_avail_bytes')}",
        "node_filesystem_size_bytes",
        "mountpoint",
    ),
    Resource(
        "inodes",
        "inodes",
        f"node_filesystem_files - {min_per_block('node_filesystem_files_free')}",
        "node_filesystem_files",
        "mountpoint",
    ),
    Resource(
        "memory",
        "bytes",
        f"node_memory_MemTotal_bytes - {min_per_block('node_memory_MemAvailable_bytes')}",
        "node_memory_MemTotal_bytes",
    ),
    Resource(
        "connections",
        "connections",
        max_per_block("mysql_global_status_threads_connected"),
        "mysql_global_variables_max_connections",
    ),
    Resource(
        "sessions",
        "sessions",
        max_per_block("haproxy_frontend_current_sessions"),
        "haproxy_frontend_limit_sessions",
        "proxy",
    ),
)


def query_paths(now: int) -> list[str]:
    """Return the Prometheus API paths that query the usage and the limit of each resource.

    `now` is a Unix time. A node that is down has no current value for a limit. So the queries ask for each limit's
    latest value within the past day.
    """
    period = {"start": now - (HISTORY_BLOCKS - 1) * BLOCK_SECONDS, "end": now, "step": BLOCK_SECONDS}
    queries = []
    for resource in RESOURCES:
        queries.append(f"/api/v1/query_range?{urlencode({'query': resource.used, **period})}")
        queries.append(
            f"/api/v1/query?{urlencode({'query': f'last_over_time({resource.limit}[1d])', 'time': now})}"
        )
    return queries


def parse_series(reply: str, now: int) -> list[Series]:
    """Return the series in a node's reply to `query_paths`, sorted. Raises ValueError for an invalid reply."""
    results = [json.loads(line)["data"]["result"] for line in reply.splitlines()]
    if len(results) != 2 * len(RESOURCES):
        raise ValueError(f"received {len(results)} answers to {2 * len(RESOURCES)} queries")
    series: list[Series] = []
    for index, resource in enumerate(RESOURCES):
        series += resource_series(resource, results[2 * index], results[2 * index + 1], now)
    return sorted(series, key=lambda row: (row.resource, row.node, row.label))


def resource_series(resource: Resource, used: list[Row], limits: list[Row], now: int) -> Iterator[Series]:
    """Yield the series of a resource. Skip those that have no limit."""
    limit_by_key = {series_key(resource, row): float(row["value"][1]) for row in limits}
    for row in used:
        node, label = series_key(resource, row)
        limit = limit_by_key.get((node, label), 0)
        if limit > 0:
            yield Series(resource.name, resource.unit, node, label, limit, block_values(row["values"], now))


def series_key(resource: Resource, row: Row) -> tuple[str, str]:
    """Return a row's node, and the label value that identifies the resource on that node."""
    labels = row["metric"]
    return labels.get("instance", ""), labels.get(resource.label, "")


def block_values(values: list[tuple[float, str]], now: int) -> tuple[float | None, ...]:
    """Return one value for each block, from the oldest block with a value until now. Gaps are None."""
    by_age = {round((now - timestamp) / BLOCK_SECONDS): float(value) for timestamp, value in values}
    return tuple(by_age.get(age) for age in range(max(by_age, default=-1), -1, -1))
