"""Dashboards show all services of a cluster, and their identifiers are stable."""

import json
import re
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner

from cluster_cli.commands.dashboards import command
from cluster_cli.contract.dashboards import WIDTH, Dashboard, declared_dashboards
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.load import parse
from cluster_cli.services import SERVICES
from cluster_cli.services.monitoring import alerts, health
from cluster_cli.services.monitoring.dashboards import grafana_json
from cluster_cli.services.monitoring.dashboards.nodes import NODES
from cluster_cli.topology.model import Topology
from cluster_node.backup import results as backup
from cluster_node.memcached import reporter as memcached
from cluster_node.node_exporter.metrics import HELP
from cluster_node.zookeeper import reporter as zookeeper
from tests.paths import ROOT

DASHBOARDS = tuple(declared_dashboards(SERVICES))
HERE = Path(__file__).parent
GOLDEN = ROOT / "tests/golden/inventories"
GRAFANA_VARIABLES = {"__rate_interval", "__range"}
KEYWORDS = {"and", "or", "unless", "bool", "by", "on", "group_left", "vector"}


def topology(name: str) -> Topology:
    return parse((GOLDEN / f"{name}.yml").read_text(encoding="utf-8"))


def queries(dashboard: Dashboard) -> Iterator[str]:
    for panel in dashboard.panels():
        yield from (query.expr for query in panel.queries)


def metrics(expr: str) -> set[str]:
    """Return the names of metrics in PromQL, without labels, ranges, functions and keywords."""
    bare = re.sub(r'"[^"]*"', "", expr)
    bare = re.sub(r"\{[^}]*\}|\[[^\]]*\]", "", bare)
    bare = re.sub(r"\b(by|on|group_left) \([^)]*\)", "", bare)
    return {name for name in re.findall(r"[a-zA-Z_:][\w:]*(?!\w*\s*\()", bare) if name not in KEYWORDS}


def known_metrics() -> set[str]:
    """Return all known metrics: of Debian's exporters, of the cluster's programs, and of recording rules."""
    names = set((HERE / "exporter_metrics.txt").read_text(encoding="utf-8").splitlines()[1:])
    names |= {f"cluster_{name}" for name in HELP}
    names |= {f"cluster_backup_{name}" for name in backup.HELP}
    names |= {f"cluster_memcached_{name}" for name in ("up", *memcached.METRICS)}
    names |= {f"cluster_zookeeper_{name}" for name in ("majority", "leader", "memory_share", *zookeeper.METRICS)}
    names |= {f"cluster_share_{name}" for name in ("copy_up", "unhealed_files", "mounted", "site_delay_seconds")}
    for system in ("ceph", "hadoop", "kubernetes", "opensearch", "pacemaker", "san", "slurm", "spark"):
        # The conformance suite asks Prometheus for these.
        code = "".join(path.read_text(encoding="utf-8") for path in (ROOT / "cluster_node" / system).glob("*.py"))
        words = {
            *re.findall(r"[a-z_]+", code.replace(f"cluster_{system}_", "")),
            "applications_running",
            "applications_waiting",
        }
        names |= {f"cluster_{system}_{word}" for word in words}
    names.add("node_drbd_disk_state_is_up_to_date")
    full = topology("monitoring")
    groups = [*alerts.rule_groups(cluster_of(full)), *health.rule_groups(cluster_of(full))]
    return names | {"ALERTS"} | {rule["record"] for group in groups for rule in group["rules"] if "record" in rule}


def test_metrics_are_found_in_promql() -> None:
    expr = 'sum by (a) (rate(x_total{c="d e"}[5m])) / on (i) group_left (d) max by (i) (y{z=~"$z"} >= bool 0)'
    assert metrics(expr) == {"x_total", "y"}


@pytest.mark.parametrize("dashboard", DASHBOARDS, ids=lambda each: each.name)
def test_every_metric_of_a_dashboard_exists(dashboard: Dashboard) -> None:
    used = {name for expr in queries(dashboard) for name in metrics(expr)}
    used |= {variable.metric for variable in dashboard.variables}
    assert used - known_metrics() == set()


@pytest.mark.parametrize("dashboard", DASHBOARDS, ids=lambda each: each.name)
def test_dashboards_use_all_their_variables(dashboard: Dashboard) -> None:
    used = {name for expr in queries(dashboard) for name in re.findall(r"\$([a-z_]+)", expr)}
    assert used - GRAFANA_VARIABLES == {variable.name for variable in dashboard.variables}


def test_dashboards_have_a_unique_uid() -> None:
    for item in DASHBOARDS:
        assert re.fullmatch(r"cluster-[a-z_]{1,32}", item.uid), "Grafana accepts at most 40 characters"
    for values in zip(*((item.name, item.uid, item.title) for item in DASHBOARDS), strict=True):
        assert len(set(values)) == len(DASHBOARDS)


def test_the_command_writes_the_dashboards_of_a_cluster(tmp_path: Path) -> None:
    result = CliRunner().invoke(command, [str(tmp_path / "new"), "-C", str(GOLDEN / "monitoring.yml")])
    written = {json.loads(Path(line).read_text(encoding="utf-8"))["uid"] for line in result.output.splitlines()}
    assert written == {item.uid for item in DASHBOARDS if item.applies(topology("monitoring"))}


@pytest.mark.parametrize("dashboard", DASHBOARDS, ids=lambda each: each.name)
def test_dashboards_have_the_format_of_grafana(dashboard: Dashboard) -> None:
    document = json.loads(grafana_json.file_text(dashboard))
    assert document["uid"] == dashboard.uid
    assert 36 <= document["schemaVersion"] <= 41, (
        "data sources have a uid since version 36, and Grafana refuses versions newer than its own"
    )
    assert "id" not in document, "Grafana assigns the id itself"
    numbers = [panel["id"] for panel in document["panels"]]
    assert len(set(numbers)) == len(numbers)
    assert not invalid_cells([panel["gridPos"] for panel in document["panels"]])
    for panel in document["panels"]:
        assert panel["type"] in {"row", *grafana_json.PANEL_TYPES.values()}
        assert all(target["datasource"]["uid"] == "${datasource}" for target in panel.get("targets", ()))
        ref_ids = [target["refId"] for target in panel.get("targets", ())]
        assert ref_ids == sorted(set(ref_ids))


def invalid_cells(positions: list[dict[str, int]]) -> list[tuple[Any, ...]]:
    """Return the grid cells in which panels overlap, and the cells in which a panel extends beyond the grid."""
    cells = [
        (x, y)
        for position in positions
        for x in range(position["x"], position["x"] + position["w"])
        for y in range(position["y"], position["y"] + position["h"])
    ]
    return [cell for cell, count in Counter(cells).items() if count > 1 or cell[0] >= WIDTH]


@pytest.mark.parametrize("dashboard", DASHBOARDS, ids=lambda each: each.name)
def test_panels_have_unique_titles_and_descriptions(dashboard: Dashboard) -> None:
    titles = [panel.title for panel in dashboard.panels()]
    assert len(set(titles)) == len(titles)
    for panel in dashboard.panels():
        assert panel.description.endswith("."), panel.title
        assert panel.queries, panel.title
        assert not panel.empty_reason.endswith("."), panel.title


def test_a_cluster_gets_the_dashboards_for_its_parts() -> None:
    assert [item.name for item in DASHBOARDS if not item.applies(topology("monitoring"))] == [
        "san",
        "ceph",
        "memcached",
        "pacemaker",
        "slurm",
        "hadoop",
        "kubernetes",
        "spark",
        "opensearch",
        "zabbix",
    ]
    names = {item.name for item in DASHBOARDS if item.applies(topology("addresses-handed-out"))}
    assert {"overview", "nodes", "watchers"} <= names
    assert not names & {"databases", "galera", "backups", "clients", "redis", "shares", "etcd", "zookeeper"}


def test_panels_apply_to_clusters_that_have_their_metrics() -> None:
    panels = [panel for item in DASHBOARDS for panel in item.panels()]
    logs = [panel for panel in panels if panel.applies(topology("logs")) and not panel.applies(topology("backup"))]
    assert any("cluster-log" in str(panel.queries) or "cluster_log" in str(panel.queries) for panel in logs)


def test_descending_limits_make_low_values_bad() -> None:
    panel = next(item for item in NODES.panels() if item.title == "Running units")
    assert grafana_json.thresholds(panel)["steps"] == [
        {"color": "red", "value": None},
        {"color": "orange", "value": 0.5},
        {"color": "green", "value": 1},
    ]
