"""Test cases for `promtool test rules`. Each alert rule has series that fire the alert, and series that do not."""

import json
import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.load import parse
from cluster_cli.services.ceph.service import CEPH
from cluster_cli.services.hadoop.service import HADOOP
from cluster_cli.services.kubernetes.service import KUBERNETES
from cluster_cli.services.load_balancer.lvs.alerts import lvs_alerts
from cluster_cli.services.monitoring.alerts import rule_groups
from cluster_cli.services.opensearch.service import OPENSEARCH
from cluster_cli.services.pacemaker.drbd.declarations import alerts as drbd_alerts
from cluster_cli.services.pacemaker.service import PACEMAKER
from cluster_cli.services.san.service import SAN
from cluster_cli.services.sites.service import SITES
from cluster_cli.services.slurm.service import SLURM
from cluster_cli.services.spark.service import SPARK
from cluster_cli.services.zabbix.service import ZABBIX
from cluster_cli.topology.model import Topology

from .command import CHECKOUT

TOPOLOGY = CHECKOUT / "tests" / "golden" / "inventories" / "monitoring.yml"  # has everything that can be monitored
TWO_SITES = CHECKOUT / "inventories" / "two-sites" / "topology.yml"  # has the alerts that TOPOLOGY lacks
SHARE_SITES = CHECKOUT / "tests/golden/inventories/share-sites.yml"
FAILOVER = CHECKOUT / "tests/golden/inventories/pacemaker.yml"
LVS = CHECKOUT / "tests/golden/inventories/lvs.yml"
MONITORING_NODE = "mon1"
STEP = 15  # seconds between two values of a series
MARGIN = 120  # seconds that a rule is allowed to take to fire, in addition to its `for` duration
LONG, HOURS = 1200, 4000  # seconds; cases that are longer than these use a larger evaluation interval
DAY, WEEK = 86400, 7 * 86400
# (length of the longest case, its evaluation interval), in seconds
INTERVALS = ((LONG, STEP), (HOURS, LONG // 10), (DAY, LONG // 2), (2 * WEEK, DAY // 48))
Rules = list[dict[str, Any]]


@dataclass(frozen=True)
class Case:
    """Series for which a rule fires, and series for which it does not.

    Attributes:
        alert: Name of the alert.
        firing_series: Series that make the alert fire, as values by series name.
        silent_series: Series that must not make it fire.
        labels: Labels that the alert has in addition to those of the rule.
        summary_value: The text that replaces `<value>` or `<duration>` in the summary.
        seconds: The time at which the rule must fire. By default, this is soon after the rule's `for` duration.
        step: Seconds between two values of a series.
    """

    alert: str
    firing_series: Mapping[str, str]
    silent_series: Mapping[str, str]
    labels: Mapping[str, str] = field(default_factory=dict)
    summary_value: str = ""
    seconds: int = 0
    step: int = STEP


def constant(value: float) -> str:
    """Return a series with a constant value, in the notation of promtool."""
    return f"{value:g}+0x{{n}}"


def counter(increment: float) -> str:
    """Return a counter that grows by `increment` with each sample."""
    return f"0+{increment:g}x{{n}}"


def piecewise(*parts: tuple[float, int], step: int) -> str:
    """Return a series from (value, seconds) pairs. Each value lasts for its number of seconds."""
    return " ".join(f"{value:g}+0x{seconds // step - 1}" for value, seconds in parts)


def counter_from_rates(*parts: tuple[float, int], step: int) -> str:
    """Return a counter from (rate per second, seconds) pairs. Each rate lasts for its number of seconds."""
    segments, total = [], 0.0
    for rate, seconds in parts:
        segments.append(f"{total:g}+{rate * step:g}x{seconds // step - 1}")
        total += rate * seconds
    return " ".join(segments)


def single_series(
    series: str, firing_value: float, silent_value: float, *, summary_value: str = "", **labels: str
) -> tuple[Any, ...]:
    """For a rule that reads one series, return all arguments of its Case except the first, the alert's name."""
    selector = ",".join(f'{key}="{value}"' for key, value in labels.items())
    name = f"{series}{{{selector}}}"
    return {name: constant(firing_value)}, {name: constant(silent_value)}, labels, summary_value


def redis(part: str = "cache", info: str = "", **values: float) -> dict[str, str]:
    """Return series of the exporter for a server or a Sentinel. `info` is the server's role."""
    labels = f'job="cluster-{part}",instance="rep1",cache="sessions"'
    role = {f'redis_instance_info{{{labels},role="{info}"}}': constant(1)} if info else {}
    return role | {f"{name}{{{labels}}}": constant(value) for name, value in ({"up": 1} | values).items()}


def before_a_restart(series: dict[str, str]) -> dict[str, str]:
    """Return the series with only their first sample. Prometheus does not mark those as stale after a restart."""
    return {name: values.partition("+")[0] for name, values in series.items()}


CACHE = {"instance": "rep1", "cache": "sessions", "job": "node"}
EXPORTER = 'cluster_unit_active{instance="rep1",unit="cluster-cache-metrics"}'
API_SERVER = 'cluster_kubernetes_server_up{{instance="{}",server="kube-apiserver"}}'
OWN_CERTIFICATE = 'cluster_kubernetes_certificate_{}_seconds{{instance="n1",name="kubernetes-admin"}}'
LINK = 'cluster_pacemaker_link_up{{instance="n1",node="n2",link="{}"}}'
SAN_PATH = 'cluster_san_path_up{{instance="n1",lun="web",portal="{}"}}'
PEER_COPY = 'node_drbd_disk_state_is_up_to_date{instance="n1",device="drbd0",node="remote"}'
OWN_ROLE = 'node_drbd_node_role_is_primary{instance="n1",device="drbd0",node="local"}'
HAS_MAJORITY = redis("sentinel", redis_up=1, redis_sentinel_master_ckquorum_status=1)
FOLLOWING = 'cluster_site_following{database="main",group="west"}'
COPYING = 'cluster_share_site_following{share="uploads",group="west"}'
SHARE_WRITES = 'cluster_share_site_writable{{share="uploads",group="{}"}}'
SITE_WRITES = 'cluster_site_writable{{database="main",group="{}"}}'
UP = 'up{job="node",instance="lb1"}'
DISK = {"instance": "db1", "mountpoint": "/"}
AVAIL, SIZE = (f'node_filesystem_{what}_bytes{{instance="db1",mountpoint="/"}}' for what in ("avail", "size"))
FREE_BYTES = 'node_filesystem_free_bytes{instance="db1",mountpoint="/"}'
FREE_INODES, FILES = (
    f'node_filesystem_{what}{{instance="db1",mountpoint="/"}}' for what in ("files_free", "files")
)
MEM = 'node_memory_Mem{}_bytes{{instance="db1"}}'
CERT = 'cluster_certificate_not_{}_seconds{{instance="db1",certificate="monitoring"}}'
KNOWN = 'cluster_lvs_connections{{instance="{}",address="192.0.2.100",state="active"}}'
HELD = 'cluster_virtual_ip_held{{instance="{}",address="192.0.2.100"}}'
WRITES = 'cluster_database_writable{{instance="{}",database="{}"}}'
RESPONSES = 'haproxy_backend_http_responses_total{{instance="lb1",proxy="shop",code="{}"}}'
RESPONSE_TIME = 'haproxy_backend_response_time_average_seconds{instance="lb1",proxy="shop"}'
REQUESTS = 'haproxy_backend_http_requests_total{instance="lb1",proxy="shop"}'
SERVER_UP = 'cluster_backend_server_up{{instance="{}",proxy="api",server="{}"}}'
POOL_UP = 'haproxy_backend_status{instance="lb1",proxy="shop",state="UP"}'
PROBE_LABELS = {"balancer": "edge", "frontend": "shop", "address": "192.0.2.100", "proxy": "shop"}
PROBE = 'probe_{}{{job="frontends",instance="{}",' + ",".join(f'{k}="{v}"' for k, v in PROBE_LABELS.items()) + "}}"
OFFICE_HOURS = [(20.0, DAY // 2), (100.0, DAY // 2)] * 7  # requests per second at night and by day
RESPONSE_TIMES = [
    (0.1, DAY // 2),
    (0.3, DAY // 2),
] * 7  # response times in seconds: 0.1 normally, 0.3 during backups
SESSIONS, SESSION_LIMIT = (
    f'haproxy_frontend_{what}_sessions{{instance="lb1",proxy="shop"}}' for what in ("current", "limit")
)
LAG = 'cluster_database_lag_seconds{instance="rep2",database="orders"}'
CONNECTIONS = 'haproxy_frontend_{}_sessions{{instance="lb1",proxy="shop"}}'
THREADS, MAX_CONNECTIONS = (
    'mysql_global_status_threads_connected{instance="db1"}',
    'mysql_global_variables_max_connections{instance="db1"}',
)
SHIPPED = 'cluster_logs_shipped_until_timestamp_seconds{instance="mon1",endpoint="search"}'
QUOTA, STORED = (
    f'etcd_{what}_bytes{{instance="web1"}}' for what in ("server_quota_backend", "mvcc_db_total_size_in")
)
BACKUP = 'cluster_backup_last_success_timestamp_seconds{{instance="mon1",database="{}",kind="{}"}}'
HEALTHY_WRITERS = {
    WRITES.format("db1", "main"): constant(1),
    WRITES.format("db2", "main"): constant(1),
    WRITES.format("rep1", "orders"): constant(1),
    WRITES.format("my1", "books"): constant(1),
}


def disk(size: int, free: int, avail: int) -> dict[str, str]:
    """Return the series of a file system with constant usage."""
    return {SIZE: constant(size), FREE_BYTES: constant(free), AVAIL: constant(avail)}


def missing_backup_case(alert: str, kind: str, name: str = "orders") -> Case:
    """Return a case in which `name` has no backup, while the database `main` has a backup."""
    main_series, other_series = BACKUP.format("main", kind), BACKUP.format(name, kind)
    labels = {"database": name, "instance": "mon1", "kind": kind}
    both = {main_series: constant(1), other_series: constant(1)}
    return Case(alert, {main_series: constant(1)}, both, labels)


def exhaustion_cases(name: str, used: str, limit: str, labels: Mapping[str, str]) -> Iterator[Case]:
    """Yield cases in which a limit of 100 connections is reached within 4 hours.

    Each case also has a series that must not fire the alert.
    """
    next_day, hour = 79_200 + 3300, 4200
    for firing_values, silent_values, seconds in (
        ("20+0.2x{n}", constant(76), hour),
        ("20+0.2x{n}", "60+0.01x{n}", hour),  # does not reach the limit within 4 hours
        ("20+0.2x{n}", "_x120 20+0.4x{n}", hour),  # has no history
        ("20+0x5279 20+0.25x{n}", "20+0.25x239 80+0x239 20+0x4799 20+0.25x{n}", next_day),  # grew yesterday too
    ):
        yield Case(
            name,
            {used: firing_values, limit: constant(100)},
            {used: silent_values, limit: constant(100)},
            labels,
            seconds=seconds,
        )


CASES: tuple[Case, ...] = (
    Case("NodeDown", {UP: constant(0)}, {UP: constant(1)}, {"instance": "lb1"}),
    Case(
        "ServiceDown",
        *single_series("cluster_unit_active", 0, 1, instance="db1", unit="mariadb", balances="no"),
    ),
    Case("ClockOff", *single_series("cluster_clock_synchronised", 0, 1, instance="db1")),
    Case("ClockOff", *single_series("cluster_clock_offset_seconds", -0.06, -0.04, instance="db1")),
    Case(
        "DiskFilling",
        disk(size=100, free=15, avail=15),
        disk(size=100, free=25, avail=19),  # df shows 80 %, because it excludes the space reserved for root
        DISK,
        "85",
    ),
    Case("DiskFull", disk(size=100, free=5, avail=5), disk(size=100, free=15, avail=15), DISK, "95"),
    Case(
        "DiskFillsSoon",
        {AVAIL: "40e9-10e6x{n}", SIZE: constant(100e9)},
        {AVAIL: "40e9-1e6x{n}", SIZE: constant(100e9)},  # shrinks by only 6 GB a day
        DISK,
        seconds=6 * 3600 + 600,
    ),
    Case(
        "DiskFillsSoon",
        {AVAIL: "40e9-10e6x{n}", SIZE: constant(100e9)},
        {AVAIL: "80e9-20e6x{n}", SIZE: constant(100e9)},  # more than half is free
        DISK,
        seconds=6 * 3600 + 600,
    ),
    Case(
        "DiskFillsSoon",
        {AVAIL: "40e9-10e6x{n}", SIZE: constant(100e9)},
        {AVAIL: "45e9-7.5e6x5759 45e9-7.5e6x5759", SIZE: constant(100e9)},  # emptied every day
        DISK,
        seconds=2 * DAY - 1800,
    ),
    Case(
        "DiskFillsSoon",
        {AVAIL: "40e9-10e6x{n}", SIZE: constant(100e9)},
        {AVAIL: "_x1200 40e9-100e6x{n}", SIZE: constant(100e9)},  # has only one hour of history
        DISK,
        seconds=6 * 3600 + 600,
    ),
    Case(
        "InodesFillSoon",
        {FREE_INODES: "4e6-1e3x{n}", FILES: constant(10e6)},
        {FREE_INODES: "4e6-100x{n}", FILES: constant(10e6)},
        DISK,
        seconds=6 * 3600 + 600,
    ),
    Case(
        "InodesFilling",
        {FREE_INODES: constant(15), FILES: constant(100)},
        {FREE_INODES: constant(25), FILES: constant(100)},
        DISK,
        "85",
    ),
    Case(
        "MemoryShort",
        {MEM.format("Available"): constant(5), MEM.format("Total"): constant(100)},
        {MEM.format("Available"): constant(15), MEM.format("Total"): constant(100)},
        {"instance": "db1"},
        "95",
    ),
    Case(
        "CertificateExpiring",
        {CERT.format("before"): constant(-900_000), CERT.format("after"): constant(100_000)},
        {CERT.format("before"): constant(-600_000), CERT.format("after"): constant(400_000)},
        {"instance": "db1", "certificate": "monitoring"},
    ),
    Case(
        "CertificateAlmostExpired",
        {CERT.format("before"): constant(-950_000), CERT.format("after"): constant(50_000)},
        {CERT.format("before"): constant(-900_000), CERT.format("after"): constant(100_000)},
        {"instance": "db1", "certificate": "monitoring"},
    ),
    Case(
        "CertificateRenewalsEnding",
        {
            'cluster_certificate_successors_end_seconds{instance="db1",certificate="monitoring"}': constant(
                5_000_000
            )
        },
        {
            'cluster_certificate_successors_end_seconds{instance="db1",certificate="monitoring"}': constant(
                6_000_000
            )
        },
        {"instance": "db1"},
    ),
    Case(
        "ConfigDrift", *single_series("cluster_file_changed", 1, 0, instance="db1", path="/etc/chrony/chrony.conf")
    ),
    Case(
        "MetricsStale",
        {'node_textfile_mtime_seconds{instance="db1",file="/x/cluster.prom"}': constant(0)},
        {'node_textfile_mtime_seconds{instance="db1",file="/x/cluster.prom"}': counter(STEP)},
        {"instance": "db1", "file": "/x/cluster.prom"},
    ),
    Case(
        "VirtualIpUnheld",
        {HELD.format("lb1"): constant(0), HELD.format("lb2"): constant(0)},
        {HELD.format("lb1"): constant(1), HELD.format("lb2"): constant(0)},
        {"address": "192.0.2.100"},
    ),
    Case("VirtualIpUnheld", {}, {HELD.format("lb2"): constant(1)}, {"address": "192.0.2.100"}),
    Case(
        "VirtualIpHeldTwice",
        {HELD.format("lb1"): constant(1), HELD.format("lb2"): constant(1)},
        {HELD.format("lb1"): constant(1), HELD.format("lb2"): constant(0)},
        {"address": "192.0.2.100"},
        "2",
    ),
    Case("DirectorNotSynchronised", *single_series("cluster_lvs_synchronising", 0, 1, instance="lb2")),
    Case(
        "DirectorNotSynchronised",
        {HELD.format("lb1"): constant(1), KNOWN.format("lb1"): constant(5), KNOWN.format("lb2"): constant(0)},
        {HELD.format("lb1"): constant(1), KNOWN.format("lb1"): constant(0), KNOWN.format("lb2"): constant(5)},
        {"instance": "lb2"},
    ),
    Case(
        "BalancerDown",
        *single_series("cluster_unit_active", 0, 1, instance="lb1", unit="haproxy", balances="yes"),
    ),
    Case(
        "BalancerDown",
        {UP: constant(1), 'up{job="haproxy",instance="lb1"}': constant(0)},
        {UP: constant(0), 'up{job="haproxy",instance="lb1"}': constant(0)},
        {"job": "haproxy", "instance": "lb1"},
    ),
    Case(
        "BackendDegraded",
        {'haproxy_server_status{instance="lb1",proxy="shop",server="web1",state="DOWN"}': constant(1)},
        {
            'haproxy_server_status{instance="lb1",proxy="shop",server="web1",state="DOWN"}': constant(0),
            # standby servers of a database backend are down on purpose
            'haproxy_server_status{instance="lb1",proxy="main-write",server="db2",state="DOWN"}': constant(1),
        },
        {"balancer": "edge", "proxy": "shop", "server": "web1"},
    ),
    Case(
        "BackendDegraded",
        {SERVER_UP.format("inner1", "web1"): constant(0), SERVER_UP.format("inner1", "web2"): constant(1)},
        {SERVER_UP.format("inner1", "web1"): constant(1), SERVER_UP.format("inner1", "web2"): constant(1)},
        {"balancer": "inner", "proxy": "api", "server": "web1"},
    ),
    Case(
        "BackendEmpty",
        {SERVER_UP.format("inner1", "web1"): constant(0), SERVER_UP.format("inner1", "web2"): constant(0)},
        {SERVER_UP.format("inner1", "web1"): constant(0), SERVER_UP.format("inner1", "web2"): constant(1)},
        {"balancer": "inner", "proxy": "api"},
    ),
    Case(
        "BackendEmpty",
        {'haproxy_backend_status{instance="lb1",proxy="shop",state="UP"}': constant(0)},
        {'haproxy_backend_status{instance="lb1",proxy="shop",state="UP"}': constant(1)},
        {"balancer": "edge", "proxy": "shop"},
    ),
    Case(
        "ErrorsServed",
        {RESPONSES.format("2xx"): counter(90), RESPONSES.format("5xx"): counter(10)},
        {RESPONSES.format("2xx"): counter(99), RESPONSES.format("5xx"): counter(1)},
        {"balancer": "edge", "proxy": "shop"},
        "10",
    ),
    Case(
        "ErrorsServed",
        {RESPONSES.format("5xx"): counter(10), POOL_UP: constant(1)},
        {RESPONSES.format("5xx"): counter(10), POOL_UP: "1x4 0 0 1x{n}"},  # the backend was empty a moment ago
        {"balancer": "edge", "proxy": "shop"},
        "100",
    ),
    Case(
        "FrontendFailing",
        {PROBE.format("success", "mon1"): constant(0)},
        {PROBE.format("success", "mon1"): constant(1)},
        PROBE_LABELS,
    ),
    Case(
        "FrontendFailing",
        {PROBE.format("success", each): constant(0) for each in ("mon1", "mon2")},  # one alert, not two
        {PROBE.format("success", "mon1"): "1 0 1x{n}"},
        PROBE_LABELS,
    ),
    Case(
        "FrontendSlow",
        {PROBE.format("success", "mon1"): constant(1), PROBE.format("duration_seconds", "mon1"): constant(0.75)},
        {PROBE.format("success", "mon1"): constant(0), PROBE.format("duration_seconds", "mon1"): constant(5)},
        PROBE_LABELS,
        "750ms",
    ),
    Case(
        "FrontendCertificateEnds",
        {PROBE.format("ssl_earliest_cert_expiry", "mon1"): constant(86400)},
        {PROBE.format("ssl_earliest_cert_expiry", "mon1"): constant(20 * 86400)},
        PROBE_LABELS,
        "23h 55m 30s",
    ),
    Case(
        "AnswersSlow",
        {RESPONSE_TIME: constant(0.75), REQUESTS: counter(15)},
        {RESPONSE_TIME: constant(0.75), REQUESTS: counter(6)},  # only the monitoring sends requests
        {"balancer": "edge", "proxy": "shop"},
        "750ms",
    ),
    Case(
        "BalancerConnections",
        {CONNECTIONS.format("current"): constant(90), CONNECTIONS.format("limit"): constant(100)},
        {CONNECTIONS.format("current"): constant(80), CONNECTIONS.format("limit"): constant(100)},
        {"instance": "lb1"},
        "90",
    ),
    Case("CacheNoPrimary", redis(info="slave"), redis(info="master"), {"cache": "sessions"}),
    Case(
        "CacheNoPrimary",
        redis(info="master", redis_connected_slaves=0),
        redis(info="master", redis_connected_slaves=1),
        {"cache": "sessions"},
    ),
    Case(
        "CacheNoPrimary",
        before_a_restart(redis(info="master")) | redis(up=0),
        redis(info="master"),
        {"cache": "sessions"},
    ),
    Case(
        "CacheReplicaDisconnected",
        redis(redis_master_link_up=0),
        before_a_restart(redis(redis_master_link_up=0)) | redis(info="master"),
        CACHE,
    ),
    Case("CacheServerDown", redis(redis_up=0), redis(redis_up=1), CACHE),
    Case("CacheServerDown", redis(up=0) | {EXPORTER: constant(1)}, redis(up=0) | {EXPORTER: constant(0)}, CACHE),
    Case("CacheReplicaDisconnected", redis(redis_master_link_up=0), redis(redis_master_link_up=1), CACHE),
    Case("CacheNoFailover", redis("sentinel", redis_up=0), HAS_MAJORITY, CACHE),
    Case("CacheNoFailover", redis("sentinel", up=0) | {EXPORTER: constant(1)}, HAS_MAJORITY, CACHE),
    Case(
        "CacheNoFailover",
        redis("sentinel", redis_up=1, redis_sentinel_master_ckquorum_status=0),
        HAS_MAJORITY,
        CACHE,
    ),
    Case(
        "CacheFilling",
        redis(redis_memory_used_bytes=95, redis_memory_max_bytes=100),
        redis(redis_memory_used_bytes=80, redis_memory_max_bytes=100),
        CACHE,
        "95",
    ),
    Case("ShareCopyDown", *single_series("cluster_share_copy_up", 0, 1, instance="rep1", share="uploads")),
    Case("ShareNotMounted", *single_series("cluster_share_mounted", 0, 1, instance="web1", share="uploads")),
    Case(
        "ShareNotHealed",
        *single_series("cluster_share_unhealed_files", 3, 0, summary_value="3", instance="rep1", share="uploads"),
    ),
    Case(
        "DatabaseNoWriter",
        {**HEALTHY_WRITERS, WRITES.format("rep1", "orders"): constant(0)},
        HEALTHY_WRITERS,
        {"database": "orders"},
    ),
    Case(
        "DatabaseTwoWriters",
        {**HEALTHY_WRITERS, WRITES.format("rep2", "orders"): constant(1)},
        HEALTHY_WRITERS,
        {"database": "orders"},
        "2",
    ),
    Case("DatabaseServerDown", *single_series("mysql_up", 0, 1, instance="db1")),
    Case("DatabaseNodeUnfit", *single_series("cluster_database_readable", 0, 1, instance="db1", database="main")),
    Case(
        "DatabaseConnections",
        {THREADS: constant(90), MAX_CONNECTIONS: constant(100)},
        {THREADS: constant(80), MAX_CONNECTIONS: constant(100)},
        {"instance": "db1"},
        "90",
    ),
    *exhaustion_cases("DatabaseConnectionsEndSoon", THREADS, MAX_CONNECTIONS, {"instance": "db1"}),
    *exhaustion_cases("FrontendSessionsEndSoon", SESSIONS, SESSION_LIMIT, {"instance": "lb1", "proxy": "shop"}),
    *(
        Case(
            "ReplicationDrifting",
            {LAG: "3+0.003x{n}"},
            {LAG: well},
            {"instance": "rep2", "database": "orders"},
            "7.44s",
            6 * 3600 + 600,
        )
        for well in (
            constant(8),  # lags, but the lag does not grow
            " ".join(["0+0.1x79"] * 20),  # catches up every 20 minutes
            "3+0.0001x{n}",  # does not reach the limit within a day
            "_x1200 3+0.01x{n}",  # has no history
            "15+0.01x{n}",  # the alert ReplicationLagging fires instead
        )
    ),
    *(
        Case(
            "TrafficUnusual",
            {REQUESTS: counter_from_rates(*OFFICE_HOURS, (60, DAY), step=60)},
            {REQUESTS: well},
            {"proxy": "shop"},
            "3",
            WEEK + 5400,
            60,
        )
        for well in (
            f"_x4320 {counter_from_rates((20, 4 * DAY), (60, DAY), step=60)}",  # four days of history are too few
            counter_from_rates((0.1, WEEK), (0.9, DAY), step=60),  # hardly any requests
            counter_from_rates((20, WEEK), (30, DAY), step=60),  # less than twice the usual rate
            counter_from_rates(
                *((rate, DAY) for rate in (100, 20, 100, 20, 100, 100, 20, 20)), step=60
            ),  # this rate also occurred on other days
        )
    ),
    Case(
        "TrafficUnusual",
        {REQUESTS: counter_from_rates(*OFFICE_HOURS, (20, DAY // 2), (40, DAY // 2), step=60)},
        {
            REQUESTS: counter_from_rates(*OFFICE_HOURS, (20, DAY // 2), (100, DAY // 2), step=60)
        },  # the usual rate for this time of day
        {"proxy": "shop"},
        "400m",
        WEEK + DAY // 2 + 5400,
        60,
    ),
    *(
        Case(
            "AnswersSlower",
            {
                REQUESTS: counter_from_rates((10, 8 * DAY), step=60),
                RESPONSE_TIME: piecewise(*RESPONSE_TIMES, (0.4, DAY), step=60),
            },
            {REQUESTS: counter_from_rates((10, 8 * DAY), step=60), RESPONSE_TIME: piecewise(*well, step=60)},
            {"proxy": "shop"},
            "400ms",
            WEEK + DAY // 2 - 5400,
            60,
        )
        for well in (
            [(0.3, DAY // 2), (0.1, DAY // 2)] * 8,  # the usual response time for this time of day
            [(0.01, WEEK), (0.04, DAY)],  # slower than usual, but still fast enough
            [(0.2, WEEK), (0.35, DAY)],  # less than twice the usual response time
            [(0.1, WEEK), (0.6, DAY)],  # the alert AnswersSlow fires instead
        )
    ),
    Case(
        "PacemakerFencingFailed",
        *single_series("cluster_pacemaker_fencing_failed", 1, 0, node="n1", reason="Timeout"),
    ),
    Case("PacemakerNoQuorum", *single_series("cluster_pacemaker_quorum", 0, 1, instance="n1")),
    Case("PacemakerResourceDown", *single_series("cluster_pacemaker_resource_running", 0, 1, resource="web")),
    Case(
        "PacemakerResourceFailing",
        *single_series("cluster_pacemaker_resource_barred", 1, 0, resource="web", node="n1"),
    ),
    Case(
        "PacemakerLinkDown",
        {LINK.format(0): constant(0), LINK.format(1): constant(1)},
        {LINK.format(0): constant(0), LINK.format(1): constant(0)},  # the other node is down
        {"instance": "n1", "node": "n2", "link": "0"},
    ),
    Case("PacemakerQuorumDeviceLost", *single_series("cluster_pacemaker_quorum_device_up", 0, 1, instance="n1")),
    Case(
        "HadoopNoActiveServer",
        {
            'cluster_hadoop_active{server="namenode"}': constant(0),
            'cluster_hadoop_active{server="resourcemanager"}': constant(1),
        },
        {
            'cluster_hadoop_active{server="namenode"}': constant(1),
            'cluster_hadoop_active{server="resourcemanager"}': constant(1),
        },
        {"server": "namenode"},
    ),
    Case("CephNoQuorum", *single_series("cluster_ceph_has_quorum", 0, 1)),
    Case(
        "CephDataUnavailable", *single_series("cluster_ceph_placement_groups", 2, 0, state="inactive")[:2], {}, "2"
    ),
    Case("CephDiskDown", *single_series("cluster_ceph_osd_up", 0, 1, node="c1", osd="0")),
    Case("CephAlmostFull", *single_series("cluster_ceph_osd_used_ratio", 0.8, 0.5, node="c1", osd="0")),
    Case(
        "CephUnhealthy",
        {'cluster_ceph_check{check="MON_DOWN"}': constant(1)},
        {'cluster_ceph_check{check="OSD_FLAGS"}': constant(1)},
        {"check": "MON_DOWN"},
    ),
    Case("HadoopServerDown", *single_series("cluster_hadoop_server_up", 0, 1, node="w1", server="datanode")),
    Case("HdfsSafeMode", *single_series("cluster_hadoop_safe_mode", 1, 0)),
    Case("HdfsBlocksMissing", *single_series("cluster_hadoop_missing_blocks", 2, 0, summary_value="2")),
    Case("HdfsCopiesLacking", *single_series("cluster_hadoop_blocks_lacking_copies", 2, 0, summary_value="2")),
    Case(
        "HdfsFilling",
        {"cluster_hadoop_used_bytes": constant(90), "cluster_hadoop_free_bytes": constant(10)},
        {"cluster_hadoop_used_bytes": constant(50), "cluster_hadoop_free_bytes": constant(50)},
        {},
        "90",
    ),
    Case(
        "KubernetesApiDown",
        {API_SERVER.format("n1"): constant(0), API_SERVER.format("n2"): constant(0)},
        {API_SERVER.format("n1"): constant(0), API_SERVER.format("n2"): constant(1)},
        {},
    ),
    Case("SlurmUnavailable", *single_series("cluster_slurm_accepts_jobs", 0, 1)),
    Case("SlurmControllerDown", *single_series("cluster_slurm_controller_up", 0, 1, instance="n1")),
    Case("SlurmAccountingDown", *single_series("cluster_slurm_accounting_up", 0, 1)),
    Case("SlurmNodeOut", *single_series("cluster_slurm_node_faulty", 1, 0, node="n4")),
    Case("SlurmGpuFault", *single_series("cluster_slurm_gpu_well", 0, 1, instance="n4", gpu="1")),
    Case("ZabbixDown", *single_series("cluster_unit_active", 0, 1, unit="zabbix-server")[:2], {}),
    Case("KubernetesDnsDown", *single_series("cluster_kubernetes_dns_pods", 0, 1)),
    Case(
        "KubernetesServerDown", *single_series("cluster_kubernetes_server_up", 0, 1, instance="n1", server="etcd")
    ),
    Case("KubernetesNodeNotReady", *single_series("cluster_kubernetes_node_ready", 0, 1, node="n4")),
    Case(
        "KubernetesCertificateEnding",
        {
            OWN_CERTIFICATE.format("start"): constant(-360 * 86400),
            OWN_CERTIFICATE.format("end"): constant(5 * 86400),
        },
        {
            OWN_CERTIFICATE.format("start"): constant(-300 * 86400),
            OWN_CERTIFICATE.format("end"): constant(65 * 86400),
        },
        {"instance": "n1", "name": "kubernetes-admin"},
        "4d 23h 53m 0s",
    ),
    Case(
        "SparkNoActiveMaster",
        {'cluster_spark_master_active{instance="n1"}': constant(0)},
        {'cluster_spark_master_active{instance="n1"}': constant(1)},
        {},
    ),
    Case("OpenSearchDown", *single_series("cluster_opensearch_member", 0, 1, instance="n1")),
    Case("LogIndexIncomplete", *single_series("cluster_opensearch_complete", 0, 1)),
    Case("LogIndexLacksCopies", *single_series("cluster_opensearch_missing_copies", 1, 0)),
    Case("SparkServerDown", *single_series("cluster_spark_server_up", 0, 1, instance="n1", server="master")),
    Case("SparkWorkerLost", *single_series("cluster_spark_worker_alive", 0, 1, node="n3")),
    Case("SparkApplicationsWaiting", *single_series("cluster_spark_applications_waiting", 1, 0)),
    Case(
        "SanPathDown",
        {SAN_PATH.format("a"): constant(0), SAN_PATH.format("b"): constant(1)},
        {SAN_PATH.format("a"): constant(1), SAN_PATH.format("b"): constant(1)},
        {"instance": "n1", "portal": "a"},
    ),
    Case(
        "SanLunUnreachable",
        {SAN_PATH.format("a"): constant(0), SAN_PATH.format("b"): constant(0)},
        {SAN_PATH.format("a"): constant(0), SAN_PATH.format("b"): constant(1)},
        {"instance": "n1", "lun": "web"},
    ),
    Case("DrbdSplitBrain", *single_series("cluster_drbd_split_brain", 1, 0, resource="data")),
    Case(
        "DrbdNotReplicated",
        {PEER_COPY: constant(0), OWN_ROLE: constant(1)},
        {PEER_COPY: constant(0), OWN_ROLE: constant(0)},  # only the primary reports it
        {"instance": "n1", "device": "drbd0", "node": "remote"},
    ),
    Case("CoordinationNoLeader", *single_series("etcd_server_has_leader", 0, 1, instance="web1")),
    Case(
        "CoordinationNoLeader",
        *single_series("cluster_zookeeper_majority", 0, 1, instance="web1", service="flags"),
    ),
    Case(
        "CoordinationFilling",
        *single_series("cluster_zookeeper_memory_share", 0.85, 0.75, summary_value="85", instance="web1"),
    ),
    Case(
        "CoordinationFilling",
        {STORED: constant(85), QUOTA: constant(100)},
        {STORED: constant(75), QUOTA: constant(100)},
        {"instance": "web1"},
        "85",
    ),
    Case(
        "ReplicationStopped",
        *single_series("cluster_database_replication_running", 0, 1, instance="rep2", database="orders"),
    ),
    Case(
        "ReplicationLagging",
        *single_series(
            "cluster_database_lag_seconds", 65, 20, summary_value="1m 5s", instance="rep2", database="orders"
        ),
    ),
    Case(
        "WritesUnacknowledged",
        *single_series("cluster_database_acknowledging_replicas", 0, 1, instance="rep1", database="orders"),
    ),
    Case("StandbyDiverged", *single_series("cluster_standby_diverged", 1, 0, instance="mon1", database="orders")),
    Case("StandbyStopped", *single_series("cluster_standby_follows", 0, 1, instance="mon1", database="orders")),
    Case(
        "StandbyLagging",
        *single_series(
            "cluster_standby_lag_seconds", 665, 610, summary_value="11m 5s", instance="mon1", database="orders"
        ),
    ),
    Case("SiteNotFollowing", {FOLLOWING: constant(0)}, {FOLLOWING: constant(1)}, {"database": "main"}),
    Case(
        "SiteLagging",
        *single_series("cluster_site_delay_seconds", 65, 2, summary_value="1m 5s", database="main", group="west"),
    ),
    Case(
        "SitesBothWritable",
        {SITE_WRITES.format("east"): constant(1), SITE_WRITES.format("west"): constant(1)},
        {SITE_WRITES.format("east"): constant(1), SITE_WRITES.format("west"): constant(0)},
        {"database": "main"},
    ),
    Case("ShareSiteNotFollowing", {COPYING: constant(0)}, {COPYING: constant(1)}, {"share": "uploads"}),
    Case(
        "ShareSiteLagging",
        *single_series(
            "cluster_share_site_delay_seconds", 365, 70, summary_value="6m 5s", share="uploads", group="west"
        ),
    ),
    Case(
        "ShareSitesBothWritable",
        {SHARE_WRITES.format("east"): constant(1), SHARE_WRITES.format("west"): constant(1)},
        {SHARE_WRITES.format("east"): constant(1), SHARE_WRITES.format("west"): constant(0)},
        {"share": "uploads"},
    ),
    Case("QuorumLost", *single_series("cluster_database_quorum", 0, 1, instance="db1", database="main")),
    Case(
        "GroupSmall",
        *single_series("cluster_database_members", 2, 3, summary_value="2", instance="my1", database="books"),
    ),
    Case(
        "BackupOld",
        {BACKUP.format("main", "binlogs"): constant(0)},
        {BACKUP.format("main", "binlogs"): counter(STEP), BACKUP.format("main", "copies"): constant(0)},
        {"instance": "mon1", "database": "main", "kind": "binlogs"},
        "20m 0s",
        1200,
    ),
    Case(
        "BackupFailed",
        *single_series("cluster_backup_failed", 1, 0, instance="mon1", database="main", kind="proof"),
    ),
    Case(
        "FilesOld",
        {BACKUP.format("site", "files"): constant(0)},
        {BACKUP.format("site", "files"): constant(3000), BACKUP.format("main", "copies"): constant(0)},
        {"instance": "mon1", "database": "site", "kind": "files"},
        "1h 6m 0s",
        3960,
    ),
    Case(
        "FilesFailed",
        *single_series("cluster_backup_failed", 1, 0, instance="mon1", database="site", kind="files"),
    ),
    Case(
        "BackupFailed",
        *single_series("cluster_backup_failed", 1, 0, instance="mon1", database="main", kind="copies"),
    ),
    missing_backup_case("FilesMissing", "files", name="site"),
    missing_backup_case("CopyMissing", "copies"),
    missing_backup_case("BinlogsMissing", "binlogs"),
    missing_backup_case("ProofMissing", "proof"),
    Case(
        "OwnFilesMissing",
        {BACKUP.format("main", "copies"): constant(1)},
        {BACKUP.format("cluster", "own"): constant(1)},
        {"database": "cluster", "instance": "mon1", "kind": "own"},
    ),
    Case("LogsNotTaken", *single_series("cluster_logs_taken", 0, 1, instance="mon1")),
    Case(
        "LogsNotShipped",
        {SHIPPED: constant(-600)},
        {SHIPPED: counter(STEP)},
        {"instance": "mon1", "endpoint": "search"},
        "12m 30s",
    ),
    *(
        Case(
            alert,
            {series: "0 0 0 7x{n}"},
            {series: constant(7)},  # the counter rose long ago
            {"instance": "mon1", "endpoint": "search"},
        )
        for alert, series in (
            ("LogsLost", 'cluster_logs_lost_bytes_total{instance="mon1",endpoint="search"}'),
            ("LogsRefused", 'cluster_logs_refused_records_total{instance="mon1",endpoint="search"}'),
        )
    ),
    Case(
        "TargetMissing",
        {UP: constant(1), 'up{job="mysqld",instance="lb1"}': constant(0)},
        {UP: constant(0), 'up{job="mysqld",instance="lb1"}': constant(0)},  # the alert NodeDown fires instead
        {"job": "mysqld", "instance": "lb1"},
    ),
    Case(
        "PrometheusConfigRefused",
        *single_series("prometheus_config_last_reload_successful", 0, 1, instance="mon1"),
    ),
    Case(
        "PrometheusRulesFailing",
        {'prometheus_rule_evaluation_failures_total{instance="mon1",rule_group="x"}': counter(1)},
        {'prometheus_rule_evaluation_failures_total{instance="mon1",rule_group="x"}': constant(3)},
        {"instance": "mon1"},
    ),
    Case(
        "PrometheusStorageFailing",
        {'prometheus_tsdb_compactions_failed_total{instance="mon1"}': counter(1)},
        {'prometheus_tsdb_compactions_failed_total{instance="mon1"}': constant(3)},
        {"instance": "mon1"},
    ),
    Case(
        "PrometheusStoresNothing",
        {'up{instance="mon1",job="node"}': "1+0x1", 'up{instance="mon2",job="node"}': constant(1)},
        {'up{instance="mon1",job="node"}': constant(1)},
        {"instance": "mon1"},
    ),
    Case(
        "AlertsUnsent",
        {'prometheus_notifications_dropped_total{instance="mon1"}': counter(1)},
        {'prometheus_notifications_dropped_total{instance="mon1"}': constant(3)},
        {"instance": "mon1"},
    ),
    Case(
        "NotificationsFailing",
        {'alertmanager_notifications_failed_total{instance="mon1",integration="email"}': counter(1)},
        {'alertmanager_notifications_failed_total{instance="mon1",integration="email"}': constant(3)},
        {"instance": "mon1", "integration": "email"},
    ),
    Case(
        "GrafanaDown",
        *single_series("cluster_unit_active", 0, 1, instance="mon1", unit="grafana-server", balances="no"),
    ),
    Case(
        "AlertmanagersApart",
        *single_series("alertmanager_cluster_members", 1, 2, summary_value="1", instance="mon1"),
    ),
)


def topology() -> Topology:
    """Return the topology with all services."""
    return parse(TOPOLOGY.read_text(encoding="utf-8"))


def rules(cluster_topology: Topology) -> Rules:
    """Return all rules of a topology."""
    return [
        rule for group in rule_groups(cluster_of(cluster_topology), MONITORING_NODE) for rule in group["rules"]
    ]


def all_groups() -> list[dict[str, Any]]:
    """Return the groups of rules of the topology with all services, plus a group with the alerts that it lacks."""
    site_rules = []
    for path in (TWO_SITES, SHARE_SITES):
        sites = parse(path.read_text(encoding="utf-8") + "monitoring: {nodes: [witness1]}\n")
        assert sites.monitoring
        site_rules += [alert.as_rule() for alert in SITES.alerts(sites, sites.monitoring)]
    failover = parse(FAILOVER.read_text(encoding="utf-8"))
    assert failover.monitoring
    site_rules += [alert.as_rule() for alert in PACEMAKER.alerts(failover, failover.monitoring)]
    hadoop = parse(FAILOVER.with_name("hadoop.yml").read_text(encoding="utf-8"))
    site_rules += [alert.as_rule() for alert in HADOOP.alerts(hadoop, failover.monitoring)]
    ceph = parse(FAILOVER.with_name("ceph.yml").read_text(encoding="utf-8"))
    site_rules += [alert.as_rule() for alert in CEPH.alerts(ceph, failover.monitoring)]
    kubernetes = parse(FAILOVER.with_name("kubernetes.yml").read_text(encoding="utf-8"))
    site_rules += [alert.as_rule() for alert in KUBERNETES.alerts(kubernetes, failover.monitoring)]
    slurm = parse(FAILOVER.with_name("slurm.yml").read_text(encoding="utf-8"))
    site_rules += [alert.as_rule() for alert in SLURM.alerts(slurm, failover.monitoring)]
    spark = parse(FAILOVER.with_name("spark.yml").read_text(encoding="utf-8"))
    site_rules += [alert.as_rule() for alert in SPARK.alerts(spark, failover.monitoring)]
    zabbix = parse(FAILOVER.with_name("zabbix.yml").read_text(encoding="utf-8"))
    site_rules += [alert.as_rule() for alert in ZABBIX.alerts(zabbix, failover.monitoring)]
    search = parse(FAILOVER.with_name("log-search.yml").read_text(encoding="utf-8"))
    site_rules += [alert.as_rule() for alert in OPENSEARCH.alerts(search, failover.monitoring)]
    san = parse(FAILOVER.with_name("san.yml").read_text(encoding="utf-8"))
    site_rules += [alert.as_rule() for alert in SAN.alerts(san, failover.monitoring)]
    replicated = parse(FAILOVER.with_name("drbd.yml").read_text(encoding="utf-8"))
    site_rules += [alert.as_rule() for alert in drbd_alerts(replicated, failover.monitoring)]
    site_rules += [alert.as_rule() for alert in lvs_alerts(parse(LVS.read_text(encoding="utf-8")), urgent=30)]
    return [*rule_groups(cluster_of(topology()), MONITORING_NODE), {"name": "sites", "rules": site_rules}]


def all_rules() -> Rules:
    """Return the rules of all groups."""
    return [rule for group in all_groups() for rule in group["rules"]]


def to_prometheus_template(text: str) -> str:
    """Convert the placeholders in an alert's summary to Prometheus's syntax, as the role `prometheus` does."""
    text = text.replace("<value>", "{{ $value | humanize }}")
    text = text.replace("<duration>", "{{ $value | humanizeDuration }}")
    return re.sub(r"<([a-z_]+)>", r"{{ $labels.\1 }}", text)


def summary(rule: dict[str, Any], case: Case) -> str:
    """Return the summary of the alert that fires."""
    placeholders = {**case.labels, "value": case.summary_value, "duration": case.summary_value}
    return re.sub(
        r"<([a-z_]+)>", lambda match: str(placeholders.get(match[1], "")), rule["annotations"]["summary"]
    )


def unit_test(case: Case, alert_rules: Rules, *, fires: bool) -> dict[str, Any]:
    """Return one test for promtool (see "Unit testing for rules" in the documentation of Prometheus)."""
    rule = next(entry for entry in alert_rules if entry.get("alert") == case.alert)
    eval_seconds = case.seconds or int(rule["for"].rstrip("s")) + MARGIN
    series, sample_count = (case.firing_series if fires else case.silent_series), eval_seconds // case.step + 10
    expected = {
        "exp_labels": {**case.labels, **rule["labels"]},
        "exp_annotations": {"summary": summary(rule, case)},
    }
    return {
        "name": f"{case.alert} {'fires' if fires else 'is silent'}",
        "interval": f"{case.step}s",
        "input_series": [
            {"series": name, "values": entry.format(n=sample_count)} for name, entry in series.items()
        ],
        "alert_rule_test": [
            {"eval_time": f"{eval_seconds}s", "alertname": case.alert, "exp_alerts": [expected] if fires else []}
        ],
    }


def write(folder: Path) -> None:
    """Write the rules and their tests for `promtool test rules tests-*.yml`. JSON is valid YAML.

    promtool evaluates all rules of a file at every step. To save time, each file has only the rules that its tests
    need, and long cases use larger steps.
    """
    alert_rules = all_rules()
    for group in json.loads(json.dumps(all_groups())):
        alerting_rules = {rule["alert"]: rule for rule in group["rules"] if "alert" in rule}
        for rule in alerting_rules.values():
            rule["annotations"]["summary"] = to_prometheus_template(rule["annotations"]["summary"])
        tests = deduplicate(
            unit_test(case, alert_rules, fires=fires)
            for case in CASES
            for fires in (True, False)
            if case.alert in alerting_rules
        )
        files = defaultdict(list)
        for test in tests:
            interval = next(seconds for longest, seconds in INTERVALS if evaluation_time(test) <= longest)
            files[alert_name(test) if evaluation_time(test) > HOURS else group["name"], interval].append(test)
        for (name, interval), selected in files.items():
            file = f"{name}-{interval}s.yml"
            needed = needed_rules(group["rules"], set(map(alert_name, selected)))
            (folder / f"rules-{file}").write_text(json.dumps({"groups": [group | {"rules": needed}]}))
            document = {"rule_files": [f"rules-{file}"], "evaluation_interval": f"{interval}s", "tests": selected}
            (folder / f"tests-{file}").write_text(json.dumps(document))


def needed_rules(group_rules: Rules, alerts: set[str]) -> Rules:
    """Return the rules of these alerts, and the earlier recording rules whose results they use."""
    needed: Rules = []
    for rule in reversed(group_rules):
        is_used = "record" in rule and any(rule["record"] in later["expr"] for later in needed)
        if is_used or rule.get("alert") in alerts:
            needed.insert(0, rule)
    return needed


def deduplicate(tests: Iterable[dict[str, Any]]) -> list[dict[str, Any]]:
    """Return the tests without duplicates, which arise when several cases have the same firing series."""
    unique: list[dict[str, Any]] = []
    for test in tests:
        if test not in unique:
            unique.append(test)
    return unique


def alert_name(test: dict[str, Any]) -> str:
    """Return the name of the alert that a test checks."""
    return str(test["alert_rule_test"][0]["alertname"])


def evaluation_time(test: dict[str, Any]) -> int:
    """Return the time at which a test is evaluated, in seconds from the start of its series."""
    return int(test["alert_rule_test"][0]["eval_time"].rstrip("s"))


if __name__ == "__main__":
    import sys

    write(Path(sys.argv[1]))
