"""Define the dashboard that shows how the frontends respond to probes from the monitoring nodes."""

from cluster_cli.contract.dashboards import YES_NO, Dashboard, Panel, Row, Variable, query
from cluster_cli.contract.probes import node_probes
from cluster_cli.topology.model import Topology

SELECTOR = '{balancer=~"$balancer",frontend=~"$frontend"}'  # filters by the dashboard's variables
GROUP_LABELS, LEGEND = "(balancer, frontend, address)", "{{balancer}}/{{frontend}} {{address}}"


def has_probes(topology: Topology) -> bool:
    """Return whether a monitoring node probes a frontend."""
    return topology.monitoring is not None and any(
        node_probes(topology, node) for node in topology.monitoring.nodes
    )


CLIENTS = Dashboard(
    "clients",
    "Frontends",
    "Results of the probes that the monitoring nodes send to every frontend address.",
    (
        Row(
            "Responses",
            (
                Panel(
                    "Successful probes",
                    query(f"min by {GROUP_LABELS} (probe_success{SELECTOR})", LEGEND),
                    "Whether all monitoring nodes got the expected response.",
                    "states",
                    width=24,
                    value_texts=YES_NO,
                    limits=(1, 0.5),
                ),
                Panel(
                    "Availability",
                    query(f"avg by {GROUP_LABELS} (avg_over_time(probe_success{SELECTOR}[$__range]))"),
                    "Share of successful probes in the displayed time range.",
                    "table",
                    unit="percentunit",
                    limits=(0.9999, 0.99),
                ),
                Panel(
                    "Response time",
                    query(f"max by {GROUP_LABELS} (probe_duration_seconds{SELECTOR})", LEGEND),
                    "Duration of a probe, from the name lookup to the last byte.",
                    unit="s",
                ),
                Panel(
                    "Phases of a request",
                    query(f"avg by (phase) (probe_http_duration_seconds{SELECTOR})", "{{phase}}"),
                    "Mean duration of each phase of HTTP probes.",
                    unit="s",
                    stacked=True,
                    empty_reason="all frontends may be in TCP mode",
                ),
                Panel(
                    "HTTP status",
                    query(f"max by {GROUP_LABELS} (probe_http_status_code{SELECTOR})", LEGEND),
                    "HTTP status of the response, or 0 if there was no response.",
                    empty_reason="all frontends may be in TCP mode",
                ),
            ),
        ),
        Row(
            "Certificates",
            (
                Panel(
                    "Time until expiry",
                    query(f"min by {GROUP_LABELS} (probe_ssl_earliest_cert_expiry{SELECTOR} - time())"),
                    "Time until the earliest expiry of any certificate in the chain that the frontend presents.",
                    "table",
                    unit="s",
                    limits=(14 * 86400, 7 * 86400),
                    empty_reason="a cluster may have no frontend with TLS",
                ),
            ),
        ),
    ),
    (
        Variable("balancer", "Balancer", "probe_success", "balancer"),
        Variable("frontend", "Frontend", "probe_success", "frontend"),
    ),
    applies=has_probes,
)
