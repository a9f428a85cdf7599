"""Query the metrics of a cluster's monitoring nodes, and build the forecast from them."""

from collections.abc import Callable, Mapping
from datetime import UTC, datetime, timedelta
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.outcome import Outcome
from cluster_cli.nodes import monitoring
from cluster_cli.operations.forecast.findings import MIN_HISTORY_BLOCKS, build_findings
from cluster_cli.operations.forecast.history import BLOCK_SECONDS, Series, parse_series, query_paths
from cluster_cli.operations.forecast.trend import import_libraries
from cluster_cli.render.workspace import Workspace

SCHEMA_VERSION = 1
PROGRAM = "prometheus"
QUERY_TIMEOUT_SECONDS = 20  # generous, because Prometheus reads weeks of data from disk


def forecast_document(
    workspace: Workspace,
    within: timedelta,
    nodes: tuple[str, ...] = (),
    now: Callable[[], datetime] = lambda: datetime.now(UTC),
) -> dict[str, Any]:
    """Return the JSON document of `cluster forecast` (docs/reference/forecast.md).

    `nodes` selects the nodes. If it is empty, all nodes are included.

    Raises ClusterError with one of these exit codes:
        1: The statistics library is not installed.
        2: Monitoring is not configured, or a node does not exist.
        4: No monitoring node responds.
    """
    import_libraries()
    for name in nodes:
        workspace.host(name)
    timestamp = now().replace(microsecond=0)
    replies = monitoring.query(
        workspace,
        PROGRAM,
        query_paths(int(timestamp.timestamp())),
        description="metrics",
        seconds=QUERY_TIMEOUT_SECONDS,
    )
    source, series = longest_history(replies, int(timestamp.timestamp()))
    selected = [
        item for item in series if item.node in workspace.topology.nodes and (not nodes or item.node in nodes)
    ]
    return {
        "schema_version": SCHEMA_VERSION,
        "cluster": workspace.topology.name,
        "at": timestamp.isoformat(),
        "within_seconds": int(within.total_seconds()),
        "needed_seconds": MIN_HISTORY_BLOCKS * BLOCK_SECONDS,
        "watchers": monitoring.reasons_by_node(replies),
        "told_by": source,
        "resources": build_findings(selected, workspace.topology, timestamp, within),
    }


def longest_history(replies: Mapping[str, Outcome], now: int) -> tuple[str, list[Series]]:
    """Return the monitoring node with the longest history, and that history."""
    histories = {node: parse_history(node, reply, now) for node, reply in replies.items() if reply.rc == 0}
    return max(histories.items(), key=lambda history: sum(len(series.used) for series in history[1]))


def parse_history(node: str, reply: Outcome, now: int) -> list[Series]:
    """Return the history in a monitoring node's reply. Raises ClusterError (exit 4) if the reply is invalid."""
    try:
        return parse_series(reply.stdout, now)
    except (ValueError, KeyError, TypeError) as error:
        raise ClusterError(
            "the history cannot be read", where=node, why=f"{type(error).__name__}: {error}", code=Exit.UNREACHABLE
        ) from None
