"""Dashboard of the traffic of haproxy."""

from cluster_cli.services.monitoring.dashboards.panel import Dashboard, Panel, Query, Row, Variable, query

OF = '{proxy=~"$proxy"}'
ANSWERS = "sum by (proxy) (rate(haproxy_backend_http_responses_total{{{}}}[$__rate_interval]))"
A_WEEK = "it needs a week of data"


def rate(name: str) -> str:
    """Return PromQL for the rate of a counter, over all load balancers."""
    return f"sum by (proxy) (rate(haproxy_{name}{OF}[$__rate_interval]))"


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
                    "Requests per second by backend, including the probes of monitoring nodes.",
                    unit="reqps",
                ),
                Panel(
                    "Responses",
                    query(
                        f"sum by (code) (rate(haproxy_backend_http_responses_total{OF}[$__rate_interval]))",
                        "{{code}}",
                    ),
                    "Responses per second by class of status.",
                    unit="reqps",
                    stacked=True,
                ),
                Panel(
                    "Errors",
                    query(
                        ANSWERS.format('code="5xx",proxy=~"$proxy"')
                        + " / ("
                        + ANSWERS.format('proxy=~"$proxy"')
                        + " > 0)",
                        "{{proxy}}",
                    ),
                    "Share of responses with a status of 500 or more.",
                    unit="percentunit",
                    may_be_empty="there may be no requests",
                ),
                Panel(
                    "Response time",
                    query(f"max by (proxy) (haproxy_backend_response_time_average_seconds{OF})", "{{proxy}}"),
                    "Mean of the last 1024 requests to a backend's servers.",
                    unit="s",
                ),
                Panel(
                    "Requests compared with other days",
                    (
                        Query(f"proxy:requests:rate{OF}", "{{proxy}} now"),
                        Query(f"proxy:requests:usual{OF}", "{{proxy}} at this hour of other days"),
                    ),
                    "The values that alert TrafficUnusual compares.",
                    unit="reqps",
                    may_be_empty=A_WEEK,
                ),
                Panel(
                    "Response time compared with other days",
                    (
                        Query(f"proxy:latency:rate{OF}", "{{proxy}} now"),
                        Query(f"proxy:latency:usual{OF}", "{{proxy}} at this hour of other days"),
                    ),
                    "The values that alert AnswersSlower compares.",
                    unit="s",
                    may_be_empty=A_WEEK,
                ),
            ),
        ),
        Row(
            "Sessions",
            (
                Panel(
                    "Sessions",
                    query(
                        f"sum by (instance, proxy) (haproxy_frontend_current_sessions{OF})",
                        "{{instance}} {{proxy}}",
                    ),
                    "Current connections of clients to a frontend.",
                ),
                Panel(
                    "Connections in use",
                    query(
                        "sum by (instance) (haproxy_frontend_current_sessions)"
                        " / max by (instance) (haproxy_frontend_limit_sessions)",
                        "{{instance}}",
                    ),
                    "Share of the maximum number of connections.",
                    unit="percentunit",
                    highest=1,
                ),
                Panel(
                    "Queue",
                    query(
                        f"sum by (instance, proxy) (haproxy_backend_current_queue{OF})", "{{instance}} {{proxy}}"
                    ),
                    "Requests that wait for a free server.",
                ),
                Panel(
                    "Network traffic",
                    (
                        Query(rate("frontend_bytes_in_total"), "{{proxy}} received"),
                        Query(rate("frontend_bytes_out_total"), "{{proxy}} sent"),
                    ),
                    "Bytes per second from and to clients, by frontend.",
                    unit="Bps",
                ),
            ),
        ),
        Row(
            "Servers",
            (
                Panel(
                    "Sessions by server",
                    query(f"sum by (proxy, server) (haproxy_server_current_sessions{OF})", "{{proxy}}/{{server}}"),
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
                        f" (rate(haproxy_server_check_failures_total{OF}[$__rate_interval]))",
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
    needs="haproxy",
)
