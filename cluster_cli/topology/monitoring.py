"""The section `monitoring` of the topology: monitoring nodes, thresholds and receivers of notifications."""

from typing import Annotated, Literal

from pydantic import Field, PlainSerializer

from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.fields import (
    DAY,
    HOUR,
    SECOND,
    HostName,
    Name,
    Port,
    SecretName,
    Span,
    TextFormat,
    Url,
    duration_text,
)

# Usual ports of these programs (the Prometheus wiki, "Default port allocations").
PROMETHEUS_PORT, ALERTMANAGER_PORT, GOSSIP_PORT = 9090, 9093, 9094
GRAFANA_PORT = 3000  # Grafana's documentation, "http_port"
NODE_PORT, BALANCER_PORT, DATABASE_SERVER_PORT, PROBER_PORT = 9100, 9101, 9104, 9115
MONITORING_ACCOUNT = "prometheus"  # the account of monitoring on the nodes and in databases

Severity = Literal["critical", "warning"]
CRITICAL: Severity = "critical"
Interval = Annotated[int, Span("1s", "5m"), PlainSerializer(duration_text)]
Patience = Annotated[int, Span("2s", "1h"), PlainSerializer(duration_text)]
Retention = Annotated[int, Span("1h", "400d"), PlainSerializer(duration_text)]
Offset = Annotated[int, Span("1ms", "10s"), PlainSerializer(duration_text)]
Latency = Annotated[int, Span("10ms", "5m"), PlainSerializer(duration_text)]
Ahead = Annotated[int, Span("6h", "7d"), PlainSerializer(duration_text)]
Percent = Annotated[int, Field(ge=1, le=99, strict=True)]
MailAddress = Annotated[
    str,
    TextFormat(r"[A-Za-z0-9._%+-]+@[A-Za-z0-9.-]+", "a mail address", "such as ops@example.com", 254),
    Field(json_schema_extra={"examples": ["ops@example.com"]}),
]


class Webhook(Model):
    """A URL that receives alerts as JSON (Alertmanager's documentation, "webhook_config")."""

    url: Url | None = Field(default=None, description="URL that receives the alerts.")
    url_secret: SecretName | None = Field(
        default=None, description="Name of the secret with the URL, instead of `url`."
    )
    token: SecretName | None = Field(
        default=None, description="Name of the secret with a bearer token (RFC 6750)."
    )


class Email(Model):
    """A mailbox that receives alerts."""

    to: MailAddress = Field(description="Address of the recipient.")
    sender: MailAddress = Field(description="Address of the sender.")
    server: HostName = Field(description="Mail server.")
    port: Port = Field(default=587, description="Submission port of the mail server (RFC 6409).")
    user: str | None = Field(default=None, description="User name at the mail server.")
    password: SecretName | None = Field(default=None, description="Name of the secret with the user's password.")
    tls: bool = Field(default=True, description="Whether TLS is required.")


class Receiver(Model):
    """A webhook or a mailbox that is notified when an alert fires, and when it resolves."""

    webhook: Webhook | None = Field(default=None, description="A URL that receives alerts.")
    email: Email | None = Field(default=None, description="A mailbox that receives alerts.")
    severities: Annotated[tuple[Severity, ...], Field(min_length=1)] = Field(
        default=("critical", "warning"), description="Severities of the alerts that are sent to this receiver."
    )
    repeat: Annotated[int, Span("1m", "7d"), PlainSerializer(duration_text)] = Field(
        default=4 * HOUR, description="Interval at which notifications are repeated while an alert fires."
    )


class Thresholds(Model):
    """Thresholds of alerts."""

    disk_percent: Percent = Field(
        default=85,
        description="Percentage of used space or inodes of a file system that causes a warning. The alert for "
        "used space becomes critical halfway between this value and 100.",
    )
    memory_percent: Percent = Field(
        default=90, description="Percentage of a node's memory in use above which an alert fires."
    )
    clock_offset: Offset = Field(default=100, description="Clock offset above which an alert fires.")
    error_percent: Percent = Field(
        default=5,
        description="Percentage of server errors (5xx) among a backend's responses above which an alert fires.",
    )
    latency: Latency = Field(
        default=1000, description="Mean response time of a backend's servers above which an alert fires."
    )
    connections_percent: Percent = Field(
        default=85,
        description="Percentage of the connection limit of a load balancer or database above which an "
        "alert fires.",
    )
    ahead: Ahead = Field(
        default=DAY,
        description="An alert fires if a resource is forecast to run out within this time. The forecast uses the "
        "trend over a quarter of this time. Connections and sessions change faster, so a sixth of this time "
        "applies to them.",
    )


class Grafana(Model):
    """Dashboards in Grafana. Debian has no Grafana package, so you must provide a repository that has it."""

    nodes: Annotated[NodeList, Field(max_length=4)] | None = Field(
        default=None, description="Nodes that serve Grafana. Default: the monitoring nodes."
    )
    repository: Name | None = Field(
        default=None,
        description="Name of the repository in `system.repositories` that has the Grafana package. It is used "
        "only for that package, and only on the nodes that serve Grafana. Default: the package sources of "
        "the nodes.",
    )


class Monitoring(Model):
    """Metrics and alerts of all nodes, on monitoring nodes."""

    nodes: Annotated[NodeList, Field(max_length=4)] = Field(
        description="Monitoring nodes. Each has all metrics and evaluates all alerts; notifications are sent once."
    )
    interval: Interval = Field(default=15_000, description="Interval at which metrics are collected.")
    patience: Patience = Field(
        default=60_000,
        description="How long an urgent problem must last before an alert fires. A problem that is not urgent "
        "must last five times as long.",
    )
    retention: Retention = Field(default=15 * DAY, description="How long metrics are kept.")
    retention_gigabytes: Annotated[int, Field(ge=1, le=100_000, strict=True)] | None = Field(
        default=None, description="Maximum disk space for metrics; the oldest are removed. Default: no limit."
    )
    receivers: dict[Name, Receiver] = Field(
        default={},
        description="Receivers of notifications. Without any, only `cluster alerts` and `cluster status` show "
        "alerts.",
    )
    thresholds: Thresholds = Field(default_factory=Thresholds, description="Thresholds of alerts.")
    grafana: Grafana | None = Field(default=None, description="Dashboards in Grafana, besides the status page.")

    @property
    def interval_seconds(self) -> int:
        """Return the interval at which metrics are collected."""
        return self.interval // SECOND

    @property
    def grafana_nodes(self) -> tuple[str, ...]:
        """Return the nodes that serve Grafana; none if it is not configured."""
        return (self.grafana.nodes or self.nodes) if self.grafana else ()
