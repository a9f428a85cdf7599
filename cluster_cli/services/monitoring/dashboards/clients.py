"""Dashboard of frontends, from the probes of monitoring nodes."""

from cluster_cli.services.monitoring.dashboards.panel import YES_NO, Dashboard, Panel, Row, Variable, query

OF = '{balancer=~"$balancer",frontend=~"$frontend"}'  # selects what the dashboard's variables choose
BY, NAMED = "(balancer, frontend, address)", "{{balancer}}/{{frontend}} {{address}}"

CLIENTS = Dashboard(
    "clients",
    "Frontends",
    "Probes of every address of every frontend, sent by the monitoring nodes.",
    (
        Row(
            "Responses",
            (
                Panel(
                    "Successful probes",
                    query(f"min by {BY} (probe_success{OF})", NAMED),
                    "Whether all monitoring nodes got the expected response.",
                    "states",
                    width=24,
                    words=YES_NO,
                    limits=(1, 0.5),
                ),
                Panel(
                    "Availability",
                    query(f"avg by {BY} (avg_over_time(probe_success{OF}[$__range]))"),
                    "Share of successful probes in the displayed time range.",
                    "table",
                    unit="percentunit",
                    limits=(0.9999, 0.99),
                ),
                Panel(
                    "Response time",
                    query(f"max by {BY} (probe_duration_seconds{OF})", NAMED),
                    "Duration of a probe, from the name lookup to the last byte.",
                    unit="s",
                ),
                Panel(
                    "Phases of a request",
                    query(f"avg by (phase) (probe_http_duration_seconds{OF})", "{{phase}}"),
                    "Mean duration of each phase of HTTP probes.",
                    unit="s",
                    stacked=True,
                    may_be_empty="a cluster may have frontends of mode tcp only",
                ),
                Panel(
                    "HTTP status",
                    query(f"max by {BY} (probe_http_status_code{OF})", NAMED),
                    "HTTP status of the response; 0 without a response.",
                    may_be_empty="a cluster may have frontends of mode tcp only",
                ),
            ),
        ),
        Row(
            "Certificates",
            (
                Panel(
                    "Time until expiry",
                    query(f"min by {BY} (probe_ssl_earliest_cert_expiry{OF} - time())"),
                    "Time until the first certificate of the served chain expires.",
                    "table",
                    unit="s",
                    limits=(14 * 86400, 7 * 86400),
                    may_be_empty="a cluster may have no frontend with TLS",
                ),
            ),
        ),
    ),
    (
        Variable("balancer", "Balancer", "probe_success", "balancer"),
        Variable("frontend", "Frontend", "probe_success", "frontend"),
    ),
    needs="probes",
)
