"""Define the topology's `monitoring` section, which sets the nodes, targets, alerts and alert receivers."""

from typing import Annotated, Any, Literal

from pydantic import BeforeValidator, Field, PlainSerializer, WithJsonSchema

from cluster_cli.topology.backup_choice import BackupChoice
from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.fields import (
    DAY,
    HOUR,
    SECOND,
    DurationRange,
    FilePath,
    HostName,
    Name,
    Port,
    SecretName,
    TextFormat,
    Url,
    UrlPath,
    duration_text,
)

# These are the programs' default ports (see "Default port allocations" in the Prometheus wiki).
PROMETHEUS_PORT, ALERTMANAGER_PORT, GOSSIP_PORT = 9090, 9093, 9094
GRAFANA_PORT = 3000  # see "http_port" in Grafana's documentation
NODE_PORT, BALANCER_PORT, DATABASE_SERVER_PORT, PROBER_PORT = 9100, 9101, 9104, 9115
MONITORING_ACCOUNT = "prometheus"  # the account that monitoring uses on the nodes and in databases

Severity = Literal["critical", "warning"]
CRITICAL: Severity = "critical"
Interval = Annotated[int, DurationRange("1s", "5m"), PlainSerializer(duration_text)]
AlertDelay = Annotated[int, DurationRange("2s", "1h"), PlainSerializer(duration_text)]
Retention = Annotated[int, DurationRange("1h", "400d"), PlainSerializer(duration_text)]
ClockOffset = Annotated[int, DurationRange("1ms", "10s"), PlainSerializer(duration_text)]
Latency = Annotated[int, DurationRange("10ms", "5m"), PlainSerializer(duration_text)]
ForecastPeriod = Annotated[int, DurationRange("6h", "7d"), PlainSerializer(duration_text)]
Percent = Annotated[int, Field(ge=1, le=99, strict=True)]
MailAddress = Annotated[
    str,
    TextFormat(r"[A-Za-z0-9._%+-]+@[A-Za-z0-9.-]+", "a mail address", "such as ops@example.com", 254),
    Field(json_schema_extra={"examples": ["ops@example.com"]}),
]
PageUrl = Annotated[
    str,
    TextFormat(
        r"https?://[A-Za-z0-9._~:/?@!&()*+,=%\[\]-]+",
        "a URL",
        'without "#", such as https://wiki.example.com/runbooks',
    ),
]
LabelName = Annotated[
    str, TextFormat(r"[A-Za-z][A-Za-z0-9_]*", "the name of a label", 'letters, digits and "_", such as team')
]
Integration = Annotated[
    str, TextFormat(r"[a-z0-9]+_configs", "a kind of receiver of Alertmanager", "such as pagerduty_configs")
]
Settings = Annotated[dict[str, Any], WithJsonSchema({"type": "object"})]


def as_list(value: object) -> object:
    """Return a single text as a list with one entry, and any other value unchanged."""
    return [value] if isinstance(value, str) else value


MailAddresses = Annotated[
    tuple[MailAddress, ...],
    Field(min_length=1),
    BeforeValidator(
        as_list, json_schema_input_type=MailAddress | Annotated[list[MailAddress], Field(min_length=1)]
    ),
]


class Webhook(Model):
    """A URL that receives alerts as JSON (see "webhook_config" in Alertmanager's documentation)."""

    url: Url | None = Field(default=None, description="URL that receives the alerts.")
    url_secret: SecretName | None = Field(
        default=None, description="Name of the secret with the URL. Set this field instead of `url`."
    )
    token: SecretName | None = Field(
        default=None, description="Name of the secret with a bearer token (RFC 6750)."
    )


class Email(Model):
    """Mailboxes that receive alerts."""

    to: MailAddresses = Field(description="Address of the recipient, or a list of addresses.")
    sender: MailAddress = Field(description="Address of the sender.")
    server: HostName = Field(description="Mail server.")
    port: Port = Field(default=587, description="Submission port of the mail server (RFC 6409).")
    user: str | None = Field(default=None, description="User name with which to log in to the mail server.")
    password: SecretName | None = Field(default=None, description="Name of the secret with the user's password.")
    tls: bool = Field(default=True, description="Whether TLS is required.")


class Slack(Model):
    """A channel in Slack, or in a service that accepts Slack's incoming webhooks."""

    url_secret: SecretName = Field(description="Name of the secret with the URL of the incoming webhook.")
    channel: str | None = Field(
        default=None, description='Channel or user, such as "#ops". Default: the channel of the webhook.'
    )


class Receiver(Model):
    """A destination that is notified when an alert fires, and when it resolves."""

    webhook: Webhook | None = Field(default=None, description="A URL that receives alerts.")
    email: Email | None = Field(default=None, description="Mailboxes that receive alerts.")
    slack: Slack | None = Field(default=None, description="A channel in Slack that receives alerts.")
    config: (
        Annotated[dict[Integration, Annotated[tuple[Settings, ...], Field(min_length=1)]], Field(min_length=1)]
        | None
    ) = Field(
        default=None,
        description="Any other receiver, in Alertmanager's own format, such as `pagerduty_configs`. Write "
        "`{secret: NAME}` in place of each key, token or password.",
    )
    severities: Annotated[tuple[Severity, ...], Field(min_length=1)] = Field(
        default=("critical", "warning"),
        description="Severities of the alerts that are sent to this receiver. Your own alerts count as `warning` "
        "unless their label `severity` is `critical`.",
    )
    repeat: Annotated[int, DurationRange("1m", "7d"), PlainSerializer(duration_text)] = Field(
        default=4 * HOUR, description="Interval at which notifications are repeated while an alert fires."
    )


def none_as_empty(value: object) -> object:
    """Return no receivers for the word `none`, and any other value unchanged."""
    return {} if value == "none" else value


Receivers = Annotated[
    dict[Name, Receiver],
    BeforeValidator(none_as_empty, json_schema_input_type=dict[Name, Receiver] | Literal["none"]),
]


class TargetTls(Model):
    """How Prometheus checks the certificate of a target."""

    authority: FilePath | None = Field(
        default=None, description="File with the certificate of the target's CA. Default: the system's CAs."
    )
    name: HostName | None = Field(
        default=None, description="Name that the certificate must have. Default: the node's address."
    )


class ScrapeTarget(Model):
    """A program of your own that serves metrics. The firewall lets the monitoring nodes connect to it."""

    nodes: NodeList = Field(description="Nodes on which the program runs.")
    port: Port = Field(description="Port of the metrics, at the node's management address.")
    path: UrlPath = Field(default="/metrics", description="Path of the metrics, with or without a query.")
    labels: dict[LabelName, str] = Field(default={}, description="Labels that are added to all its metrics.")
    tls: TargetTls | None = Field(default=None, description="Use HTTPS. Default: HTTP.")
    token: SecretName | None = Field(
        default=None, description="Name of the secret with a bearer token (RFC 6750). It needs `tls`."
    )


class Thresholds(Model):
    """Alert thresholds."""

    disk_percent: Percent = Field(
        default=85,
        description="A warning fires if a file system has used more than this percentage of its space or inodes. "
        "A critical alert fires if the used space exceeds the midpoint between this value and 100.",
    )
    memory_percent: Percent = Field(
        default=90, description="An alert fires if a node uses more than this percentage of its memory."
    )
    clock_offset: ClockOffset = Field(
        default=100, description="An alert fires if a node's clock offset exceeds this time."
    )
    error_percent: Percent = Field(
        default=5,
        description="An alert fires if more than this percentage of a backend's responses are server errors "
        "(5xx).",
    )
    latency: Latency = Field(
        default=1000,
        description="An alert fires if the mean response time of a backend's servers exceeds this time.",
    )
    connections_percent: Percent = Field(
        default=85,
        description="An alert fires if a load balancer or a database uses more than this percentage of its "
        "connection limit.",
    )
    ahead: ForecastPeriod = Field(
        default=DAY,
        description="Forecast period. An alert fires if a resource, such as disk space, will run out within this "
        "period at its recent rate of change. That rate is measured over a quarter of the period: the last 6 "
        "hours for a period of one day. Connections and sessions change faster than disk space, so their "
        "forecast period is a sixth of this value.",
    )


class Grafana(Model):
    """Dashboards in Grafana. Debian has no Grafana package, so you must provide a repository that has it."""

    nodes: Annotated[NodeList, Field(max_length=4)] | None = Field(
        default=None, description="Nodes that serve Grafana. Default: the monitoring nodes."
    )
    repository: Name | None = Field(
        default=None,
        description="Name of the repository in `system.repositories` that has the Grafana package. The "
        "repository is used only for that package, and only on the nodes that serve Grafana. Default: Grafana is "
        "installed from the repositories that the nodes already use.",
    )
    backup: BackupChoice = None


class Monitoring(Model):
    """Monitoring nodes collect the metrics of all nodes and evaluate the alerts."""

    nodes: Annotated[NodeList, Field(max_length=4)] = Field(
        description="Monitoring nodes. Each of them stores all metrics and evaluates all alerts, but every "
        "notification is sent only once."
    )
    interval: Interval = Field(default=15_000, description="Interval at which metrics are collected.")
    patience: AlertDelay = Field(
        default=60_000,
        description="How long an urgent problem must last before an alert fires. A problem that is not urgent "
        "must last five times as long.",
    )
    retention: Retention = Field(default=15 * DAY, description="How long metrics are kept.")
    retention_gigabytes: Annotated[int, Field(ge=1, le=100_000, strict=True)] | None = Field(
        default=None,
        description="Maximum disk space for metrics. The oldest metrics are removed first. Default: no limit.",
    )
    targets: dict[Name, ScrapeTarget] = Field(
        default={}, description="Your own programs whose metrics are collected, by the name of their job."
    )
    rules: tuple[FilePath, ...] = Field(
        default=(), description="Files with your own alerting and recording rules, in Prometheus's format."
    )
    receivers: Receivers = Field(
        default={},
        description="Receivers of notifications. Only a lab may omit this field. With `none`, alerts appear only "
        "in `cluster alerts` and `cluster status`.",
    )
    runbooks: PageUrl | None = Field(
        default=None,
        description="URL of your own copy of the runbooks, to which notifications link. Default: the page on the "
        "monitoring node, which needs a browser certificate.",
    )
    thresholds: Thresholds = Field(default_factory=Thresholds, description="Alert thresholds.")
    grafana: Grafana | None = Field(
        default=None, description="Dashboards in Grafana, in addition to the status page."
    )

    @property
    def interval_seconds(self) -> int:
        """Return the interval at which metrics are collected, in seconds."""
        return self.interval // SECOND

    @property
    def grafana_nodes(self) -> tuple[str, ...]:
        """Return the nodes that serve Grafana. The result is empty if Grafana is not configured."""
        return (self.grafana.nodes or self.nodes) if self.grafana else ()
