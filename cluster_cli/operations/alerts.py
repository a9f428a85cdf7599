"""Query the Alertmanagers for the alerts that are firing, and Zabbix for its problems."""

from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.control.hooks import hooks_in
from cluster_cli.nodes import monitoring
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.monitoring.firing_alerts import API_PATH, PROGRAM, AlertRow, firing_alerts
from cluster_cli.topology.monitoring import CRITICAL

SCHEMA_VERSION = 1
Watchers = dict[str, dict[str, str]]


def prometheus_alerts(workspace: Workspace) -> tuple[Watchers, list[AlertRow]]:
    """Return why monitoring nodes did not respond, and the alerts of the others. Raises ClusterError."""
    replies = monitoring.query(workspace, PROGRAM, [API_PATH], description="alerts")
    return monitoring.reasons_by_node(replies), firing_alerts(replies)


def alerts_document(workspace: Workspace) -> dict[str, Any]:
    """Return the JSON document that `cluster alerts` prints (docs/reference/status.md).

    If one of Prometheus and Zabbix responds, the other is listed under `unknown`.

    Raises ClusterError if neither is configured (exit 2), or if neither responds (exit 4).
    """
    topology, others = workspace.topology, hooks_in(workspace, "alerts")
    sources = ({"monitoring": prometheus_alerts} if topology.monitoring or not others else {}) | others
    watchers: Watchers = {}
    alerts: list[AlertRow] = []
    unknown: list[str] = []
    for name, ask in sources.items():
        try:
            reasons, rows = ask(workspace)
        except ClusterError as error:
            unknown.append(name)
            if error.code != Exit.UNREACHABLE or len(unknown) == len(sources):
                raise
            reasons, rows = {f"`{name}`": {"why": error.why or error.what}}, []
        watchers |= reasons
        alerts += rows
    return {
        "schema_version": SCHEMA_VERSION,
        "cluster": topology.name,
        "watchers": watchers,
        "alerts": sorted(alerts, key=lambda row: (row["severity"] != CRITICAL, row["since"], row["name"])),
        **({"unknown": unknown} if unknown else {}),
    }
