"""Alerts about trends: resources that will run out, and traffic that differs from previous days.

A falling trend alone does not fire an alert. Less than half of the resource must be left, and what is left must be
at least a tenth below the minimum of the day before. These conditions ignore regular changes, such as log
rotation, and resources without a history.
"""

from collections.abc import Iterator

from cluster_cli.contract.alerts import NOT_URGENT, Alert, Record, rate_window, urgent_seconds
from cluster_cli.contract.probes import own_requests
from cluster_cli.contract.same_backends import backend_words, of_balancer, share_names
from cluster_cli.topology.databases import Database
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring

DAY, HOUR, HALF_HOUR, MINUTE = 86400, 3600, 1800, 60
PAST = 4  # the trend is measured over the forecast time divided by this
QUICK = 6  # divides the forecast time for connections and sessions, which change faster than disk usage
# The two conditions in the module's docstring: percent of the resource that is left, and share of the earlier
# minimum.
HALF, NEW_LOW = 50, 0.9
WEEK, ENOUGH = 7, 6  # previous days to compare, and how many of them must have data
UNUSUAL = 4  # a value is unusual if it is more than this many standard deviations from the mean
LEAST_SPREAD = 0.1  # minimum deviation relative to the mean, for days that are nearly equal
TWICE = 2
LEAST_REQUESTS = 1  # requests per second; lower rates vary too much to be compared
BY = "by (balancer, proxy)"
TENTH = 10  # values below a tenth of the limit are ignored


def runs_out(left: str, total: str, seconds: int, *, step: int = 0) -> str:
    """Return PromQL for resources that will run out within `seconds`, judged by the last `seconds` / PAST."""
    past, before = seconds // PAST, max(seconds, DAY)
    span = f"[{past}s:{step}s]" if step else f"[{past}s]"
    lowest = f"min_over_time({left}[{before}s:{10 * MINUTE}s] offset {past}s)"
    return (
        f"predict_linear({left}{span}, {seconds}) < 0"
        f" and min_over_time({left}{span}) < {NEW_LOW} * {lowest}"
        f" and 100 * {left} / {total} < {HALF}"
    )


def running_out(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about resources that will run out soon."""
    not_urgent, ahead = NOT_URGENT * urgent_seconds(monitoring), monitoring.thresholds.ahead // SECOND
    slow, quick = ahead, ahead // QUICK
    slow_words, quick_words = (f"{seconds / HOUR:g} h" for seconds in (slow, quick))
    yield Alert(
        "DiskFillsSoon",
        runs_out("node_filesystem_avail_bytes", "node_filesystem_size_bytes", slow),
        "warning",
        f"<mountpoint> on <instance> will be full in {slow_words} at the current rate",
        not_urgent,
    )
    yield Alert(
        "InodesFillSoon",
        runs_out("node_filesystem_files_free", "node_filesystem_files", slow),
        "warning",
        f"<mountpoint> on <instance> will have no inodes left in {slow_words} at the current rate",
        not_urgent,
    )
    if topology.databases:
        most = "mysql_global_variables_max_connections"
        yield Alert(
            "DatabaseConnectionsEndSoon",
            runs_out(f"({most} - mysql_global_status_threads_connected)", most, quick, step=MINUTE),
            "warning",
            f"the database server on <instance> will run out of connections in {quick_words} at the current rate",
            not_urgent,
        )
    if any(balancer.engine == "haproxy" for balancer in topology.load_balancers.values()):
        most = "haproxy_frontend_limit_sessions"
        yield Alert(
            "FrontendSessionsEndSoon",
            runs_out(f"({most} - haproxy_frontend_current_sessions)", most, quick, step=MINUTE),
            "warning",
            f"frontend <proxy> on <instance> will reach its session limit in {quick_words} at the current rate",
            not_urgent,
        )
    drifts = [
        drifting(name, database, slow)
        for name, database in topology.databases.items()
        if database.mode == "replication"
    ]
    if drifts:
        yield Alert(
            "ReplicationDrifting",
            " or ".join(drifts),
            "warning",
            "<instance> is <duration> behind the primary of database <database>, and will exceed max_lag "
            f"in {slow_words} at the current rate",
            not_urgent,
        )


def drifting(name: str, database: Database, seconds: int) -> str:
    """Return PromQL for replicas whose lag is within the limit, but grows steadily and will exceed it."""
    # Delayed nodes are left out, because their lag goes up and down.
    others = f',instance!~"{"|".join(database.delayed)}"' if database.delayed else ""
    lag, past = f'cluster_database_lag_seconds{{database="{name}"{others}}}', seconds // PAST
    most = max(1, database.max_lag // SECOND)
    return (
        f"{lag} <= {most} and predict_linear({lag}[{past}s], {seconds}) > {most}"
        f" and min_over_time({lag}[{past // QUICK}s]) > {max(1, most / TENTH):g} and {lag} offset {past}s >= 0"
    )


def unusual_traffic(topology: Topology, monitoring: Monitoring) -> Iterator[Alert | Record]:
    """Yield the alerts about traffic and response times that differ from the same hour of the last seven days."""
    if not any(each.engine == "haproxy" for each in topology.load_balancers.values()):
        return
    rate, not_urgent, limit = (
        rate_window(monitoring),
        NOT_URGENT * urgent_seconds(monitoring),
        monitoring.thresholds.latency / SECOND,
    )
    requests = f"rate(haproxy_backend_http_requests_total[{rate}])"
    latency = f"avg_over_time(haproxy_backend_response_time_average_seconds[{rate}])"
    # The label `balancer` is added only if backends of different load balancers have the same name. Otherwise the
    # series stay as they are, so that they can be compared with their stored history.
    if share_names(topology):
        requests, latency = of_balancer(topology, requests), of_balancer(topology, latency)
    backend = backend_words(topology)
    yield Record("proxy:requests:rate", f"sum {BY} ({requests})")
    yield from comparison("proxy:requests")
    yield Record(
        "proxy:latency:rate", f"max {BY} ({latency}) and proxy:requests:rate > {own_requests(topology):g}"
    )
    yield from comparison("proxy:latency")
    times = "proxy:requests:rate / proxy:requests:usual"
    yield Alert(
        "TrafficUnusual",
        f"({times} > {TWICE} or {times} < {1 / TWICE}) and abs(proxy:requests:zscore) > {UNUSUAL}"
        f" and proxy:requests:usual > {LEAST_REQUESTS}",
        "warning",
        f"{backend} gets <value> times as many requests as at this hour on previous days",
        not_urgent,
    )
    yield Alert(
        "AnswersSlower",
        f"proxy:latency:rate > {limit / TENTH:g} <= {limit:g} and proxy:latency:zscore > {UNUSUAL}"
        f" and proxy:latency:rate > {TWICE} * proxy:latency:usual",
        "warning",
        f"servers of {backend} take <duration> to answer, far longer than at this hour on previous days",
        not_urgent,
    )


def comparison(figure: str) -> Iterator[Record]:
    """Yield the recording rules that compare a value with the same hour of previous days.

    The z-score is the distance of the value from the mean of those days, in population standard deviations.
    """
    hour, earlier, usual, spread = (f"{figure}:{what}" for what in ("hour", "earlier", "usual", "spread"))
    days = (
        f'label_replace({hour} offset {day * DAY - HALF_HOUR}s, "day", "{day}", "", "")'
        for day in range(1, WEEK + 1)
    )
    least = f"{LEAST_SPREAD} * {usual}"
    yield Record(hour, f"avg_over_time({figure}:rate[1h])")
    yield Record(earlier, " or ".join(days))
    yield Record(usual, f"avg {BY} ({earlier}) and count {BY} ({earlier}) >= {ENOUGH}")
    yield Record(spread, f"stddev {BY} ({earlier})")
    yield Record(f"{figure}:zscore", f"({figure}:rate - {usual}) / ({spread} > {least} or {least})")
