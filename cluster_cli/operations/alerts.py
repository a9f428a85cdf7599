"""Query the Alertmanagers for the alerts that are firing."""

from typing import Any

from cluster_cli.nodes import monitoring
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.monitoring.firing_alerts import API_PATH, PROGRAM, firing_alerts

SCHEMA_VERSION = 1


def alerts_document(workspace: Workspace) -> dict[str, Any]:
    """Return the JSON document that `cluster alerts` prints (docs/reference/status.md).

    Raises ClusterError if monitoring is not configured (exit 2), or if no monitoring node responds (exit 4).
    """
    replies = monitoring.query(workspace, PROGRAM, [API_PATH], description="alerts")
    return {
        "schema_version": SCHEMA_VERSION,
        "cluster": workspace.topology.name,
        "watchers": monitoring.reasons_by_node(replies),
        "alerts": firing_alerts(replies),
    }
