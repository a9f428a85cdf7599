"""Monitoring: exporters on all nodes, and Prometheus and Alertmanager on monitoring nodes."""

from collections.abc import Iterator, Sequence

from cluster_cli.contract.declarations import Target
from cluster_cli.contract.members import Members
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.contract.status import Answers, Status
from cluster_cli.services.monitoring import last_runs
from cluster_cli.services.monitoring.certificates import certificates
from cluster_cli.services.monitoring.firing_alerts import Row, firing_alerts, problems, question
from cluster_cli.services.monitoring.listeners import listeners
from cluster_cli.services.monitoring.rules import RULES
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

EXPORTER = "prometheus-node-exporter"


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the exporters of databases, and the roles of monitoring nodes."""
    topology = cluster.topology
    for role, variables in {
        "mysqld_exporter": mysqld_exporter_vars(topology, node),
        "blackbox_exporter": blackbox_exporter_vars(topology, node),
        "alertmanager": alertmanager_vars(topology, node),
        "prometheus": prometheus_vars(cluster, node),
    }.items():
        program = "prometheus" if role == "prometheus" else f"prometheus-{role.replace('_', '-')}"
        if variables:
            yield Role(role, variables, (program,), (program,))


def on_node_last(cluster: Cluster, node: str, roles: Sequence[Role]) -> Iterator[Role]:
    """Yield the role that reports the state of the other roles of a node."""
    if variables := node_exporter_vars(cluster.topology, node, roles):
        yield Role("node_exporter", variables, (EXPORTER,), (EXPORTER, "cluster-metrics"))


def metrics(topology: Topology) -> Iterator[Target]:
    """Yield the metrics of database servers."""
    for node in topology.nodes:
        if database_of(topology, node):
            what = f"metrics of the database of {node}"
            yield Target("mysqld", node, DATABASE_SERVER_PORT, "prometheus-mysq", what)


def members(topology: Topology) -> Iterator[Members]:
    """Yield the monitoring node if there is only one, because losing that node would lose all metrics."""
    if topology.monitoring and len(topology.monitoring.nodes) == 1:
        (node,) = topology.monitoring.nodes
        yield Members("monitoring", "node", (node,), needed=0, lost={node: "the metrics of all nodes"})


def describe_alerts(answers: Answers) -> list[Row]:
    """Return the active alerts."""
    outcomes = answers.to("alerts")
    return firing_alerts({host.name: outcomes[host.name] for host in answers.group("alertmanager")})


ALERTS = Status(
    "alerts",
    lambda _, host: {"alerts": question(host)} if "alertmanager" in host.groups else {},
    describe_alerts,
    lambda _, document: problems(document["alerts"]),
)
LAST_RUNS = Status(
    "runs",
    lambda _, host: {"runs": last_runs.QUESTION} if host.vars.get("node_exporter_runs") else {},
    lambda answers: last_runs.recent_runs(answers.to("runs")),
)
MONITORING = Service(
    name="monitoring",
    title="Set up monitoring",
    roles=("node_exporter", "mysqld_exporter", "blackbox_exporter", "alertmanager", "prometheus"),
    on_node=on_node,
    on_node_last=on_node_last,
    rules=RULES,
    listeners=listeners,
    certificates=certificates,
    members=members,
    metrics=metrics,
    status=(ALERTS, LAST_RUNS),
)
