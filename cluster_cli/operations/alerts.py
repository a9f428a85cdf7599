"""The alerts that are firing, according to the Alertmanagers."""

from typing import Any

from cluster_cli.nodes import monitoring
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.monitoring.firing_alerts import PATH, PROGRAM, firing_alerts

SCHEMA_VERSION = 1


def alerts_document(workspace: Workspace) -> dict[str, Any]:
    """Return the document of `cluster alerts` (docs/reference/status.md).

    Raises ClusterError if monitoring is not configured (exit 2), or if no monitoring node answers (exit 4).
    """
    answers = monitoring.query(workspace, PROGRAM, [PATH], wanted="alerts")
    return {
        "schema_version": SCHEMA_VERSION,
        "cluster": workspace.topology.name,
        "watchers": monitoring.reasons_by_node(answers),
        "alerts": firing_alerts(answers),
    }
