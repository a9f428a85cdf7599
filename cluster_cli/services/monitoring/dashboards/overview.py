"""Define the overview dashboard, which shows whether the cluster is healthy and which problems it has."""

from cluster_cli.contract.dashboards import YES_NO, Dashboard, Panel, Row, query
from cluster_cli.services.monitoring.dashboards.clients import has_probes

STATE_TEXTS = {0: "healthy", 1: "warning", 2: "bad"}
EMPTY_IF_HEALTHY = "a healthy cluster has none"

OVERVIEW = Dashboard(
    "overview",
    "Overview",
    "State of the cluster, and its current problems.",
    (
        Row(
            "Now",
            (
                Panel(
                    "Cluster",
                    query("max(cluster:state)"),
                    "Overall state: healthy, warning or bad.",
                    "number",
                    width=6,
                    height=4,
                    value_texts=STATE_TEXTS,
                    limits=(1, 2),
                ),
                Panel(
                    "Reachable nodes",
                    query("count(max by (instance) (up) == 1)"),
                    "Nodes with at least one exporter that responds.",
                    "number",
                    width=6,
                    height=4,
                ),
                Panel(
                    "Firing alerts",
                    query('count(ALERTS{alertstate="firing"}) or vector(0)'),
                    "Firing alerts of all severities. `cluster alerts` lists them.",
                    "number",
                    width=6,
                    height=4,
                    limits=(1, 1000),
                ),
                Panel(
                    "Problems",
                    query("count(cluster:problem) or vector(0)"),
                    "Number of problems that `cluster status` reports.",
                    "number",
                    width=6,
                    height=4,
                    limits=(1, 2),
                ),
                Panel(
                    "Problems by name",
                    query("cluster:problem"),
                    "Current problems with their labels.",
                    "table",
                    empty_reason=EMPTY_IF_HEALTHY,
                ),
                Panel(
                    "Alerts by name",
                    query('ALERTS{alertstate="firing"}'),
                    "Firing alerts. docs/how-to/alerts.md explains each of them.",
                    "table",
                    empty_reason=EMPTY_IF_HEALTHY,
                ),
            ),
        ),
        Row(
            "History",
            (
                Panel(
                    "Nodes",
                    query("cluster:node:state", "{{instance}}"),
                    "State of each node.",
                    "states",
                    value_texts=STATE_TEXTS,
                    limits=(1, 2),
                ),
                Panel(
                    "Frontends",
                    query(
                        "min by (balancer, frontend, address) (probe_success)",
                        "{{balancer}}/{{frontend}} {{address}}",
                    ),
                    "Whether each frontend responded as expected.",
                    "states",
                    value_texts=YES_NO,
                    limits=(1, 0.5),
                    applies=has_probes,
                ),
                Panel(
                    "Writable databases",
                    query("max by (database) (cluster_database_writable)", "{{database}}"),
                    "Whether each database had a node that accepted writes.",
                    "states",
                    value_texts=YES_NO,
                    limits=(1, 0.5),
                    applies=lambda topology: topology.databases,
                ),
                Panel(
                    "Stopped services",
                    query("count by (instance, unit) (cluster_unit_active == 0)", "{{unit}} on {{instance}}"),
                    "Required systemd units that are not running.",
                    empty_reason=EMPTY_IF_HEALTHY,
                ),
            ),
        ),
    ),
)
