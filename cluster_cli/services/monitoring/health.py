"""The problems of `cluster status` as recording rules, for the status page.

Each rule adds a series to `cluster:problem` for each current problem. `cluster:node:state` and `cluster:state` are
summaries: 0 healthy, 1 warning, 2 bad.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any

from cluster_cli.contract.limits import (
    DISK_FULL_PERCENT,
    LOGS_BEHIND_SECONDS,
    MAX_OFFSET_SECONDS,
    WARN_DAYS,
    WARN_SHARE,
)
from cluster_cli.contract.service import Cluster
from cluster_cli.services.monitoring import alerts
from cluster_cli.services.monitoring.disk import used_share
from cluster_cli.topology.databases import Database
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology

PROBLEM, NODE, ALL = "cluster:problem", "cluster:node:state", "cluster:state"
DAY = 86400
BACKUP_ALERTS = ("BackupOld", "BackupFailed", "FilesOld", "FilesFailed")
SHARED_ALERTS = (
    "MetricsStale",
    "TargetMissing",
    "VirtualIpUnheld",
    "VirtualIpHeldTwice",
    "LogsNotTaken",
    *BACKUP_ALERTS,
)
MAX_AGE_INTERVALS = 3  # maximum age of metrics, in intervals
DATABASE_ALERTS = ("DatabaseNoWriter", "DatabaseTwoWriters", "SiteNotFollowing", "SitesBothWritable")


@dataclass(frozen=True)
class Problem:
    """A kind of problem.

    Attributes:
        name: The value of the label `problem`.
        expr: A PromQL expression. Each series of its result is one problem.
        summary: A sentence about the problem, with the same placeholders for labels as in alerts.
        labels: Additional labels of the recorded series.
    """

    name: str
    expr: str
    summary: str
    labels: dict[str, str] = field(default_factory=dict)


def rules(cluster: Cluster) -> list[dict[str, Any]]:
    """Return the group of recording rules; none if monitoring is not configured."""
    if cluster.topology.monitoring is None:
        return []
    problem_rules = [
        {"record": PROBLEM, "expr": each.expr, "labels": {"problem": each.name, **each.labels}}
        for each in problems(cluster)
    ]
    return [{"name": "health", "rules": [*problem_rules, *summaries(cluster.topology)]}]


def summaries(topology: Topology) -> Iterator[dict[str, Any]]:
    """Yield the rules for the state of each node and of the whole cluster."""
    down = "2 * (max by (instance) (up) == bool 0)"
    named = f'0 * count by (instance) ({PROBLEM}{{problem!="alert",instance!=""}}) + 1'
    states = {"up": down, "problem": named}
    if refused := " or ".join(refused_servers(topology)):
        of_node = f'label_replace({refused}, "instance", "$1", "server", "(.*)")'
        states["server"] = f"0 * count by (instance) ({of_node}) + 1"
    every = " or ".join(f'label_replace({expr}, "of", "{name}", "", "")' for name, expr in states.items())
    yield {"record": NODE, "expr": f"max by (instance) ({every})"}
    fires = '0 * count(ALERTS{alertstate="firing"}) + 1'
    yield {"record": ALL, "expr": f"0 * count({PROBLEM}) + 2 or {fires} or vector(0)"}


def problems(cluster: Cluster) -> Iterator[Problem]:
    """Yield all kinds of problems of this cluster."""
    by_name = {rule["alert"]: rule for rule in alerts.alerting_rules(cluster)}
    topology = cluster.topology
    yield from nodes()
    for name in (*SHARED_ALERTS, *DATABASE_ALERTS):
        if name in by_name:
            yield Problem(name, by_name[name]["expr"], by_name[name]["annotations"]["summary"])
    for name, balancer in topology.load_balancers.items():
        yield from backends(name, balancer)
    for name, database in topology.databases.items():
        yield from databases(name, database)
    if topology.logs and topology.logs.ship and topology.monitoring:
        late = LOGS_BEHIND_SECONDS + MAX_AGE_INTERVALS * topology.monitoring.interval // SECOND
        behind = f"time() - cluster_logs_shipped_until_timestamp_seconds > {late}"
        yield Problem("LogsBehind", behind, "<instance> is <duration> late in forwarding logs to <endpoint>")
    yield Problem("alert", 'ALERTS{alertstate="firing",severity="critical"}', "alert <alertname>")


def nodes() -> Iterator[Problem]:
    """Yield the problems of all nodes."""
    full = f"""ceil(100 * {used_share('{mountpoint="/"}')})"""
    left = "cluster_certificate_not_after_seconds - time()"
    life = "cluster_certificate_not_after_seconds - cluster_certificate_not_before_seconds"
    yield Problem("NodeDown", "max by (instance) (up) == 0", "<instance> does not answer")
    yield Problem("UnitInactive", "cluster_unit_active == 0", "<instance>: <unit> does not run")
    yield Problem(
        "UnitFailed",
        "cluster_unit_failed unless on (instance, unit) cluster_unit_active",
        "<instance>: unit <unit> failed",
    )
    yield Problem("DiskFull", f"{full} >= {DISK_FULL_PERCENT}", "<instance>: the disk is <value> % full")
    yield Problem(
        "ClockOff",
        f"cluster_clock_synchronised == 0 or abs(cluster_clock_offset_seconds) > {MAX_OFFSET_SECONDS:g}",
        "<instance>: the clock is not synchronised, or its offset is too large",
    )
    yield Problem(
        "CertificateEnds",
        f"{left} < {WARN_DAYS * DAY} and {left} < ({life}) / {WARN_SHARE}",
        "<instance>: certificate <certificate> expires in <duration>",
    )


def backends(name: str, balancer: LoadBalancer) -> Iterator[Problem]:
    """Yield the problems of a load balancer's servers. A backend with `one_at_a_time` needs only one to be up."""
    shared = [key for key, each in balancer.backends.items() if not each.one_at_a_time]
    alone = [key for key, each in balancer.backends.items() if each.one_at_a_time]
    if shared:
        expr = f"{up(balancer, shared)} == 0"
        summary = "<balancer>: server <server> of backend <proxy> is down"
        yield Problem(f"ServerDown:{name}", expr, summary, {"balancer": name})
    if alone:
        expr = f"max by (proxy) ({up(balancer, alone)}) == 0"
        summary = "<balancer>: no server of backend <proxy> is up"
        yield Problem(f"BackendEmpty:{name}", expr, summary, {"balancer": name})


def refused_servers(topology: Topology) -> Iterator[str]:
    """Yield PromQL for servers that get no connections because they are down. Servers in reserve are left out."""
    for balancer in topology.load_balancers.values():
        if shared := [key for key, each in balancer.backends.items() if not each.one_at_a_time]:
            yield f"({up(balancer, shared)} == 0)"
        if alone := [key for key, each in balancer.backends.items() if each.one_at_a_time]:
            state = up(balancer, alone)
            yield f"({state} == 0 unless on (proxy) {state} == 1)"


def servers(balancer: LoadBalancer, backend: str) -> str:
    """Return PromQL for the servers of a backend: 1 for up, 0.5 for in reserve, 0 for down.

    In a backend with `one_at_a_time`, the unused servers are in reserve, unless they or their nodes are stopped.
    """
    state = up(balancer, [backend])
    if not balancer.backends[backend].one_at_a_time:
        return state
    stopped = 'cluster_unit_active{unit=~"mariadb|mysql"} == 0'
    runs = f"(max by (instance) (up) == 1 unless on (instance) {stopped})"
    able_to_run = f'label_replace({runs}, "server", "$1", "instance", "(.*)")'
    reserve = f"({state} == 0 and on (server) {able_to_run} and on (proxy) {state} == 1)"
    return f"{state} == 1 or 0 * {reserve} + 0.5 or {state}"


def up(balancer: LoadBalancer, backends: Sequence[str]) -> str:
    """Return PromQL that is 1 if all load balancer nodes consider a server up, and otherwise 0.

    base/haproxy.py describes the states of haproxy's servers.
    """
    selector = f'instance=~"{"|".join(balancer.nodes)}",proxy=~"{"|".join(backends)}"'
    if balancer.engine == "nginx":
        return f"min by (proxy, server) (cluster_backend_server_up{{{selector}}})"
    state = f'max by (instance, proxy, server) (haproxy_server_status{{{selector},state=~"UP|DRAIN"}})'
    return f"min by (proxy, server) ({state})"


def databases(name: str, database: Database) -> Iterator[Problem]:
    """Yield the problems of a database: inactive nodes, and too few replicas or voters.

    A node that only lags behind is not a problem here.
    """
    of = f'{{database="{name}"}}'
    part = {"replication": "replication_running", "group_replication": "quorum"}.get(database.mode)
    takes = f" unless on (instance) cluster_database_{part}{of} == 1" if part else ""
    unfit = f"cluster_database_readable{of} == 0{takes}"
    yield Problem(f"NodeUnfit:{name}", unfit, "<instance>: is not an active node of database <database>")
    if database.mode == "replication":
        expr = f"max by (database) (cluster_database_acknowledging_replicas{of}) == 0"
        summary = "database <database>: no replica acknowledges, so writes wait until one does"
    else:
        expr = f"min by (database) (cluster_database_members{of}) < {len(database.voters)}"
        summary = f"database <database>: only <value> of {len(database.voters)} nodes vote"
    yield Problem(f"Alone:{name}", expr, summary)
