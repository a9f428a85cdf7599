"""Declare which fields locate or limit the metrics and Grafana's database, and what of them is backed up."""

import sys
from collections.abc import Iterator

from cluster_cli.contract.holdings import Holding, Locator
from cluster_cli.contract.snapshots import Snapshots
from cluster_cli.contract.stores import Unsaved
from cluster_cli.topology.fields import duration_as_written
from cluster_cli.topology.model import Topology
from cluster_node.grafana.snapshots import DATABASE

METRICS_REASON = "metrics expire after `retention`, and each monitoring node has all of them"


def metrics_holdings(topology: Topology) -> Iterator[Holding]:
    """Yield the metrics."""
    if not (monitoring := topology.monitoring):
        return
    age, size = monitoring.retention, monitoring.retention_gigabytes
    locators = (
        Locator("nodes", monitoring.nodes, "no node has the earlier metrics", "overlap"),
        Locator("retention", age, "older metrics are deleted", "larger", shown=duration_as_written(age)),
        Locator(
            "retention_gigabytes",
            size or sys.maxsize,
            "the oldest metrics above that size are deleted",
            "larger",
            shown=str(size or "no limit"),
        ),
    )
    yield Holding("monitoring", "the metrics are no longer served, and no alert fires", locators)


def metrics_stores(topology: Topology) -> Iterator[Unsaved]:
    """Yield the metrics, which have no backup."""
    if topology.monitoring:
        yield Unsaved("prometheus", "service", ("monitoring",), METRICS_REASON)


def grafana_holdings(topology: Topology) -> Iterator[Holding]:
    """Yield what users have made in Grafana."""
    if nodes := topology.monitoring.grafana_nodes if topology.monitoring else ():
        effect = "the dashboards and accounts that were made in Grafana are no longer served"
        yield Holding("monitoring.grafana", effect, (Locator("nodes", nodes, effect, "overlap"),))


def grafana_stores(topology: Topology) -> Iterator[Snapshots]:
    """Yield Grafana's databases. Each node has its own."""
    if not topology.monitoring or not (grafana := topology.monitoring.grafana):
        return
    nodes = topology.monitoring.grafana_nodes
    for node in nodes:
        yield Snapshots(
            name="grafana" if len(nodes) == 1 else f"grafana-{node.replace('.', '-')}",
            place=("monitoring", "grafana"),
            backup=grafana.backup,
            nodes=(node,),
            paths=(DATABASE,),
            program="grafana.snapshots",
            units=("grafana-server",),
            restore_note="if the password of admin has changed since, run `cluster up --full --only grafana`",
        )
