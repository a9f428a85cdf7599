"""Return the forecast for a cluster, from the metrics of its monitoring nodes."""

from collections.abc import Callable, Mapping
from datetime import UTC, datetime, timedelta
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.outcome import Outcome
from cluster_cli.nodes import monitoring
from cluster_cli.operations.forecast.findings import NEEDED, findings
from cluster_cli.operations.forecast.history import BLOCK, Series, paths, read
from cluster_cli.operations.forecast.trend import library
from cluster_cli.render.workspace import Workspace

SCHEMA_VERSION = 1
PROGRAM = "prometheus"
SECONDS = 20  # time for an answer; Prometheus reads weeks of data from disk


def forecast_document(
    workspace: Workspace,
    within: timedelta,
    nodes: tuple[str, ...] = (),
    now: Callable[[], datetime] = lambda: datetime.now(UTC),
) -> dict[str, Any]:
    """Return the document of `cluster forecast` (docs/reference/forecast.md).

    `nodes` selects the nodes; if it is empty, all are included. Raises ClusterError: exit 1 if the statistics
    library is not installed, 2 if monitoring is not configured or a node does not exist, 4 if no monitoring node
    answers.
    """
    library()
    for name in nodes:
        workspace.host(name)
    at = now().replace(microsecond=0)
    answers = monitoring.query(workspace, PROGRAM, paths(int(at.timestamp())), wanted="metrics", seconds=SECONDS)
    source, series = longest_history(answers, int(at.timestamp()))
    selected = [
        each for each in series if each.node in workspace.topology.nodes and (not nodes or each.node in nodes)
    ]
    return {
        "schema_version": SCHEMA_VERSION,
        "cluster": workspace.topology.name,
        "at": at.isoformat(),
        "within_seconds": int(within.total_seconds()),
        "needed_seconds": NEEDED * BLOCK,
        "watchers": monitoring.reasons_by_node(answers),
        "told_by": source,
        "resources": findings(selected, workspace.topology, at, within),
    }


def longest_history(answers: Mapping[str, Outcome], now: int) -> tuple[str, list[Series]]:
    """Return the monitoring node with the longest history, and that history."""
    histories = {node: parse_history(node, answer, now) for node, answer in answers.items() if answer.rc == 0}
    return max(histories.items(), key=lambda history: sum(len(series.used) for series in history[1]))


def parse_history(node: str, answer: Outcome, now: int) -> list[Series]:
    """Return the history of a node. Raises ClusterError (exit 4) if the answer is invalid."""
    try:
        return read(answer.stdout, now)
    except (ValueError, KeyError, TypeError) as error:
        raise ClusterError(
            "the history cannot be read", where=node, why=f"{type(error).__name__}: {error}", code=Exit.UNREACHABLE
        ) from None
