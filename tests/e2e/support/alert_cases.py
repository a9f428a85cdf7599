"""Cases for all alert rules, for `promtool test rules`: series that fire an alert, and series that do not."""

import json
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.load import parse
from cluster_cli.services.monitoring.alerts import groups
from cluster_cli.services.sites.service import SITES
from cluster_cli.topology.model import Topology

from .command import CHECKOUT

TOPOLOGY = CHECKOUT / "tests" / "golden" / "inventories" / "monitoring.yml"  # has everything that can be monitored
TWO_SITES = CHECKOUT / "inventories" / "two-sites" / "topology.yml"  # has the alerts that TOPOLOGY lacks
SHARE_SITES = CHECKOUT / "tests/golden/inventories/share-sites.yml"
WATCHER = "mon1"
STEP = 15  # seconds between two values of a series
MARGIN = 120  # seconds that a rule may take to fire, in addition to its `for`
LONG, HOURS = 1200, 4000  # seconds; cases that are longer than these use a larger evaluation interval
DAY, WEEK = 86400, 7 * 86400
Rules = list[dict[str, Any]]


@dataclass(frozen=True)
class Case:
    """Series for which a rule fires, and series for which it does not.

    Attributes:
        alert: Name of the alert.
        wrong: Series that make the alert fire, as values by series name.
        well: Series that must not make it fire.
        labels: Labels that the alert has in addition to those of the rule.
        says: The text that replaces `<value>` or `<duration>` in the summary.
        seconds: The time at which the rule must fire. By default, this is soon after its `for`.
        step: Seconds between two values of a series.
    """

    alert: str
    wrong: Mapping[str, str]
    well: Mapping[str, str]
    labels: Mapping[str, str] = field(default_factory=dict)
    says: str = ""
    seconds: int = 0
    step: int = STEP


def always(value: float) -> str:
    """Return a series with a constant value, in the notation of promtool."""
    return f"{value:g}+0x{{n}}"


def growing(by: float) -> str:
    """Return a counter that grows by this amount with each value."""
    return f"0+{by:g}x{{n}}"


def stretches(*parts: tuple[float, int], step: int) -> str:
    """Return a series from (value, seconds) pairs. Each value lasts for its number of seconds."""
    return " ".join(f"{value:g}+0x{seconds // step - 1}" for value, seconds in parts)


def rates(*parts: tuple[float, int], step: int) -> str:
    """Return a counter from (rate per second, seconds) pairs. Each rate lasts for its number of seconds."""
    found, total = [], 0.0
    for rate, seconds in parts:
        found.append(f"{total:g}+{rate * step:g}x{seconds // step - 1}")
        total += rate * seconds
    return " ".join(found)


def one(series: str, wrong: float, well: float, *, says: str = "", **labels: str) -> tuple[Any, ...]:
    """Return the arguments `wrong`, `well`, `labels` and `says` of a Case whose rule reads one series."""
    marks = ",".join(f'{key}="{value}"' for key, value in labels.items())
    name = f"{series}{{{marks}}}"
    return {name: always(wrong)}, {name: always(well)}, labels, says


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
HELD = 'cluster_virtual_ip_held{{instance="{}",address="192.0.2.100"}}'
WRITES = 'cluster_database_writable{{instance="{}",database="{}"}}'
ANSWERS = 'haproxy_backend_http_responses_total{{instance="lb1",proxy="shop",code="{}"}}'
SLOW = 'haproxy_backend_response_time_average_seconds{instance="lb1",proxy="shop"}'
REQUESTS = 'haproxy_backend_http_requests_total{instance="lb1",proxy="shop"}'
SERVER_UP = 'cluster_backend_server_up{{instance="{}",proxy="api",server="{}"}}'
POOL_UP = 'haproxy_backend_status{instance="lb1",proxy="shop",state="UP"}'
PROBE_LABELS = {"balancer": "edge", "frontend": "shop", "address": "192.0.2.100", "proxy": "shop"}
PROBE = 'probe_{}{{job="frontends",instance="{}",' + ",".join(f'{k}="{v}"' for k, v in PROBE_LABELS.items()) + "}}"
OFFICE_HOURS = [(20.0, DAY // 2), (100.0, DAY // 2)] * 7  # requests per second at night and by day
NIGHTS = [(0.1, DAY // 2), (0.3, DAY // 2)] * 7  # response times in seconds: 0.1 normally, 0.3 during backups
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
    WRITES.format("db1", "main"): always(1),
    WRITES.format("db2", "main"): always(1),
    WRITES.format("rep1", "orders"): always(1),
    WRITES.format("my1", "books"): always(1),
}


def disk(size: int, free: int, avail: int) -> dict[str, str]:
    """Return the series of a file system with constant use."""
    return {SIZE: always(size), FREE_BYTES: always(free), AVAIL: always(avail)}


def missing(alert: str, kind: str, name: str = "orders") -> Case:
    """Return a case in which the backup of `name` is missing, while `main` has one."""
    of_main, of_another = BACKUP.format("main", kind), BACKUP.format(name, kind)
    labels = {"database": name, "instance": "mon1", "kind": kind}
    both = {of_main: always(1), of_another: always(1)}
    return Case(alert, {of_main: always(1)}, both, labels)


def running_out(name: str, used: str, limit: str, labels: Mapping[str, str]) -> Iterator[Case]:
    """Yield cases in which a limit of 100 connections is reached within 4 hours, each with a counterexample."""
    a_day_on, hour = 79_200 + 3300, 4200
    for wrong, well, seconds in (
        ("20+0.2x{n}", always(76), hour),
        ("20+0.2x{n}", "60+0.01x{n}", hour),  # does not reach the limit within 4 hours
        ("20+0.2x{n}", "_x120 20+0.4x{n}", hour),  # without history
        ("20+0x5279 20+0.25x{n}", "20+0.25x239 80+0x239 20+0x4799 20+0.25x{n}", a_day_on),  # same as yesterday
    ):
        yield Case(
            name, {used: wrong, limit: always(100)}, {used: well, limit: always(100)}, labels, seconds=seconds
        )


CASES: tuple[Case, ...] = (
    Case("NodeDown", {UP: always(0)}, {UP: always(1)}, {"instance": "lb1"}),
    Case(
        "ServiceDown",
        *one("cluster_unit_active", 0, 1, instance="db1", unit="mariadb", balances="no"),
    ),
    Case("ClockOff", *one("cluster_clock_synchronised", 0, 1, instance="db1")),
    Case("ClockOff", *one("cluster_clock_offset_seconds", -0.06, -0.04, instance="db1")),
    Case(
        "DiskFilling",
        disk(size=100, free=15, avail=15),
        disk(size=100, free=25, avail=19),  # without root's reserve, df shows 80 %
        DISK,
        "85",
    ),
    Case("DiskFull", disk(size=100, free=5, avail=5), disk(size=100, free=15, avail=15), DISK, "95"),
    Case(
        "DiskFillsSoon",
        {AVAIL: "40e9-10e6x{n}", SIZE: always(100e9)},
        {AVAIL: "40e9-1e6x{n}", SIZE: always(100e9)},  # shrinks by only 6 GB a day
        DISK,
        seconds=6 * 3600 + 600,
    ),
    Case(
        "DiskFillsSoon",
        {AVAIL: "40e9-10e6x{n}", SIZE: always(100e9)},
        {AVAIL: "80e9-20e6x{n}", SIZE: always(100e9)},  # more than half is free
        DISK,
        seconds=6 * 3600 + 600,
    ),
    Case(
        "DiskFillsSoon",
        {AVAIL: "40e9-10e6x{n}", SIZE: always(100e9)},
        {AVAIL: "45e9-7.5e6x5759 45e9-7.5e6x5759", SIZE: always(100e9)},  # emptied every day
        DISK,
        seconds=2 * DAY - 1800,
    ),
    Case(
        "DiskFillsSoon",
        {AVAIL: "40e9-10e6x{n}", SIZE: always(100e9)},
        {AVAIL: "_x1200 40e9-100e6x{n}", SIZE: always(100e9)},  # has only one hour of history
        DISK,
        seconds=6 * 3600 + 600,
    ),
    Case(
        "InodesFillSoon",
        {FREE_INODES: "4e6-1e3x{n}", FILES: always(10e6)},
        {FREE_INODES: "4e6-100x{n}", FILES: always(10e6)},
        DISK,
        seconds=6 * 3600 + 600,
    ),
    Case(
        "InodesFilling",
        {FREE_INODES: always(15), FILES: always(100)},
        {FREE_INODES: always(25), FILES: always(100)},
        DISK,
        "85",
    ),
    Case(
        "MemoryShort",
        {MEM.format("Available"): always(5), MEM.format("Total"): always(100)},
        {MEM.format("Available"): always(15), MEM.format("Total"): always(100)},
        {"instance": "db1"},
        "95",
    ),
    Case(
        "CertificateExpiring",
        {CERT.format("before"): always(-900_000), CERT.format("after"): always(100_000)},
        {CERT.format("before"): always(-600_000), CERT.format("after"): always(400_000)},
        {"instance": "db1", "certificate": "monitoring"},
    ),
    Case(
        "CertificateAlmostExpired",
        {CERT.format("before"): always(-950_000), CERT.format("after"): always(50_000)},
        {CERT.format("before"): always(-900_000), CERT.format("after"): always(100_000)},
        {"instance": "db1", "certificate": "monitoring"},
    ),
    Case("ConfigDrift", *one("cluster_file_changed", 1, 0, instance="db1", path="/etc/chrony/chrony.conf")),
    Case(
        "MetricsStale",
        {'node_textfile_mtime_seconds{instance="db1",file="/x/cluster.prom"}': always(0)},
        {'node_textfile_mtime_seconds{instance="db1",file="/x/cluster.prom"}': growing(STEP)},
        {"instance": "db1", "file": "/x/cluster.prom"},
    ),
    Case(
        "VirtualIpUnheld",
        {HELD.format("lb1"): always(0), HELD.format("lb2"): always(0)},
        {HELD.format("lb1"): always(1), HELD.format("lb2"): always(0)},
        {"address": "192.0.2.100"},
    ),
    Case("VirtualIpUnheld", {}, {HELD.format("lb2"): always(1)}, {"address": "192.0.2.100"}),
    Case(
        "VirtualIpHeldTwice",
        {HELD.format("lb1"): always(1), HELD.format("lb2"): always(1)},
        {HELD.format("lb1"): always(1), HELD.format("lb2"): always(0)},
        {"address": "192.0.2.100"},
        "2",
    ),
    Case(
        "BalancerDown",
        *one("cluster_unit_active", 0, 1, instance="lb1", unit="haproxy", balances="yes"),
    ),
    Case(
        "BalancerDown",
        {UP: always(1), 'up{job="haproxy",instance="lb1"}': always(0)},
        {UP: always(0), 'up{job="haproxy",instance="lb1"}': always(0)},
        {"job": "haproxy", "instance": "lb1"},
    ),
    Case(
        "BackendDegraded",
        {'haproxy_server_status{instance="lb1",proxy="shop",server="web1",state="DOWN"}': always(1)},
        {
            'haproxy_server_status{instance="lb1",proxy="shop",server="web1",state="DOWN"}': always(0),
            # standby servers of a database backend are down on purpose
            'haproxy_server_status{instance="lb1",proxy="main-write",server="db2",state="DOWN"}': always(1),
        },
        {"balancer": "edge", "proxy": "shop", "server": "web1"},
    ),
    Case(
        "BackendDegraded",
        {SERVER_UP.format("inner1", "web1"): always(0), SERVER_UP.format("inner1", "web2"): always(1)},
        {SERVER_UP.format("inner1", "web1"): always(1), SERVER_UP.format("inner1", "web2"): always(1)},
        {"balancer": "inner", "proxy": "api", "server": "web1"},
    ),
    Case(
        "BackendEmpty",
        {SERVER_UP.format("inner1", "web1"): always(0), SERVER_UP.format("inner1", "web2"): always(0)},
        {SERVER_UP.format("inner1", "web1"): always(0), SERVER_UP.format("inner1", "web2"): always(1)},
        {"balancer": "inner", "proxy": "api"},
    ),
    Case(
        "BackendEmpty",
        {'haproxy_backend_status{instance="lb1",proxy="shop",state="UP"}': always(0)},
        {'haproxy_backend_status{instance="lb1",proxy="shop",state="UP"}': always(1)},
        {"balancer": "edge", "proxy": "shop"},
    ),
    Case(
        "ErrorsServed",
        {ANSWERS.format("2xx"): growing(90), ANSWERS.format("5xx"): growing(10)},
        {ANSWERS.format("2xx"): growing(99), ANSWERS.format("5xx"): growing(1)},
        {"balancer": "edge", "proxy": "shop"},
        "10",
    ),
    Case(
        "ErrorsServed",
        {ANSWERS.format("5xx"): growing(10), POOL_UP: always(1)},
        {ANSWERS.format("5xx"): growing(10), POOL_UP: "1x4 0 0 1x{n}"},  # the backend was empty a moment ago
        {"balancer": "edge", "proxy": "shop"},
        "100",
    ),
    Case(
        "FrontendFailing",
        {PROBE.format("success", "mon1"): always(0)},
        {PROBE.format("success", "mon1"): always(1)},
        PROBE_LABELS,
    ),
    Case(
        "FrontendFailing",
        {PROBE.format("success", each): always(0) for each in ("mon1", "mon2")},  # one alert, not two
        {PROBE.format("success", "mon1"): "1 0 1x{n}"},
        PROBE_LABELS,
    ),
    Case(
        "FrontendSlow",
        {PROBE.format("success", "mon1"): always(1), PROBE.format("duration_seconds", "mon1"): always(0.75)},
        {PROBE.format("success", "mon1"): always(0), PROBE.format("duration_seconds", "mon1"): always(5)},
        PROBE_LABELS,
        "750ms",
    ),
    Case(
        "FrontendCertificateEnds",
        {PROBE.format("ssl_earliest_cert_expiry", "mon1"): always(86400)},
        {PROBE.format("ssl_earliest_cert_expiry", "mon1"): always(20 * 86400)},
        PROBE_LABELS,
        "23h 55m 30s",
    ),
    Case(
        "AnswersSlow",
        {SLOW: always(0.75), REQUESTS: growing(15)},
        {SLOW: always(0.75), REQUESTS: growing(6)},  # only the monitoring sends requests
        {"balancer": "edge", "proxy": "shop"},
        "750ms",
    ),
    Case(
        "BalancerConnections",
        {CONNECTIONS.format("current"): always(90), CONNECTIONS.format("limit"): always(100)},
        {CONNECTIONS.format("current"): always(80), CONNECTIONS.format("limit"): always(100)},
        {"instance": "lb1"},
        "90",
    ),
    Case(
        "CacheNoPrimary",
        {'cluster_cache_primary{instance="rep1",cache="sessions"}': always(0)},
        {'cluster_cache_primary{instance="rep1",cache="sessions"}': always(1)},
        {"cache": "sessions"},
    ),
    Case(
        "CacheNoPrimary",
        {
            'cluster_cache_primary{instance="rep1",cache="sessions"}': always(1),
            'cluster_cache_replicas{instance="rep1",cache="sessions"}': always(0),
        },
        {
            'cluster_cache_primary{instance="rep1",cache="sessions"}': always(1),
            'cluster_cache_replicas{instance="rep1",cache="sessions"}': always(1),
        },
        {"cache": "sessions"},
    ),
    Case("CacheServerDown", *one("cluster_cache_up", 0, 1, instance="rep1", cache="sessions")),
    Case("CacheReplicaDisconnected", *one("cluster_cache_connected", 0, 1, instance="rep1", cache="sessions")),
    Case("CacheNoFailover", *one("cluster_cache_majority", 0, 1, instance="rep1", cache="sessions")),
    Case(
        "CacheFilling", *one("cluster_cache_memory_share", 0.95, 0.8, says="95", instance="rep1", cache="sessions")
    ),
    Case("ShareCopyDown", *one("cluster_share_copy_up", 0, 1, instance="rep1", share="uploads")),
    Case("ShareNotMounted", *one("cluster_share_mounted", 0, 1, instance="web1", share="uploads")),
    Case("ShareNotHealed", *one("cluster_share_unhealed_files", 3, 0, says="3", instance="rep1", share="uploads")),
    Case(
        "DatabaseNoWriter",
        {**HEALTHY_WRITERS, WRITES.format("rep1", "orders"): always(0)},
        HEALTHY_WRITERS,
        {"database": "orders"},
    ),
    Case(
        "DatabaseTwoWriters",
        {**HEALTHY_WRITERS, WRITES.format("rep2", "orders"): always(1)},
        HEALTHY_WRITERS,
        {"database": "orders"},
        "2",
    ),
    Case("DatabaseServerDown", *one("mysql_up", 0, 1, instance="db1")),
    Case("DatabaseNodeUnfit", *one("cluster_database_readable", 0, 1, instance="db1", database="main")),
    Case(
        "DatabaseConnections",
        {THREADS: always(90), MAX_CONNECTIONS: always(100)},
        {THREADS: always(80), MAX_CONNECTIONS: always(100)},
        {"instance": "db1"},
        "90",
    ),
    *running_out("DatabaseConnectionsEndSoon", THREADS, MAX_CONNECTIONS, {"instance": "db1"}),
    *running_out("FrontendSessionsEndSoon", SESSIONS, SESSION_LIMIT, {"instance": "lb1", "proxy": "shop"}),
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
            always(8),  # lags, but the lag does not grow
            " ".join(["0+0.1x79"] * 20),  # catches up every 20 minutes
            "3+0.0001x{n}",  # does not reach the limit within a day
            "_x1200 3+0.01x{n}",  # without history
            "15+0.01x{n}",  # ReplicationLagging covers this
        )
    ),
    *(
        Case(
            "TrafficUnusual",
            {REQUESTS: rates(*OFFICE_HOURS, (60, DAY), step=60)},
            {REQUESTS: well},
            {"proxy": "shop"},
            "3",
            WEEK + 5400,
            60,
        )
        for well in (
            f"_x4320 {rates((20, 4 * DAY), (60, DAY), step=60)}",  # four days of history are not enough
            rates((0.1, WEEK), (0.9, DAY), step=60),  # hardly any requests
            rates((20, WEEK), (30, DAY), step=60),  # less than twice as many
            rates(*((rate, DAY) for rate in (100, 20, 100, 20, 100, 100, 20, 20)), step=60),  # as on other days
        )
    ),
    Case(
        "TrafficUnusual",
        {REQUESTS: rates(*OFFICE_HOURS, (20, DAY // 2), (40, DAY // 2), step=60)},
        {REQUESTS: rates(*OFFICE_HOURS, (20, DAY // 2), (100, DAY // 2), step=60)},  # as every day at this time
        {"proxy": "shop"},
        "400m",
        WEEK + DAY // 2 + 5400,
        60,
    ),
    *(
        Case(
            "AnswersSlower",
            {REQUESTS: rates((10, 8 * DAY), step=60), SLOW: stretches(*NIGHTS, (0.4, DAY), step=60)},
            {REQUESTS: rates((10, 8 * DAY), step=60), SLOW: stretches(*well, step=60)},
            {"proxy": "shop"},
            "400ms",
            WEEK + DAY // 2 - 5400,
            60,
        )
        for well in (
            [(0.3, DAY // 2), (0.1, DAY // 2)] * 8,  # as every day at this time
            [(0.01, WEEK), (0.04, DAY)],  # slower, but still too fast to matter
            [(0.2, WEEK), (0.35, DAY)],  # less than twice as long
            [(0.1, WEEK), (0.6, DAY)],  # AnswersSlow covers this
        )
    ),
    Case("CoordinationNoLeader", *one("etcd_server_has_leader", 0, 1, instance="web1")),
    Case("CoordinationNoLeader", *one("cluster_zookeeper_majority", 0, 1, instance="web1", service="flags")),
    Case("CoordinationFilling", *one("cluster_zookeeper_memory_share", 0.85, 0.75, says="85", instance="web1")),
    Case(
        "CoordinationFilling",
        {STORED: always(85), QUOTA: always(100)},
        {STORED: always(75), QUOTA: always(100)},
        {"instance": "web1"},
        "85",
    ),
    Case(
        "ReplicationStopped",
        *one("cluster_database_replication_running", 0, 1, instance="rep2", database="orders"),
    ),
    Case(
        "ReplicationLagging",
        *one("cluster_database_lag_seconds", 65, 20, says="1m 5s", instance="rep2", database="orders"),
    ),
    Case(
        "WritesUnacknowledged",
        *one("cluster_database_acknowledging_replicas", 0, 1, instance="rep1", database="orders"),
    ),
    Case("StandbyStopped", *one("cluster_standby_follows", 0, 1, instance="mon1", database="orders")),
    Case(
        "StandbyLagging",
        *one("cluster_standby_lag_seconds", 665, 610, says="11m 5s", instance="mon1", database="orders"),
    ),
    Case("SiteNotFollowing", {FOLLOWING: always(0)}, {FOLLOWING: always(1)}, {"database": "main"}),
    Case("SiteLagging", *one("cluster_site_delay_seconds", 65, 2, says="1m 5s", database="main", group="west")),
    Case(
        "SitesBothWritable",
        {SITE_WRITES.format("east"): always(1), SITE_WRITES.format("west"): always(1)},
        {SITE_WRITES.format("east"): always(1), SITE_WRITES.format("west"): always(0)},
        {"database": "main"},
    ),
    Case("ShareSiteNotFollowing", {COPYING: always(0)}, {COPYING: always(1)}, {"share": "uploads"}),
    Case(
        "ShareSiteLagging",
        *one("cluster_share_site_delay_seconds", 365, 70, says="6m 5s", share="uploads", group="west"),
    ),
    Case(
        "ShareSitesBothWritable",
        {SHARE_WRITES.format("east"): always(1), SHARE_WRITES.format("west"): always(1)},
        {SHARE_WRITES.format("east"): always(1), SHARE_WRITES.format("west"): always(0)},
        {"share": "uploads"},
    ),
    Case("QuorumLost", *one("cluster_database_quorum", 0, 1, instance="db1", database="main")),
    Case("GroupSmall", *one("cluster_database_members", 2, 3, says="2", instance="my1", database="books")),
    Case(
        "BackupOld",
        {BACKUP.format("main", "binlogs"): always(0)},
        {BACKUP.format("main", "binlogs"): growing(STEP), BACKUP.format("main", "copies"): always(0)},
        {"instance": "mon1", "database": "main", "kind": "binlogs"},
        "20m 0s",
        1200,
    ),
    Case("BackupFailed", *one("cluster_backup_failed", 1, 0, instance="mon1", database="main", kind="proof")),
    Case(
        "FilesOld",
        {BACKUP.format("site", "files"): always(0)},
        {BACKUP.format("site", "files"): always(3000), BACKUP.format("main", "copies"): always(0)},
        {"instance": "mon1", "database": "site", "kind": "files"},
        "1h 6m 0s",
        3960,
    ),
    Case("FilesFailed", *one("cluster_backup_failed", 1, 0, instance="mon1", database="site", kind="files")),
    Case("BackupFailed", *one("cluster_backup_failed", 1, 0, instance="mon1", database="main", kind="copies")),
    missing("FilesMissing", "files", name="site"),
    missing("CopyMissing", "copies"),
    missing("BinlogsMissing", "binlogs"),
    missing("ProofMissing", "proof"),
    Case(
        "OwnFilesMissing",
        {BACKUP.format("main", "copies"): always(1)},
        {BACKUP.format("cluster", "own"): always(1)},
        {"database": "cluster", "instance": "mon1", "kind": "own"},
    ),
    Case("LogsNotTaken", *one("cluster_logs_taken", 0, 1, instance="mon1")),
    Case(
        "LogsNotShipped",
        {SHIPPED: always(-600)},
        {SHIPPED: growing(STEP)},
        {"instance": "mon1", "endpoint": "search"},
        "12m 30s",
    ),
    *(
        Case(
            alert,
            {series: "0 0 0 7x{n}"},
            {series: always(7)},  # the counter rose long ago
            {"instance": "mon1", "endpoint": "search"},
        )
        for alert, series in (
            ("LogsLost", 'cluster_logs_lost_bytes_total{instance="mon1",endpoint="search"}'),
            ("LogsRefused", 'cluster_logs_refused_records_total{instance="mon1",endpoint="search"}'),
        )
    ),
    Case(
        "TargetMissing",
        {UP: always(1), 'up{job="mysqld",instance="lb1"}': always(0)},
        {UP: always(0), 'up{job="mysqld",instance="lb1"}': always(0)},  # NodeDown covers this
        {"job": "mysqld", "instance": "lb1"},
    ),
    Case("PrometheusConfigRefused", *one("prometheus_config_last_reload_successful", 0, 1, instance="mon1")),
    Case(
        "PrometheusRulesFailing",
        {'prometheus_rule_evaluation_failures_total{instance="mon1",rule_group="x"}': growing(1)},
        {'prometheus_rule_evaluation_failures_total{instance="mon1",rule_group="x"}': always(3)},
        {"instance": "mon1"},
    ),
    Case(
        "PrometheusStorageFailing",
        {'prometheus_tsdb_compactions_failed_total{instance="mon1"}': growing(1)},
        {'prometheus_tsdb_compactions_failed_total{instance="mon1"}': always(3)},
        {"instance": "mon1"},
    ),
    Case(
        "PrometheusStoresNothing",
        {'up{instance="mon1",job="node"}': "1+0x1", 'up{instance="mon2",job="node"}': always(1)},
        {'up{instance="mon1",job="node"}': always(1)},
        {"instance": "mon1"},
    ),
    Case(
        "AlertsUnsent",
        {'prometheus_notifications_dropped_total{instance="mon1"}': growing(1)},
        {'prometheus_notifications_dropped_total{instance="mon1"}': always(3)},
        {"instance": "mon1"},
    ),
    Case(
        "NotificationsFailing",
        {'alertmanager_notifications_failed_total{instance="mon1",integration="email"}': growing(1)},
        {'alertmanager_notifications_failed_total{instance="mon1",integration="email"}': always(3)},
        {"instance": "mon1", "integration": "email"},
    ),
    Case("GrafanaDown", *one("cluster_unit_active", 0, 1, instance="mon1", unit="grafana-server", balances="no")),
    Case("AlertmanagersApart", *one("alertmanager_cluster_members", 1, 2, says="1", instance="mon1")),
)


def topology() -> Topology:
    """Return the topology with all services."""
    return parse(TOPOLOGY.read_text(encoding="utf-8"))


def rules(known: Topology) -> Rules:
    """Return all rules of a topology."""
    return [rule for group in groups(cluster_of(known), WATCHER) for rule in group["rules"]]


def all_groups() -> list[dict[str, Any]]:
    """Return the groups of rules of the topology with all services, plus a group with the site alerts."""
    site_rules = []
    for path in (TWO_SITES, SHARE_SITES):
        sites = parse(path.read_text(encoding="utf-8") + "monitoring: {nodes: [witness1]}\n")
        assert sites.monitoring
        site_rules += [alert.as_rule() for alert in SITES.alerts(sites, sites.monitoring)]
    return [*groups(cluster_of(topology()), WATCHER), {"name": "sites", "rules": site_rules}]


def all_rules() -> Rules:
    """Return the rules of all groups."""
    return [rule for group in all_groups() for rule in group["rules"]]


def templated(text: str) -> str:
    """Return a summary in the syntax of Prometheus, as the role prometheus does."""
    text = text.replace("<value>", "{{ $value | humanize }}")
    text = text.replace("<duration>", "{{ $value | humanizeDuration }}")
    return re.sub(r"<([a-z_]+)>", r"{{ $labels.\1 }}", text)


def summary(rule: dict[str, Any], case: Case) -> str:
    """Return the summary of the alert that fires."""
    known = {**case.labels, "value": case.says, "duration": case.says}
    return re.sub(r"<([a-z_]+)>", lambda match: str(known.get(match[1], "")), rule["annotations"]["summary"])


def unit_test(case: Case, known: Rules, *, fires: bool) -> dict[str, Any]:
    """Return one test for promtool (see "Unit testing for rules" in the documentation of Prometheus)."""
    rule = next(each for each in known if each.get("alert") == case.alert)
    at = case.seconds or int(rule["for"].rstrip("s")) + MARGIN
    series, values = (case.wrong if fires else case.well), at // case.step + 10
    expected = {
        "exp_labels": {**case.labels, **rule["labels"]},
        "exp_annotations": {"summary": summary(rule, case), "runbook": rule["annotations"]["runbook"]},
    }
    return {
        "name": f"{case.alert} {'fires' if fires else 'is silent'}",
        "interval": f"{case.step}s",
        "input_series": [{"series": name, "values": each.format(n=values)} for name, each in series.items()],
        "alert_rule_test": [
            {"eval_time": f"{at}s", "alertname": case.alert, "exp_alerts": [expected] if fires else []}
        ],
    }


def write(folder: Path) -> None:
    """Write the rules and their tests for `promtool test rules tests-*.yml`. JSON is valid YAML.

    Each group has its own files, and long cases have larger steps, because promtool evaluates all rules of a file
    every time.
    """
    known = all_rules()
    for group in json.loads(json.dumps(all_groups())):
        firing = {rule["alert"]: rule for rule in group["rules"] if "alert" in rule}
        for rule in firing.values():
            rule["annotations"]["summary"] = templated(rule["annotations"]["summary"])
        file = f"rules-{group['name']}.yml"
        (folder / file).write_text(json.dumps({"groups": [group]}))
        tests = once(
            unit_test(case, known, fires=fires)
            for case in CASES
            for fires in (True, False)
            if case.alert in firing
        )
        for name, seconds, least, most in (
            ("quick", STEP, 0, LONG),
            ("slow", LONG // 10, LONG, HOURS),
            ("hours", LONG // 2, HOURS, DAY),
            ("days", DAY // 48, DAY, 2 * WEEK),
        ):
            chosen = [each for each in tests if least < end(each) <= most]
            document = {"rule_files": [file], "evaluation_interval": f"{seconds}s", "tests": chosen}
            if chosen:
                (folder / f"tests-{group['name']}-{name}.yml").write_text(json.dumps(document))


def once(tests: Iterable[dict[str, Any]]) -> list[dict[str, Any]]:
    """Return the tests without duplicates, which arise when several cases have the same `wrong` series."""
    found: list[dict[str, Any]] = []
    for test in tests:
        if test not in found:
            found.append(test)
    return found


def end(test: dict[str, Any]) -> int:
    """Return the time at which a test is evaluated, in seconds from the start of its series."""
    return int(test["alert_rule_test"][0]["eval_time"].rstrip("s"))


if __name__ == "__main__":
    import sys

    write(Path(sys.argv[1]))
