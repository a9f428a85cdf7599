"""All alerting and recording rules of a cluster for Prometheus.

In the summary of an alert, `<name>` stands for the label `name` of the result, `<value>` for the value of the
result, and `<duration>` for that value as a duration in seconds. Each alert has a section in
docs/how-to/alerts.md, and a case for `promtool test rules` in tests/e2e/support/alert_cases.py.
"""

from collections.abc import Iterable, Iterator
from typing import Any

from cluster_cli.contract.alerts import NOT_URGENT, REACHED, Alert, Record, rate_window, urgent_seconds
from cluster_cli.contract.limits import WARN_DAYS, WARN_SHARE
from cluster_cli.contract.probes import probes_of
from cluster_cli.contract.service import Cluster
from cluster_cli.services.monitoring.disk import used_share
from cluster_cli.services.monitoring.early_warnings import running_out, unusual_traffic
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring

# The metrics of a node's services count as outdated after this many scrape intervals without an update.
INTERVALS_UNTIL_OLD = 4
DAY = 86400
GRAFANA = "grafana-server"  # this unit has its own, less severe alert, because no other service depends on it
PROBE_JOB = "frontends"  # the job with the probes of frontends
BY = "max by (balancer, frontend, address, proxy)"  # combines the probes of all monitoring nodes into one result
# Remaining shares of a certificate's lifetime at which the warning and the critical alert fire. A certificate is
# normally renewed when a third is left.
QUARTER, TWELFTH = 0.25, 0.08


def groups(cluster: Cluster, monitoring_node: str = "") -> list[dict[str, Any]]:
    """Return the groups of rules; none if monitoring is not configured.

    `monitoring_node` is the node that evaluates the rules. It can be empty if the caller does not need rules for a
    certain node.
    """
    topology, monitoring = cluster.topology, cluster.topology.monitoring
    if monitoring is None:
        return []
    others = (service for service in cluster.services if service.name != "monitoring")
    declared = {service.name: service.alerts(topology, monitoring) for service in others}
    declarations: dict[str, Iterable[Alert | Record]] = {
        "nodes": node_alerts(monitoring),
        "balancing": declared.pop("load_balancer"),
        "clients": frontend_alerts(topology, monitoring),
        "databases": declared.pop("database"),
        "backups": declared.pop("backup"),
        "logs": declared.pop("logs"),
        "monitoring": monitoring_alerts(monitoring, monitoring_node),
        "running-out": running_out(topology, monitoring),
        "other-days": unusual_traffic(topology, monitoring),
        **declared,
    }
    rules = {name: [rule.as_rule() for rule in each] for name, each in declarations.items()}
    return [{"name": name, "rules": each} for name, each in rules.items() if each]


def alerting_rules(cluster: Cluster, monitoring_node: str = "") -> Iterator[dict[str, Any]]:
    """Yield all alerting rules."""
    for group in groups(cluster, monitoring_node):
        yield from (rule for rule in group["rules"] if "alert" in rule)


def seconds_until_old(monitoring: Monitoring) -> int:
    """Return the age in seconds after which metrics of a node's services are outdated."""
    return INTERVALS_UNTIL_OLD * max(15, monitoring.interval_seconds)


def node_alerts(monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about all nodes."""
    urgent, limits = urgent_seconds(monitoring), monitoring.thresholds
    not_urgent, warn = NOT_URGENT * urgent, limits.disk_percent
    full = (100 + warn) / 2
    space = f"100 * {used_share()}"
    inodes = "100 * (1 - node_filesystem_files_free / node_filesystem_files)"
    left = "(cluster_certificate_not_after_seconds - time())"
    life = "(cluster_certificate_not_after_seconds - cluster_certificate_not_before_seconds)"
    stale = seconds_until_old(monitoring)
    offset = limits.clock_offset / SECOND
    yield Alert(
        "NodeDown",
        "max by (instance) (up) == 0",
        "critical",
        "<instance> does not respond to monitoring",
        urgent,
    )
    yield Alert(
        "ServiceDown",
        f'cluster_unit_active{{unit!~"{GRAFANA}|haproxy|nginx"}} == 0'
        ' or cluster_unit_active{unit="nginx",balances="no"} == 0',
        "critical",
        "<unit> is not running on <instance>",
        urgent,
    )
    yield Alert(
        "ClockOff",
        f"cluster_clock_synchronised == 0 or abs(cluster_clock_offset_seconds) > {offset:g}",
        "warning",
        "the clock of <instance> is not synchronised, or its offset is too large",
        urgent,
    )
    yield Alert(
        "DiskFilling",
        f"{space} > {warn}",
        "warning",
        "file system <mountpoint> on <instance> is <value> % full",
        not_urgent,
    )
    yield Alert(
        "DiskFull",
        f"{space} > {full:g}",
        "critical",
        "file system <mountpoint> on <instance> is <value> % full",
        urgent,
    )
    yield Alert(
        "InodesFilling",
        f"{inodes} > {warn}",
        "warning",
        "file system <mountpoint> on <instance> has <value> % of its inodes in use: too many files",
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
        f"{left} / {life} < {QUARTER}",
        "warning",
        "certificate <certificate> on <instance> was not renewed in time",
        not_urgent,
    )
    yield Alert(
        "CertificateAlmostExpired",
        f"{left} / {life} < {TWELFTH}",
        "critical",
        "certificate <certificate> on <instance> expires soon",
        urgent,
    )
    yield Alert(
        "ConfigDrift",
        "cluster_file_changed == 1",
        "warning",
        "<path> on <instance> was changed after cluster wrote it",
        not_urgent,
    )
    yield Alert(
        "MetricsStale",
        f'time() - node_textfile_mtime_seconds{{file=~".*cluster.prom"}} > {stale}'
        " or node_textfile_scrape_error == 1",
        "warning",
        "<instance> no longer reports the state of its services",
        urgent,
    )


def frontend_alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about frontends, from the probes of monitoring nodes."""
    probes = max((probes_of(topology, node) for node in monitoring.nodes), key=len)
    urgent = urgent_seconds(monitoring)
    if not probes:
        return
    yield Alert(
        "FrontendFailing",
        f"{BY} (probe_success) == 0",
        "critical",
        "frontend <frontend> of <balancer> gives no valid answer at <address>",
        urgent,
    )
    slow = f"avg_over_time(probe_duration_seconds[{rate_window(monitoring)}]) and probe_success == 1"
    yield Alert(
        "FrontendSlow",
        f"{BY} ({slow}) > {monitoring.thresholds.latency / SECOND:g}",
        "warning",
        "frontend <frontend> of <balancer> takes <duration> to answer at <address>",
        NOT_URGENT * urgent,
    )
    if any(probe.over_tls for probe in probes):
        limit = min(WARN_DAYS * DAY, topology.certificates.life // SECOND // WARN_SHARE)
        yield Alert(
            "FrontendCertificateEnds",
            f"{BY} (probe_ssl_earliest_cert_expiry - time()) < {limit}",
            "warning",
            "the certificate that frontend <frontend> of <balancer> presents at <address> expires in <duration>",
            NOT_URGENT * urgent,
        )


def monitoring_alerts(monitoring: Monitoring, monitoring_node: str) -> Iterator[Alert]:
    """Yield the alerts about the monitoring itself."""
    urgent, span = urgent_seconds(monitoring), rate_window(monitoring)
    yield Alert(
        "TargetMissing",
        f'up{{job!~"haproxy|{PROBE_JOB}"}} == 0 and {REACHED}',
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
        f"sum by (instance) (increase(prometheus_rule_evaluation_failures_total[{span}])) > 0",
        "critical",
        "Prometheus on <instance> cannot evaluate some of its rules",
        urgent,
    )
    yield Alert(
        "PrometheusStorageFailing",
        f"increase(prometheus_tsdb_compactions_failed_total[{span}]) > 0"
        f" or increase(prometheus_tsdb_head_truncations_failed_total[{span}]) > 0",
        "warning",
        "Prometheus on <instance> cannot store its metrics: is the disk full?",
        urgent,
    )
    outdated = seconds_until_old(monitoring)
    yield Alert(
        "PrometheusStoresNothing",
        f'absent_over_time(up{{instance="{monitoring_node}"}}[{outdated}s])',
        "critical",
        "Prometheus on <instance> stores no metrics, so it detects no problems: is its disk full?",
        outdated,
    )
    yield Alert(
        "AlertsUnsent",
        f"sum by (instance) (increase(prometheus_notifications_dropped_total[{span}])) > 0",
        "critical",
        "Prometheus on <instance> cannot send alerts to Alertmanager",
        urgent,
    )
    yield Alert(
        "NotificationsFailing",
        f"sum by (instance, integration) (increase(alertmanager_notifications_failed_total[{span}])) > 0",
        "critical",
        "Alertmanager on <instance> cannot send notifications by <integration>",
        urgent,
    )
    if monitoring.grafana:
        yield Alert(
            "GrafanaDown",
            f'cluster_unit_active{{unit="{GRAFANA}"}} == 0',
            "warning",
            "Grafana is not running on <instance>",
            NOT_URGENT * urgent,
        )
    if len(monitoring.nodes) > 1:
        yield Alert(
            "AlertmanagersApart",
            f"alertmanager_cluster_members < {len(monitoring.nodes)}",
            "warning",
            "Alertmanager on <instance> sees only <value> cluster members: notifications may be sent twice",
            urgent,
        )
