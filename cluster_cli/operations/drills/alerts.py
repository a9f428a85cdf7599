"""Check whether monitoring detected the fault that a drill injected."""

import json
import math
import time
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any
from urllib.parse import quote

from cluster_cli.control.faults import Fault
from cluster_cli.nodes import monitoring
from cluster_cli.operations.drills.catalogue import all_targets
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology

MIN_INTERVALS = 2  # a fault that is shorter than this many monitoring intervals can go undetected


@dataclass(frozen=True)
class AlertCheck:
    """The result of checking the alerts of a drill.

    Attributes:
        names: The expected alerts that were pending or firing during the drill.
        missing: An error message if no expected alert was raised, otherwise "". Such an error fails the drill.
        unchecked: A remark for the user if the monitoring could not reliably notice the fault. Otherwise "".
    """

    names: tuple[str, ...] = ()
    missing: str = ""
    unchecked: str = ""


def min_detectable_seconds(topology: Topology, fault: Fault) -> int:
    """Return how many seconds a fault must last to be detected reliably, or 0 if there is no monitoring."""
    if not topology.monitoring:
        return 0
    return fault.alert_delay + math.ceil(MIN_INTERVALS * topology.monitoring.interval / SECOND) + 2


def check_alerts(
    workspace: Workspace, fault: Fault, nodes: Sequence[str], start_time: float, end_time: float
) -> AlertCheck:
    """Return which of the expected alerts were pending or firing at any time after the fault began.

    Alerts about nodes that are not in `nodes` are ignored. Raises ClusterError if no monitoring node responds.
    """
    if not workspace.topology.monitoring or not fault.alerts:
        return AlertCheck()
    instances = "|".join(["", *nodes])  # the empty name matches alerts about the whole cluster
    series = f'ALERTS{{alertname=~"{"|".join(fault.alerts)}",instance=~"{instances}"}}'
    expression = f"count by (alertname) (max_over_time({series}[{math.ceil(time.time() - start_time)}s]))"
    if names := sorted({row["metric"]["alertname"] for row in query(workspace, expression)}):
        return AlertCheck(tuple(names))
    if end_time - start_time < (needed := min_detectable_seconds(workspace.topology, fault)):
        return AlertCheck(unchecked=f"alerts were not checked: monitoring needs {needed} s to notice this fault")
    if "NodeDown" in fault.alerts and {*workspace.topology.monitoring.nodes} <= {*nodes}:
        return AlertCheck(unchecked="alerts were not checked: no monitoring node was left to notice this fault")
    restarted = {node for row in all_targets(workspace.topology) if row.restarts_nodes for node in row.nodes}
    if "NodeDown" in fault.alerts and {*nodes} <= restarted and was_back_at_once(workspace, nodes, start_time):
        return AlertCheck(unchecked="no alert fired: fencing restarted the node before monitoring missed it")
    return AlertCheck(missing=f"no alert detected the fault: expected {' or '.join(fault.alerts)}")


def was_back_at_once(workspace: Workspace, nodes: Sequence[str], start_time: float) -> bool:
    """Return whether monitoring watches these nodes, and missed none of them long enough for a reliable alert."""
    assert workspace.topology.monitoring
    is_silent = f'max by (instance) (up{{instance=~"{"|".join(nodes)}"}}) == bool 0'
    rows = query(workspace, f"sum_over_time(({is_silent})[{math.ceil(time.time() - start_time)}s:1s])")
    limit = MIN_INTERVALS * workspace.topology.monitoring.interval / SECOND
    watched = {row["metric"]["instance"] for row in rows}
    return watched == {*nodes} and all(float(row["value"][1]) < limit for row in rows)


def query(workspace: Workspace, expression: str) -> list[dict[str, Any]]:
    """Return the rows that each Prometheus answers (see "Instant queries" in its HTTP API documentation)."""
    path = f"/api/v1/query?query={quote(expression)}"
    replies = monitoring.query(workspace, "prometheus", [path], description="the alerts of the drill").values()
    return [row for reply in replies if not reply.rc for row in json.loads(reply.stdout)["data"]["result"]]
