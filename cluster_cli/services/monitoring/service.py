"""Declare the monitoring service.

All nodes run exporters. The monitoring nodes also run Prometheus and Alertmanager.
"""

from collections.abc import Iterator, Sequence

from cluster_cli.contract.declarations import SystemAccount, Target
from cluster_cli.contract.features import Cannot, without_drill
from cluster_cli.contract.members import Members
from cluster_cli.contract.picture import Group, Layer, unit_line
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.contract.status import QueryResults, Status
from cluster_cli.services.monitoring import last_runs
from cluster_cli.services.monitoring.certificates import certificates
from cluster_cli.services.monitoring.firing_alerts import AlertRow, alerts_command, firing_alerts, problems
from cluster_cli.services.monitoring.holdings import METRICS_REASON, metrics_holdings, metrics_stores
from cluster_cli.services.monitoring.listeners import listeners
from cluster_cli.services.monitoring.rules import RULES, job_names_are_free
from cluster_cli.services.monitoring.variables import (
    alertmanager_vars,
    blackbox_exporter_vars,
    mysqld_exporter_vars,
    node_exporter_vars,
    prometheus_vars,
)
from cluster_cli.topology.by_node import database_of
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import DATABASE_SERVER_PORT
from cluster_cli.topology.platforms import platform_of

EXPORTER = "prometheus-node-exporter"
DATA_ADVICE = {
    "prometheus-alertmanager": "To move its silences, save them first with `amtool silence query -o json`",
    "prometheus-": "Another Prometheus that scrapes it needs the cluster's address and certificates",
    "prometheus": "To keep its history, copy its data directory first, usually /var/lib/prometheus",
}


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the exporter role for a database node, and the monitoring roles for a monitoring node."""
    topology = cluster.topology
    for role, variables in {
        "mysqld_exporter": mysqld_exporter_vars(topology, node),
        "blackbox_exporter": blackbox_exporter_vars(topology, node),
        "alertmanager": alertmanager_vars(topology, node),
        "prometheus": prometheus_vars(cluster, node),
    }.items():
        program = "prometheus" if role == "prometheus" else f"prometheus-{role.replace('_', '-')}"
        if variables:
            yield Role(role, variables, (role,), (program,))


def on_node_last(cluster: Cluster, node: str, roles: Sequence[Role]) -> Iterator[Role]:
    """Yield the role `node_exporter`. It comes last, because it reports the state of the node's other roles."""
    if variables := node_exporter_vars(cluster.topology, node, roles):
        yield Role("node_exporter", variables, ("node_exporter",), (EXPORTER, "cluster-metrics"))


def metrics(topology: Topology) -> Iterator[Target]:
    """Yield a scrape target for the exporter of each database server."""
    for node in topology.nodes:
        if database_of(topology, node):
            description = f"metrics of the database of {node}"
            process = platform_of(topology, node).names.mysqld_exporter_process
            yield Target("mysqld", node, DATABASE_SERVER_PORT, process, description)


def members(topology: Topology) -> Iterator[Members]:
    """If there is only one monitoring node, yield it as a group to declare that no other node has the metrics."""
    if topology.monitoring and len(topology.monitoring.nodes) == 1:
        (node,) = topology.monitoring.nodes
        yield Members("monitoring", "node", (node,), needed=0, local_data={node: "the metrics of all nodes"})


def describe_alerts(answers: QueryResults) -> list[AlertRow]:
    """Return the active alerts."""
    outcomes = answers.for_query("alerts")
    return firing_alerts({host.name: outcomes[host.name] for host in answers.hosts_with_role("alertmanager")})


def picture(topology: Topology) -> Iterator[Group]:
    """Yield the monitoring nodes."""
    if nodes := topology.monitoring.nodes if topology.monitoring else ():
        lines = (unit_line("metrics", "prometheus", nodes), unit_line("alerts", "prometheus-alertmanager", nodes))
        yield Group(("monitoring",), "Monitoring", Layer.SUPPORT, nodes, lines=lines)


ALERTS: Status[list[AlertRow]] = Status(
    "alerts",
    lambda _, host: {"alerts": alerts_command(host)} if "alertmanager" in host.groups else {},
    describe_alerts,
    lambda _, document: problems(ALERTS.of(document)),
)
LAST_RUNS = Status(
    "runs",
    lambda _, host: {"runs": last_runs.READ_COMMAND} if host.vars.get("node_exporter_runs") else {},
    lambda answers: last_runs.recent_runs(answers.for_query("runs")),
)
MONITORING = Service(
    name="monitoring",
    title="Set up monitoring",
    roles=("node_exporter", "mysqld_exporter", "blackbox_exporter", "alertmanager", "prometheus"),
    on_node=on_node,
    picture=picture,
    on_node_last=on_node_last,
    rules=RULES,
    cluster_rules=(job_names_are_free,),
    listeners=listeners,
    certificates=certificates,
    members=members,
    metrics=metrics,
    dashboards="cluster_cli.services.monitoring.dashboards",
    status=(ALERTS, LAST_RUNS),
    accounts=lambda topology: [SystemAccount("prometheus", "monitoring")] if topology.monitoring else [],
    data_folders={
        "/var/lib/prometheus/metrics2": "the metrics",
        "/var/lib/prometheus/alertmanager": "the silences of alerts",
    },
    not_backed_up={
        "/var/lib/prometheus/metrics2": METRICS_REASON,
        "/var/lib/prometheus/alertmanager": "silences expire, and the loss of one only lets its alerts through",
    },
    holdings=metrics_holdings,
    stores=metrics_stores,
    data_advice=DATA_ADVICE,
    without_data=("node_exporter", "mysqld_exporter", "blackbox_exporter"),
    not_in_twin={"receivers of alerts and logs": ("monitoring.receivers",)},
    cannot={
        "backup": Cannot("metrics expire, and each monitoring node has all of them"),
        "drills": without_drill("Prometheus"),
    },
)
