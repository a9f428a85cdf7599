"""Define the dashboard that shows haproxy's traffic."""

from cluster_cli.contract.dashboards import Dashboard, Panel, Query, Row, Variable, query

SELECTOR = '{proxy=~"$proxy"}'
RESPONSE_RATE = "sum by (proxy) (rate(haproxy_backend_http_responses_total{{{}}}[$__rate_interval]))"
NEEDS_WEEK_OF_DATA = "the comparison needs a week of data"


def rate(name: str) -> str:
    """Return PromQL for the per-second rate of a counter, summed across all load balancers."""
    return f"sum by (proxy) (rate(haproxy_{name}{SELECTOR}[$__rate_interval]))"


HAPROXY = Dashboard(
    "haproxy",
    "haproxy",
    "Requests, sessions and backend servers in haproxy.",
    (
        Row(
            "Requests",
            (
                Panel(
                    "Requests",
                    query(rate("backend_http_requests_total"), "{{proxy}}"),
                    "Requests per second by backend, including probes from the monitoring nodes.",
                    unit="reqps",
                ),
                Panel(
                    "Responses",
                    query(
                        f"sum by (code) (rate(haproxy_backend_http_responses_total{SELECTOR}[$__rate_interval]))",
                        "{{code}}",
                    ),
                    "Responses per second by HTTP status class.",
                    unit="reqps",
                    stacked=True,
                ),
                Panel(
                    "Errors",
                    query(
                        RESPONSE_RATE.format('code="5xx",proxy=~"$proxy"')
                        + " / ("
                        + RESPONSE_RATE.format('proxy=~"$proxy"')
                        + " > 0)",
                        "{{proxy}}",
                    ),
                    "Share of responses with a status of 500 or more.",
                    unit="percentunit",
                    empty_reason="there may be no requests",
                ),
                Panel(
                    "Response time",
                    query(
                        f"max by (proxy) (haproxy_backend_response_time_average_seconds{SELECTOR})", "{{proxy}}"
                    ),
                    "Mean response time of a backend's servers for the last 1024 requests.",
                    unit="s",
                ),
                Panel(
                    "Requests compared with previous days",
                    (
                        Query(f"proxy:requests:rate{SELECTOR}", "{{proxy}} now"),
                        Query(f"proxy:requests:usual{SELECTOR}", "{{proxy}} at this hour on previous days"),
                    ),
                    "The values that the `TrafficUnusual` alert compares.",
                    unit="reqps",
                    empty_reason=NEEDS_WEEK_OF_DATA,
                ),
                Panel(
                    "Response time compared with previous days",
                    (
                        Query(f"proxy:latency:rate{SELECTOR}", "{{proxy}} now"),
                        Query(f"proxy:latency:usual{SELECTOR}", "{{proxy}} at this hour on previous days"),
                    ),
                    "The values that the `AnswersSlower` alert compares.",
                    unit="s",
                    empty_reason=NEEDS_WEEK_OF_DATA,
                ),
            ),
        ),
        Row(
            "Sessions",
            (
                Panel(
                    "Sessions",
                    query(
                        f"sum by (instance, proxy) (haproxy_frontend_current_sessions{SELECTOR})",
                        "{{instance}} {{proxy}}",
                    ),
                    "Current client connections to each frontend.",
                ),
                Panel(
                    "Connections in use",
                    query(
                        "sum by (instance) (haproxy_frontend_current_sessions)"
                        " / max by (instance) (haproxy_frontend_limit_sessions)",
                        "{{instance}}",
                    ),
                    "Open connections as a share of the connection limit.",
                    unit="percentunit",
                    scale_max=1,
                ),
                Panel(
                    "Queue",
                    query(
                        f"sum by (instance, proxy) (haproxy_backend_current_queue{SELECTOR})",
                        "{{instance}} {{proxy}}",
                    ),
                    "Requests that wait for a free server.",
                ),
                Panel(
                    "Network traffic",
                    (
                        Query(rate("frontend_bytes_in_total"), "{{proxy}} received"),
                        Query(rate("frontend_bytes_out_total"), "{{proxy}} sent"),
                    ),
                    "Bytes per second exchanged with clients, by frontend.",
                    unit="Bps",
                ),
            ),
        ),
        Row(
            "Servers",
            (
                Panel(
                    "Sessions by server",
                    query(
                        f"sum by (proxy, server) (haproxy_server_current_sessions{SELECTOR})",
                        "{{proxy}}/{{server}}",
                    ),
                    "Current sessions of each server, from all load balancers.",
                ),
                Panel(
                    "Server errors",
                    (
                        Query(rate("backend_connection_errors_total"), "{{proxy}} connection errors"),
                        Query(rate("backend_response_errors_total"), "{{proxy}} aborted responses"),
                        Query(rate("backend_retry_warnings_total"), "{{proxy}} retries"),
                    ),
                    "Errors and retries per second.",
                    unit="cps",
                ),
                Panel(
                    "Failed health checks",
                    query(
                        "sum by (proxy, server)"
                        f" (rate(haproxy_server_check_failures_total{SELECTOR}[$__rate_interval]))",
                        "{{proxy}}/{{server}}",
                    ),
                    "Failed health checks per second.",
                    unit="cps",
                ),
                Panel(
                    "TLS connections",
                    query(
                        "rate(haproxy_process_ssl_connections_total[$__rate_interval])",
                        "{{instance}}",
                    ),
                    "New TLS connections per second.",
                    unit="cps",
                ),
            ),
        ),
    ),
    (Variable("proxy", "Frontend or backend", "haproxy_backend_status", "proxy"),),
    applies=lambda topology: any(balancer.engine == "haproxy" for balancer in topology.load_balancers.values()),
)
