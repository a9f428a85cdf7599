"""Define the topology's `logs` section, which sets the receiving nodes, the retention and external systems."""

from typing import Annotated

from pydantic import Field

from cluster_cli.topology.backup_choice import BackupChoice
from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.fields import DAY, FilePath, Name, SecretName, Size, TextFormat, Url
from cluster_cli.topology.log_search import LogRetention, LogSearch

LOGS_PORT = 2514  # for RELP over mutual TLS; RELP has no registered port
Index = Annotated[
    str,
    TextFormat(
        r"[a-z0-9]([a-z0-9_.-]|%[YmdHGV])*",
        "an index",
        'lower-case letters, digits, "_", "-", "." and the date codes %Y, %m and %d, such as cluster-%Y.%m.%d',
    ),
    Field(json_schema_extra={"examples": ["cluster-%Y.%m.%d"]}),
]
Tenant = Annotated[str, TextFormat(r"[A-Za-z0-9!_.*'()-]+", "a tenant", "such as ops", 150)]


class Endpoint(Model):
    """An external system that also receives all logs. It can require a password, an API key or a token."""

    elasticsearch: Url | None = Field(
        default=None,
        description="URL of the Elasticsearch or OpenSearch server to which logs are forwarded. Omit `/_bulk`.",
    )
    loki: Url | None = Field(
        default=None,
        description="URL of the Loki server to which logs are forwarded. Omit `/loki/api/v1/push`.",
    )
    index: Index | None = Field(
        default=None,
        description="Elasticsearch index or data stream. `%Y`, `%m` and `%d` stand for the date of the record "
        "in UTC. Default: `cluster-%Y.%m.%d`.",
    )
    tenant: Tenant | None = Field(default=None, description="Tenant ID, for a multi-tenant Loki installation.")
    ca: FilePath | None = Field(
        default=None,
        description="File with the CA certificate of the endpoint. Default: the CAs that the node trusts.",
    )
    user: str | None = Field(default=None, description="User name with which to log in to the endpoint.")
    password: SecretName | None = Field(default=None, description="Name of the secret with the user's password.")
    api_key: SecretName | None = Field(
        default=None, description="Name of the secret with an Elasticsearch API key, in its encoded form."
    )
    token: SecretName | None = Field(
        default=None, description="Name of the secret with a bearer token (RFC 6750)."
    )

    @property
    def url(self) -> str:
        """Return the URL of the endpoint."""
        return self.elasticsearch or self.loki or ""

    @property
    def kind(self) -> str:
        """Return "elasticsearch" or "loki", which is also the name of the field with the URL."""
        return "elasticsearch" if self.elasticsearch else "loki"

    @property
    def secret(self) -> str | None:
        """Return the name of the secret with the password, the API key or the token, if one is set."""
        return self.password or self.api_key or self.token


class Logs(Model):
    """Central collection of the logs of all nodes."""

    nodes: Annotated[NodeList, Field(max_length=2)] = Field(
        description="Nodes that receive the logs over mutual TLS and store them. Each node keeps its own copy."
    )
    keep: LogRetention = Field(default=30 * DAY, description="How long logs are kept.")
    keep_security: LogRetention = Field(
        default=180 * DAY, description="How long records of logins, sudo and configuration changes are kept."
    )
    keep_size: Size | None = Field(
        default=None,
        description="Maximum disk space for logs on each node that receives them. The oldest logs are removed "
        "first. Records of logins, sudo and configuration changes are removed last. Default: no limit.",
    )
    queue: Size = Field(
        default="1g",
        description="Maximum disk space that a node uses to queue its logs while a receiving node is "
        "unreachable. The limit applies to each receiving node separately.",
    )
    ship: dict[Name, Endpoint] = Field(
        default={},
        description="External systems that also receive all new logs, by name. Each receiving node forwards its "
        "logs to these systems.",
    )
    search: LogSearch | None = Field(
        default=None, description="An index of the logs in OpenSearch, for fast searches. Default: none."
    )
    backup: BackupChoice = None

    @property
    def is_shipped(self) -> bool:
        """Return whether the receivers forward the logs, to external systems or to the index."""
        return bool(self.ship or self.search)
