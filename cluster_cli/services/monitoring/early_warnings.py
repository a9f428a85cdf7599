"""Define the alerts about trends: resources that will run out, and traffic that differs from previous days.

An alert about a resource needs more than a falling trend. Two more conditions must hold. First, less than half of
the resource must be free. Second, the free amount must have fallen to less than 90 % of yesterday's minimum. The
second condition prevents alerts about regular changes, such as log rotation, and about resources that have no
history yet.
"""

from collections.abc import Iterator

from cluster_cli.contract.alerts import NON_URGENT_FACTOR, Alert, RecordingRule, rate_window, urgent_seconds
from cluster_cli.contract.probes import max_probe_rate
from cluster_cli.contract.same_backends import add_balancer_label, backend_phrase, has_ambiguous_names
from cluster_cli.topology.databases import Database
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring

DAY, HOUR, HALF_HOUR, MINUTE = 86400, 3600, 1800, 60
# The forecast time is how far an alert looks ahead. The trend is measured over the recent past, for a period of
# the forecast time divided by this number.
TREND_DIVISOR = 4
# Connections and sessions change faster than disk usage, so their forecast time is divided by this.
FAST_DIVISOR = 6
# The limits for the two conditions in the module's docstring. An alert fires only if the free amount is less than
# 50 % of the whole resource, and also less than 90 % of the lowest earlier free amount.
MAX_FREE_PERCENT, NEW_LOW_FRACTION = 50, 0.9
COMPARED_DAYS, MIN_DAYS = 7, 6  # how many previous days are compared, and how many of them must have data
MAX_ZSCORE = 4  # a value is unusual if it is more than this many standard deviations from the mean
# If the values of the previous days are nearly equal, this fraction of their mean replaces the standard deviation.
MIN_STDDEV_FRACTION = 0.1
MIN_FACTOR = 2  # an unusual value must also be more than twice the mean, or less than half of it
MIN_REQUEST_RATE = 1  # requests per second; lower rates vary too much to be compared
BY_BACKEND = "by (balancer, proxy)"
NOISE_DIVISOR = 10  # lag and latency are ignored while they are below a tenth of their limits


def exhaustion_expr(free: str, total: str, seconds: int, *, step: int = 0) -> str:
    """Return PromQL for resources that will run out within `seconds` if the recent trend continues.

    `free` and `total` are PromQL expressions. The trend is measured during the last `seconds / TREND_DIVISOR`
    seconds.
    """
    trend_seconds, history_seconds = seconds // TREND_DIVISOR, max(seconds, DAY)
    window = f"[{trend_seconds}s:{step}s]" if step else f"[{trend_seconds}s]"
    lowest = f"min_over_time({free}[{history_seconds}s:{10 * MINUTE}s] offset {trend_seconds}s)"
    return (
        f"predict_linear({free}{window}, {seconds}) < 0"
        f" and min_over_time({free}{window}) < {NEW_LOW_FRACTION} * {lowest}"
        f" and 100 * {free} / {total} < {MAX_FREE_PERCENT}"
    )


def exhaustion_alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about resources that will run out soon."""
    not_urgent, forecast = NON_URGENT_FACTOR * urgent_seconds(monitoring), monitoring.thresholds.ahead // SECOND
    slow_seconds, fast_seconds = forecast, forecast // FAST_DIVISOR
    slow_text, fast_text = (f"{seconds / HOUR:g} h" for seconds in (slow_seconds, fast_seconds))
    yield Alert(
        "DiskFillsSoon",
        exhaustion_expr("node_filesystem_avail_bytes", "node_filesystem_size_bytes", slow_seconds),
        "warning",
        f"<mountpoint> on <instance> will be full in {slow_text} at the current rate",
        not_urgent,
    )
    yield Alert(
        "InodesFillSoon",
        exhaustion_expr("node_filesystem_files_free", "node_filesystem_files", slow_seconds),
        "warning",
        f"<mountpoint> on <instance> will have no inodes left in {slow_text} at the current rate",
        not_urgent,
    )
    if topology.databases:
        limit = "mysql_global_variables_max_connections"
        yield Alert(
            "DatabaseConnectionsEndSoon",
            exhaustion_expr(
                f"({limit} - mysql_global_status_threads_connected)", limit, fast_seconds, step=MINUTE
            ),
            "warning",
            f"the database server on <instance> will run out of connections in {fast_text} at the current rate",
            not_urgent,
        )
    if any(balancer.engine == "haproxy" for balancer in topology.load_balancers.values()):
        limit = "haproxy_frontend_limit_sessions"
        yield Alert(
            "FrontendSessionsEndSoon",
            exhaustion_expr(f"({limit} - haproxy_frontend_current_sessions)", limit, fast_seconds, step=MINUTE),
            "warning",
            f"frontend <proxy> on <instance> will reach its session limit in {fast_text} at the current rate",
            not_urgent,
        )
    lag_exprs = [
        growing_lag_expr(name, database, slow_seconds)
        for name, database in topology.databases.items()
        if database.mode == "replication"
    ]
    if lag_exprs:
        yield Alert(
            "ReplicationDrifting",
            " or ".join(lag_exprs),
            "warning",
            "<instance> is <duration> behind the primary of database <database>, and will exceed `max_lag` "
            f"in {slow_text} at the current rate",
            not_urgent,
        )


def growing_lag_expr(name: str, database: Database, seconds: int) -> str:
    """Return PromQL for replicas whose lag is still below `max_lag`, but grows steadily and will exceed it."""
    # Delayed nodes are left out, because their lag goes up and down.
    not_delayed = f',instance!~"{"|".join(database.delayed)}"' if database.delayed else ""
    lag, trend_seconds = (
        f'cluster_database_lag_seconds{{database="{name}"{not_delayed}}}',
        seconds // TREND_DIVISOR,
    )
    max_lag = max(1, database.max_lag // SECOND)
    return (
        f"{lag} <= {max_lag} and predict_linear({lag}[{trend_seconds}s], {seconds}) > {max_lag}"
        f" and min_over_time({lag}[{trend_seconds // FAST_DIVISOR}s]) > {max(1, max_lag / NOISE_DIVISOR):g}"
        f" and {lag} offset {trend_seconds}s >= 0"
    )


def unusual_traffic_rules(topology: Topology, monitoring: Monitoring) -> Iterator[Alert | RecordingRule]:
    """Yield the alerts about traffic and response times that differ from the same hour on the last seven days."""
    if not any(balancer.engine == "haproxy" for balancer in topology.load_balancers.values()):
        return
    window, not_urgent, limit = (
        rate_window(monitoring),
        NON_URGENT_FACTOR * urgent_seconds(monitoring),
        monitoring.thresholds.latency / SECOND,
    )
    requests = f"rate(haproxy_backend_http_requests_total[{window}])"
    latency = f"avg_over_time(haproxy_backend_response_time_average_seconds[{window}])"
    # Add the label `balancer` only if it is needed to tell apart backends that have the same name. Adding a label
    # starts a new series, which lacks the stored history that the comparison with previous days needs.
    if has_ambiguous_names(topology):
        requests, latency = add_balancer_label(topology, requests), add_balancer_label(topology, latency)
    backend = backend_phrase(topology)
    yield RecordingRule("proxy:requests:rate", f"sum {BY_BACKEND} ({requests})")
    yield from comparison_rules("proxy:requests")
    yield RecordingRule(
        "proxy:latency:rate",
        f"max {BY_BACKEND} ({latency}) and proxy:requests:rate > {max_probe_rate(topology):g}",
    )
    yield from comparison_rules("proxy:latency")
    ratio = "proxy:requests:rate / proxy:requests:usual"
    yield Alert(
        "TrafficUnusual",
        f"({ratio} > {MIN_FACTOR} or {ratio} < {1 / MIN_FACTOR}) and abs(proxy:requests:zscore) > {MAX_ZSCORE}"
        f" and proxy:requests:usual > {MIN_REQUEST_RATE}",
        "warning",
        f"{backend} gets <value> times as many requests as at this hour on previous days",
        not_urgent,
    )
    yield Alert(
        "AnswersSlower",
        f"proxy:latency:rate > {limit / NOISE_DIVISOR:g} <= {limit:g} and proxy:latency:zscore > {MAX_ZSCORE}"
        f" and proxy:latency:rate > {MIN_FACTOR} * proxy:latency:usual",
        "warning",
        f"the servers of {backend} take <duration> to answer, far longer than at this hour on previous days",
        not_urgent,
    )


def comparison_rules(metric: str) -> Iterator[RecordingRule]:
    """Yield the recording rules that compare a value with its values at the same hour on previous days.

    The z-score is the distance of the value from the mean of those days, in population standard deviations.
    """
    hour, earlier, usual, spread = (f"{metric}:{suffix}" for suffix in ("hour", "earlier", "usual", "spread"))
    days = (
        f'label_replace({hour} offset {day * DAY - HALF_HOUR}s, "day", "{day}", "", "")'
        for day in range(1, COMPARED_DAYS + 1)
    )
    min_stddev = f"{MIN_STDDEV_FRACTION} * {usual}"
    yield RecordingRule(hour, f"avg_over_time({metric}:rate[1h])")
    yield RecordingRule(earlier, " or ".join(days))
    yield RecordingRule(usual, f"avg {BY_BACKEND} ({earlier}) and count {BY_BACKEND} ({earlier}) >= {MIN_DAYS}")
    yield RecordingRule(spread, f"stddev {BY_BACKEND} ({earlier})")
    yield RecordingRule(
        f"{metric}:zscore", f"({metric}:rate - {usual}) / ({spread} > {min_stddev} or {min_stddev})"
    )
