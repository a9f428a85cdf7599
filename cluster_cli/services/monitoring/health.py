"""Express the problems that `cluster status` reports as Prometheus recording rules, for the status page.

Each rule adds a series to `cluster:problem` for each current problem. `cluster:node:state` summarises the state of
each node, and `cluster:state` that of the whole cluster. Their values are 0 (healthy), 1 (warning) and 2 (bad).
"""

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

from cluster_cli.contract.alerts import server_up_expr
from cluster_cli.contract.limits import (
    DISK_FULL_PERCENT,
    MAX_LOG_LAG_SECONDS,
    MAX_OFFSET_SECONDS,
    WARN_DAYS,
    WARN_LIFETIME_DIVISOR,
)
from cluster_cli.contract.service import Cluster
from cluster_cli.services.monitoring import alerts
from cluster_cli.services.monitoring.disk import used_fraction
from cluster_cli.topology.databases import Database
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology

PROBLEM_METRIC, NODE_STATE_METRIC, CLUSTER_STATE_METRIC = "cluster:problem", "cluster:node:state", "cluster:state"
DAY = 86400
UNIT_LOGS = "cluster logs -n <instance> -s <unit>"
BACKUP_ALERTS = ("BackupOld", "BackupFailed", "FilesOld", "FilesFailed")
SHARED_ALERTS = (
    "MetricsStale",
    "TargetMissing",
    "VirtualIpUnheld",
    "VirtualIpHeldTwice",
    "LogsNotTaken",
    *BACKUP_ALERTS,
)
# A metric can be up to this many scrape intervals old, which makes log forwarding look more delayed than it is.
# These intervals are therefore added to the allowed delay.
MAX_AGE_INTERVALS = 3
DATABASE_ALERTS = ("DatabaseNoWriter", "DatabaseTwoWriters", "SiteNotFollowing", "SitesBothWritable")


@dataclass(frozen=True)
class ProblemRule:
    """The rule that detects one kind of problem.

    Attributes:
        name: The value of the label `problem`.
        expr: A PromQL expression. Each series of its result is one problem.
        summary: A sentence about the problem, with the same placeholders for labels as in alerts.
        command: The command that solves the problem or shows its cause. It can have placeholders, too.
        labels: Additional labels of the recorded series.
    """

    name: str
    expr: str
    summary: str
    command: str = "cluster status"
    labels: dict[str, str] = field(default_factory=dict)


def rule_groups(cluster: Cluster) -> list[dict[str, Any]]:
    """Return a list with the one group of recording rules. The list is empty if monitoring is not configured."""
    if cluster.topology.monitoring is None:
        return []
    problem_rules = [
        {"record": PROBLEM_METRIC, "expr": rule.expr, "labels": {"problem": rule.name, **rule.labels}}
        for rule in all_problem_rules(cluster)
    ]
    return [{"name": "health", "rules": [*problem_rules, *state_rules(cluster.topology)]}]


def state_rules(topology: Topology) -> Iterator[dict[str, Any]]:
    """Yield the rules for the state of each node and of the whole cluster."""
    down = "2 * (max by (instance) (up) == bool 0)"
    has_problem = f'0 * count by (instance) ({PROBLEM_METRIC}{{problem!="alert",instance!=""}}) + 1'
    states = {"up": down, "problem": has_problem}
    if down_servers := " or ".join(down_server_exprs(topology)):
        by_instance = f'label_replace({down_servers}, "instance", "$1", "server", "(.*)")'
        states["server"] = f"0 * count by (instance) ({by_instance}) + 1"
    combined = " or ".join(f'label_replace({expr}, "of", "{name}", "", "")' for name, expr in states.items())
    yield {"record": NODE_STATE_METRIC, "expr": f"max by (instance) ({combined})"}
    alerts_firing = '0 * count(ALERTS{alertstate="firing"}) + 1'
    yield {
        "record": CLUSTER_STATE_METRIC,
        "expr": f"0 * count({PROBLEM_METRIC}) + 2 or {alerts_firing} or vector(0)",
    }


def all_problem_rules(cluster: Cluster) -> Iterator[ProblemRule]:
    """Yield a rule for each kind of problem that this cluster can have."""
    by_name = {rule["alert"]: rule for rule in alerts.alerting_rules(cluster)}
    topology = cluster.topology
    yield from node_rules()
    for name in (*SHARED_ALERTS, *DATABASE_ALERTS):
        if name in by_name:
            yield ProblemRule(name, by_name[name]["expr"], by_name[name]["annotations"]["summary"])
    for name, balancer in topology.load_balancers.items():
        yield from backend_rules(name, balancer)
    for name, database in topology.databases.items():
        yield from database_rules(name, database)
    if topology.logs and topology.logs.ship and topology.monitoring:
        max_lag = MAX_LOG_LAG_SECONDS + MAX_AGE_INTERVALS * topology.monitoring.interval // SECOND
        expr = f"time() - cluster_logs_shipped_until_timestamp_seconds > {max_lag}"
        summary = "<instance> is <duration> behind in forwarding logs to <endpoint>"
        yield ProblemRule("LogsBehind", expr, summary, "cluster logs -n <instance> -s cluster-log-shipper")
    yield ProblemRule("alert", 'ALERTS{alertstate="firing",severity="critical"}', "alert <alertname>")


def node_rules() -> Iterator[ProblemRule]:
    """Yield the rules for problems that any node can have."""
    used_percent = f"""ceil(100 * {used_fraction('{mountpoint="/"}')})"""
    remaining = "cluster_certificate_not_after_seconds - time()"
    lifetime = "cluster_certificate_not_after_seconds - cluster_certificate_not_before_seconds"
    yield ProblemRule(
        "NodeDown", "max by (instance) (up) == 0", "<instance> does not answer", "cluster ssh <instance>"
    )
    yield ProblemRule("UnitInactive", "cluster_unit_active == 0", "<instance>: <unit> is not running", UNIT_LOGS)
    yield ProblemRule(
        "UnitFailed",
        "cluster_unit_failed unless on (instance, unit) cluster_unit_active",
        "<instance>: unit <unit> failed",
        UNIT_LOGS,
    )
    yield ProblemRule(
        "DiskFull",
        f"{used_percent} >= {DISK_FULL_PERCENT}",
        "<instance>: the disk is <value> % full",
        "cluster exec -n <instance> 'df -h'",
    )
    yield ProblemRule(
        "ClockOff",
        f"cluster_clock_synchronised == 0 or abs(cluster_clock_offset_seconds) > {MAX_OFFSET_SECONDS:g}",
        "<instance>: the clock is not synchronised, or its offset is too large",
        "cluster exec -n <instance> 'chronyc sources'",
    )
    yield ProblemRule(
        "CertificateEnds",
        f"{remaining} < {WARN_DAYS * DAY} and {remaining} < ({lifetime}) / {WARN_LIFETIME_DIVISOR}",
        "<instance>: certificate <certificate> expires in <duration>",
        "cluster certs renew <certificate> --node <instance>",
    )


def backend_rules(name: str, balancer: LoadBalancer) -> Iterator[ProblemRule]:
    """Yield the rules for problems with a load balancer's servers.

    A backend with `one_at_a_time` sends all connections to one server, so only one of its servers has to be up.
    """
    balanced = [key for key, backend in balancer.backends.items() if not backend.one_at_a_time]
    one_at_a_time = [key for key, backend in balancer.backends.items() if backend.one_at_a_time]
    if balanced:
        expr = f"{server_up_expr(balancer, balanced)} == 0"
        summary = "<balancer>: server <server> of backend <proxy> is down"
        yield ProblemRule(f"ServerDown:{name}", expr, summary, labels={"balancer": name})
    if one_at_a_time:
        expr = f"max by (proxy) ({server_up_expr(balancer, one_at_a_time)}) == 0"
        summary = "<balancer>: no server of backend <proxy> is up"
        yield ProblemRule(f"BackendEmpty:{name}", expr, summary, labels={"balancer": name})


def down_server_exprs(topology: Topology) -> Iterator[str]:
    """Yield PromQL for servers that get no connections because they are down.

    A backend with `one_at_a_time` uses only one server. Its servers are therefore included only if none is up.
    """
    for balancer in topology.load_balancers.values():
        if balanced := [key for key, backend in balancer.backends.items() if not backend.one_at_a_time]:
            yield f"({server_up_expr(balancer, balanced)} == 0)"
        if one_at_a_time := [key for key, backend in balancer.backends.items() if backend.one_at_a_time]:
            state = server_up_expr(balancer, one_at_a_time)
            yield f"({state} == 0 unless on (proxy) {state} == 1)"


def database_rules(name: str, database: Database) -> Iterator[ProblemRule]:
    """Yield the rules for a database's problems: inactive nodes, and too few replicas or voters.

    A node that merely lags behind does not count as inactive.
    """
    selector = f'{{database="{name}"}}'
    active_metric = {"replication": "replication_running", "group_replication": "quorum"}.get(database.mode)
    unless_active = (
        f" unless on (instance) cluster_database_{active_metric}{selector} == 1" if active_metric else ""
    )
    inactive = f"cluster_database_readable{selector} == 0{unless_active}"
    yield ProblemRule(f"NodeUnfit:{name}", inactive, "<instance> is not an active node of database <database>")
    if database.mode == "replication":
        expr = f"max by (database) (cluster_database_acknowledging_replicas{selector}) == 0"
        summary = "database <database>: writes are waiting, because no replica acknowledges them"
    else:
        expr = f"min by (database) (cluster_database_members{selector}) < {len(database.voters)}"
        summary = f"database <database>: only <value> of {len(database.voters)} nodes are voting"
    yield ProblemRule(f"Alone:{name}", expr, summary)
