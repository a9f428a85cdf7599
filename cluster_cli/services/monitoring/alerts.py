"""Collect the Prometheus alerting and recording rules of a cluster.

An alert's summary can contain placeholders. `<name>` stands for the series' label `name`, and `<value>` stands for
the series' value. `<duration>` also stands for the value, but treats it as seconds and formats it as a duration.

Each alert has a runbook in its service's runbooks.toml, and a test case for `promtool test rules` in
tests/e2e/support/alert_cases.py.
"""

from collections.abc import Iterable, Iterator
from typing import Any

from cluster_cli.contract.alerts import (
    NON_URGENT_FACTOR,
    ONLY_REACHABLE,
    Alert,
    RecordingRule,
    rate_window,
    urgent_seconds,
)
from cluster_cli.contract.limits import WARN_DAYS, WARN_LIFETIME_DIVISOR
from cluster_cli.contract.probes import node_probes
from cluster_cli.contract.service import Cluster
from cluster_cli.contract.successors import notice_seconds
from cluster_cli.services.monitoring.disk import used_fraction
from cluster_cli.services.monitoring.early_warnings import exhaustion_alerts, unusual_traffic_rules
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring

# The metrics of a node's services count as stale after this many scrape intervals without an update.
INTERVALS_UNTIL_STALE = 4
DAY = 86400
# A stopped Grafana causes only a warning instead of the critical ServiceDown, because no service depends on it.
GRAFANA_UNIT = "grafana-server"
PROBE_JOB = "frontends"  # the Prometheus job that probes the frontends
# This aggregation combines the probes of all monitoring nodes into one result.
MAX_BY_FRONTEND = "max by (balancer, frontend, address, proxy)"
# A warning fires when less than 25 % of a certificate's lifetime remains, and a critical alert when less than 8 %
# remains. A certificate is normally renewed earlier, when a third of its lifetime remains.
WARNING_LIFE_FRACTION, CRITICAL_LIFE_FRACTION = 0.25, 0.08


def rule_groups(cluster: Cluster, monitoring_node: str = "") -> list[dict[str, Any]]:
    """Return the Prometheus rule groups. The list is empty if monitoring is not configured.

    `monitoring_node` is the node that evaluates the rules. It can be empty if the caller does not need rules for a
    specific node.
    """
    topology, monitoring = cluster.topology, cluster.topology.monitoring
    if monitoring is None:
        return []
    others = (service for service in cluster.services if service.name != "monitoring")
    declared = {service.name: service.alerts(topology, monitoring) for service in others}
    declarations: dict[str, Iterable[Alert | RecordingRule]] = {
        "nodes": node_alerts(topology, monitoring),
        "balancing": declared.pop("load_balancer"),
        "clients": frontend_alerts(topology, monitoring),
        "databases": declared.pop("database"),
        "backups": declared.pop("backup"),
        "logs": declared.pop("logs"),
        "monitoring": monitoring_alerts(monitoring, monitoring_node),
        "running-out": exhaustion_alerts(topology, monitoring),
        "other-days": unusual_traffic_rules(topology, monitoring),
        **declared,
    }
    rules = {name: [rule.as_rule() for rule in group_rules] for name, group_rules in declarations.items()}
    return [{"name": name, "rules": group_rules} for name, group_rules in rules.items() if group_rules]


def alerting_rules(cluster: Cluster, monitoring_node: str = "") -> Iterator[dict[str, Any]]:
    """Yield all alerting rules."""
    for group in rule_groups(cluster, monitoring_node):
        yield from (rule for rule in group["rules"] if "alert" in rule)


def seconds_until_stale(monitoring: Monitoring) -> int:
    """Return the age in seconds after which the metrics of a node's services are stale."""
    return INTERVALS_UNTIL_STALE * max(15, monitoring.interval_seconds)


def node_alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts that apply to every node."""
    urgent, limits = urgent_seconds(monitoring), monitoring.thresholds
    not_urgent, warning_percent = NON_URGENT_FACTOR * urgent, limits.disk_percent
    critical_percent = (100 + warning_percent) / 2
    space = f"100 * {used_fraction()}"
    inodes = "100 * (1 - node_filesystem_files_free / node_filesystem_files)"
    remaining = "(cluster_certificate_not_after_seconds - time())"
    lifetime = "(cluster_certificate_not_after_seconds - cluster_certificate_not_before_seconds)"
    stale_seconds = seconds_until_stale(monitoring)
    max_offset = limits.clock_offset / SECOND
    yield Alert(
        "NodeDown",
        "max by (instance) (up) == 0",
        "critical",
        "<instance> does not respond to monitoring",
        urgent,
    )
    yield Alert(
        "ServiceDown",
        f'cluster_unit_active{{unit!~"{GRAFANA_UNIT}|haproxy|nginx"}} == 0'
        ' or cluster_unit_active{unit="nginx",balances="no"} == 0',
        "critical",
        "<unit> is not running on <instance>",
        urgent,
    )
    yield Alert(
        "ClockOff",
        f"cluster_clock_synchronised == 0 or abs(cluster_clock_offset_seconds) > {max_offset:g}",
        "warning",
        "the clock of <instance> is not synchronised, or its offset is too large",
        urgent,
    )
    yield Alert(
        "DiskFilling",
        f"{space} > {warning_percent}",
        "warning",
        "file system <mountpoint> on <instance> is <value> % full",
        not_urgent,
    )
    yield Alert(
        "DiskFull",
        f"{space} > {critical_percent:g}",
        "critical",
        "file system <mountpoint> on <instance> is <value> % full",
        urgent,
    )
    yield Alert(
        "InodesFilling",
        f"{inodes} > {warning_percent}",
        "warning",
        "file system <mountpoint> on <instance> has too many files: <value> % of its inodes are in use",
        not_urgent,
    )
    yield Alert(
        "MemoryShort",
        "100 * (1 - node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes)"
        f" > {monitoring.thresholds.memory_percent}",
        "warning",
        "<instance> has <value> % of its memory in use",
        not_urgent,
    )
    yield Alert(
        "CertificateExpiring",
        f"{remaining} / {lifetime} < {WARNING_LIFE_FRACTION}",
        "warning",
        "certificate <certificate> on <instance> was not renewed in time",
        not_urgent,
    )
    yield Alert(
        "CertificateAlmostExpired",
        f"{remaining} / {lifetime} < {CRITICAL_LIFE_FRACTION}",
        "critical",
        "certificate <certificate> on <instance> expires soon",
        urgent,
    )
    yield Alert(
        "CertificateRenewalsEnding",
        f"min by (instance) (cluster_certificate_successors_end_seconds) - time() < {notice_seconds(topology)}",
        "warning",
        "<instance> can renew its certificates for only <duration> more",
        not_urgent,
    )
    yield Alert(
        "ConfigDrift",
        "cluster_file_changed == 1",
        "warning",
        "<path> on <instance> was changed after `cluster` wrote it",
        not_urgent,
    )
    yield Alert(
        "MetricsStale",
        f'time() - node_textfile_mtime_seconds{{file=~".*cluster.prom"}} > {stale_seconds}'
        " or node_textfile_scrape_error == 1",
        "warning",
        "<instance> no longer reports the state of its services",
        urgent,
    )


def frontend_alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about frontends. They are based on the probes that the monitoring nodes run."""
    probes = max((node_probes(topology, node) for node in monitoring.nodes), key=len)
    urgent = urgent_seconds(monitoring)
    if not probes:
        return
    yield Alert(
        "FrontendFailing",
        f"{MAX_BY_FRONTEND} (probe_success) == 0",
        "critical",
        "frontend <frontend> of <balancer> gives no valid answer at <address>",
        urgent,
    )
    duration = f"avg_over_time(probe_duration_seconds[{rate_window(monitoring)}]) and probe_success == 1"
    yield Alert(
        "FrontendSlow",
        f"{MAX_BY_FRONTEND} ({duration}) > {monitoring.thresholds.latency / SECOND:g}",
        "warning",
        "frontend <frontend> of <balancer> takes <duration> to answer at <address>",
        NON_URGENT_FACTOR * urgent,
    )
    if any(probe.uses_tls for probe in probes):
        limit = min(WARN_DAYS * DAY, topology.certificates.life // SECOND // WARN_LIFETIME_DIVISOR)
        yield Alert(
            "FrontendCertificateEnds",
            f"{MAX_BY_FRONTEND} (probe_ssl_earliest_cert_expiry - time()) < {limit}",
            "warning",
            "the certificate that frontend <frontend> of <balancer> presents at <address> expires in <duration>",
            NON_URGENT_FACTOR * urgent,
        )


def monitoring_alerts(monitoring: Monitoring, monitoring_node: str) -> Iterator[Alert]:
    """Yield the alerts about the monitoring itself."""
    urgent, window = urgent_seconds(monitoring), rate_window(monitoring)
    yield Alert(
        "TargetMissing",
        f'up{{job!~"haproxy|{PROBE_JOB}"}} == 0 and {ONLY_REACHABLE}',
        "warning",
        "Prometheus cannot scrape job <job> on <instance>",
        urgent,
    )
    yield Alert(
        "PrometheusConfigRefused",
        "prometheus_config_last_reload_successful == 0",
        "critical",
        "Prometheus on <instance> runs with an old configuration, because it rejected the new one",
        urgent,
    )
    yield Alert(
        "PrometheusRulesFailing",
        f"sum by (instance) (increase(prometheus_rule_evaluation_failures_total[{window}])) > 0",
        "critical",
        "Prometheus on <instance> cannot evaluate some of its rules",
        urgent,
    )
    yield Alert(
        "PrometheusStorageFailing",
        f"increase(prometheus_tsdb_compactions_failed_total[{window}]) > 0"
        f" or increase(prometheus_tsdb_head_truncations_failed_total[{window}]) > 0",
        "warning",
        "Prometheus on <instance> cannot store its metrics: is the disk full?",
        urgent,
    )
    stale_seconds = seconds_until_stale(monitoring)
    yield Alert(
        "PrometheusStoresNothing",
        f'absent_over_time(up{{instance="{monitoring_node}"}}[{stale_seconds}s])',
        "critical",
        "Prometheus on <instance> stores no metrics, so it detects no problems: is its disk full?",
        stale_seconds,
    )
    yield Alert(
        "AlertsUnsent",
        f"sum by (instance) (increase(prometheus_notifications_dropped_total[{window}])) > 0",
        "critical",
        "Prometheus on <instance> cannot send alerts to Alertmanager",
        urgent,
    )
    yield Alert(
        "NotificationsFailing",
        f"sum by (instance, integration) (increase(alertmanager_notifications_failed_total[{window}])) > 0",
        "critical",
        "Alertmanager on <instance> cannot send notifications through <integration>",
        urgent,
    )
    if monitoring.grafana:
        yield Alert(
            "GrafanaDown",
            f'cluster_unit_active{{unit="{GRAFANA_UNIT}"}} == 0',
            "warning",
            "Grafana is not running on <instance>",
            NON_URGENT_FACTOR * urgent,
        )
    if len(monitoring.nodes) > 1:
        yield Alert(
            "AlertmanagersApart",
            f"alertmanager_cluster_members < {len(monitoring.nodes)}",
            "warning",
            "Alertmanager on <instance> sees only <value> cluster members: notifications may be sent twice",
            urgent,
        )
