"""The queries to Prometheus for a forecast, and their results."""

import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlencode

# Time is divided into blocks of this many seconds. The highest value of each block is used, because peaks reach a
# limit first.
BLOCK = 4 * 3600
BLOCKS_A_DAY = 86400 // BLOCK
LOOK_BACK = 28 * BLOCKS_A_DAY  # blocks; older data is not representative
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
        what: Which of several such resources on the node is meant, for example the mount point of a disk.
        used: The usage in each block until now, or None for a block without a value.
    """

    resource: str
    unit: str
    node: str
    what: str
    limit: float
    used: tuple[float | None, ...]


def lowest(metric: str) -> str:
    """Return PromQL for the minimum of a metric in each block."""
    return f"min_over_time({metric}[{BLOCK}s])"


def highest(metric: str) -> str:
    """Return PromQL for the maximum of a metric in each block."""
    return f"max_over_time({metric}[{BLOCK}s])"


RESOURCES = (
    Resource(
        "disk",
        "bytes",
        f"node_filesystem_size_bytes - {lowest('node_filesystem_avail_bytes')}",
        "node_filesystem_size_bytes",
        "mountpoint",
    ),
    Resource(
        "inodes",
        "inodes",
        f"node_filesystem_files - {lowest('node_filesystem_files_free')}",
        "node_filesystem_files",
        "mountpoint",
    ),
    Resource(
        "memory",
        "bytes",
        f"node_memory_MemTotal_bytes - {lowest('node_memory_MemAvailable_bytes')}",
        "node_memory_MemTotal_bytes",
    ),
    Resource(
        "connections",
        "connections",
        highest("mysql_global_status_threads_connected"),
        "mysql_global_variables_max_connections",
    ),
    Resource(
        "sessions",
        "sessions",
        highest("haproxy_frontend_current_sessions"),
        "haproxy_frontend_limit_sessions",
        "proxy",
    ),
)


def paths(now: int) -> list[str]:
    """Return the paths of the queries in Prometheus' HTTP API: the usage and the limit of each resource.

    `now` is a Unix time. For a limit, the last value of the past day is used, because a node might be down now.
    """
    period = {"start": now - (LOOK_BACK - 1) * BLOCK, "end": now, "step": BLOCK}
    queries = []
    for resource in RESOURCES:
        queries.append(f"/api/v1/query_range?{urlencode({'query': resource.used, **period})}")
        queries.append(
            f"/api/v1/query?{urlencode({'query': f'last_over_time({resource.limit}[1d])', 'time': now})}"
        )
    return queries


def read(answer: str, now: int) -> list[Series]:
    """Return the series in a node's answer to `paths`, sorted. Raises ValueError if it is invalid."""
    lines = [json.loads(line)["data"]["result"] for line in answer.splitlines()]
    if len(lines) != 2 * len(RESOURCES):
        raise ValueError(f"{len(lines)} answers to {2 * len(RESOURCES)} questions")
    series: list[Series] = []
    for number, resource in enumerate(RESOURCES):
        series += of_resource(resource, lines[2 * number], lines[2 * number + 1], now)
    return sorted(series, key=lambda row: (row.resource, row.node, row.what))


def of_resource(resource: Resource, used: list[Row], limits: list[Row], now: int) -> Iterator[Series]:
    """Yield the series of a resource. Skip those that have no limit."""
    limit_by_key = {key(resource, row): float(row["value"][1]) for row in limits}
    for row in used:
        node, what = key(resource, row)
        limit = limit_by_key.get((node, what), 0)
        if limit > 0:
            yield Series(resource.name, resource.unit, node, what, limit, blocks(row["values"], now))


def key(resource: Resource, row: Row) -> tuple[str, str]:
    """Return the node of a row, and the instance of the resource."""
    labels = row["metric"]
    return labels.get("instance", ""), labels.get(resource.label, "")


def blocks(values: list[tuple[float, str]], now: int) -> tuple[float | None, ...]:
    """Return one value for each block, from the oldest block with a value until now. Gaps are None."""
    by_age = {round((now - at) / BLOCK): float(value) for at, value in values}
    return tuple(by_age.get(age) for age in range(max(by_age, default=-1), -1, -1))
