"""Ask Prometheus for the figures of a period."""

import json
import math
import time
from collections.abc import Mapping, Sequence
from typing import Any
from urllib.parse import urlencode

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.nodes import monitoring
from cluster_cli.render.workspace import Workspace

# Each figure by the values of its labels `instance`, `proxy` and `server`, as far as it has them.
Figures = Mapping[str, Mapping[tuple[str, ...], float]]
LABELS = ("instance", "proxy", "server")
QUERY_SECONDS = 20
BUSY = '1 - avg by (instance) (rate(node_cpu_seconds_total{mode="idle"}[SHORT]))'
RESPONSES = "sum by (%s) (increase(haproxy_%s_http_responses_total{%s}[PERIOD]))"
CLIENTS = 'proxy!~"_.*"'  # without the statistics page
SESSIONS = f"sum by (instance) (haproxy_frontend_current_sessions{{{CLIENTS}}})"
# PERIOD is the whole period, and SHORT the shortest one that gives a rate.
QUERIES = {
    "samples": "count_over_time(node_memory_MemTotal_bytes[PERIOD])",
    "memory": "last_over_time(node_memory_MemTotal_bytes[PERIOD])",
    "free_memory": "min_over_time(node_memory_MemAvailable_bytes[PERIOD])",
    "processors": 'count by (instance) (last_over_time(node_cpu_seconds_total{mode="idle"}[PERIOD]))',
    "busy": f"quantile_over_time(0.9, ({BUSY})[PERIOD:SHORT])",
    "page_requests": "increase(mysql_global_status_innodb_buffer_pool_read_requests[PERIOD])",
    "page_reads": "increase(mysql_global_status_innodb_buffer_pool_reads[PERIOD])"
    " + increase(mysql_global_status_innodb_buffer_pool_read_ahead[PERIOD])",
    "free_pages": 'max_over_time(mysql_global_status_buffer_pool_pages{state="free"}[PERIOD])'
    " * on (instance) last_over_time(mysql_global_variables_innodb_page_size[PERIOD])",
    "statements": "increase(mysql_global_status_questions[PERIOD])",
    "slow_statements": "increase(mysql_global_status_slow_queries[PERIOD])",
    "connected": "max_over_time(mysql_global_status_threads_connected[PERIOD])",
    "refused": 'increase(mysql_global_status_connection_errors_total{error="max_connections"}[PERIOD])',
    "sessions": f"max_over_time(({SESSIONS})[PERIOD:SHORT])",
    "responses": RESPONSES % ("instance", "frontend", CLIENTS),
    "errors": RESPONSES % ("instance", "frontend", f'{CLIENTS},code="5xx"'),
    "server_responses": RESPONSES % ("instance, proxy, server", "server", 'code!="5xx"'),
    "server_seconds": "avg_over_time(haproxy_server_response_time_average_seconds[PERIOD])",
    "cache_fill": "max_over_time(cluster_cache_memory_share[PERIOD])",
    **{
        name: f"increase(cluster_cache_{name}_total[PERIOD]) or increase(cluster_memcached_{name}_total[PERIOD])"
        for name in ("hits", "misses", "evicted_keys")
    },
}


def with_periods(expression: str, workspace: Workspace, seconds: int) -> str:
    """Return an expression with its periods filled in."""
    settings = workspace.topology.monitoring
    short = 4 * settings.interval_seconds if settings else 60
    return expression.replace("PERIOD", f"{seconds}s").replace("SHORT", f"{short}s")


def results(workspace: Workspace, paths: Sequence[str]) -> list[list[dict[str, Any]]]:
    """Return the result for each path, from the monitoring node that has the most data."""
    replies = monitoring.query(workspace, "prometheus", paths, description="metrics", seconds=QUERY_SECONDS)
    node = max(replies, key=lambda name: (not replies[name].rc, len(replies[name].stdout)))
    try:
        return [json.loads(line)["data"]["result"] for line in replies[node].stdout.splitlines()]
    except (ValueError, KeyError, TypeError) as error:
        raise ClusterError(
            "the metrics cannot be read",
            where=node,
            why=repr(error),
            hint="see: cluster status",
            code=Exit.UNREACHABLE,
        ) from None


def read_figures(workspace: Workspace, seconds: int) -> Figures:
    """Return the figures of the last `seconds`."""
    queries = (with_periods(expression, workspace, seconds) for expression in QUERIES.values())
    answers = results(workspace, [f"/api/v1/query?{urlencode({'query': query})}" for query in queries])
    return {
        name: {
            tuple(row["metric"][label] for label in LABELS if label in row["metric"]): value
            for row in rows
            if math.isfinite(value := float(row["value"][1]))
        }
        for name, rows in zip(QUERIES, answers, strict=True)
    }


def read_range(
    workspace: Workspace, expression: str, step: int, steps: int
) -> tuple[int, list[tuple[float, str]]]:
    """Return the current time, and the values of an expression with one result. Its PERIOD is one step."""
    now = int(time.time())
    period = {"start": now - (steps - 1) * step, "end": now, "step": step}
    query = urlencode({"query": with_periods(expression, workspace, step), **period})
    (rows,) = results(workspace, [f"/api/v1/query_range?{query}"])
    return now, rows[0]["values"] if rows else []
