"""The section `zabbix` of the topology."""

from typing import Annotated

from pydantic import Field, PlainSerializer

from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.databases import AccountName
from cluster_cli.topology.fields import (
    SECOND,
    Address,
    ConfigLines,
    DurationRange,
    FilePath,
    Name,
    Port,
    SecretName,
    TextFormat,
    Url,
    duration_text,
)
from cluster_cli.topology.monitoring import Receivers

ACCOUNT = "zabbix"  # the system account of the agents and the servers
WEB_STATUS_PORT = 10060  # where a web server shows its counters to the agent, on loopback

FailoverDelay = Annotated[int, DurationRange("10s", "15m"), PlainSerializer(duration_text)]
ObjectName = Annotated[
    str,
    TextFormat(r"[A-Za-z0-9._-]([A-Za-z0-9 ._-]*[A-Za-z0-9._-])?", "a name in Zabbix", "such as ICMP Ping", 128),
]
MacroName = Annotated[
    str,
    TextFormat(
        r"[A-Z0-9_.]+(:[^\x00-\x1f\x7f{}]+)?", "a macro's name", "such as CPU.UTIL.CRIT, without {$ }", 200
    ),
]
MacroText = Annotated[str, TextFormat(r"[^\x00-\x1f\x7f]*", "a macro's value", "one line of text", 2048)]


class ZabbixServer(Model):
    """Zabbix servers that the cluster runs, each with a front end."""

    nodes: NodeList = Field(description="Nodes that run a server. One is active, and the others stand by.")
    database: Name = Field(description="Name of a database. With several nodes, it needs `through`.")
    account: AccountName = Field(
        default="zabbix", description="Account with the rights `owner`. Zabbix uses its first schema."
    )
    through: Name = Field(description="Load balancer (haproxy) that serves the front end and the API over TLS.")
    port: Port = Field(default=8443, description="Port of the front end at the load balancer.")
    failover_delay: FailoverDelay = Field(
        default=30 * SECOND, description="How long the active server is silent before another takes over."
    )
    config: ConfigLines | None = Field(
        default=None, description="Your own lines for zabbix_server.conf, such as `CacheSize=256M`."
    )
    receivers: Receivers = Field(
        default={},
        description="Receivers of notifications, without the kind `config`. Only a lab may omit this field. With "
        "`none`, the cluster sets up no notifications.",
    )


class ExistingZabbix(Model):
    """A Zabbix that you already run, in version 7.0 or later."""

    url: Url = Field(description="URL of its front end. The control machine calls the API there.")
    token: SecretName = Field(description="Name of the secret with an API token of a Super admin.")
    addresses: Annotated[tuple[Address, ...], Field(min_length=1)] = Field(
        description="Addresses of all its servers, or of `proxy`. Only they can ask the agents."
    )
    proxy: ObjectName | None = Field(default=None, description="Name of the Zabbix proxy that watches the nodes.")
    authority: FilePath | None = Field(
        default=None,
        description="File with the certificate (PEM) of the CA that signed the front end's certificate. Default: "
        "the CAs that the system trusts.",
    )


class Zabbix(Model):
    """An agent on every node, and a host for it in Zabbix. Set either `server` or `existing`."""

    server: ZabbixServer | None = Field(default=None, description="Runs Zabbix itself on nodes of the cluster.")
    existing: ExistingZabbix | None = Field(default=None, description="Registers the nodes in your own Zabbix.")
    templates: dict[ObjectName, NodeList] = Field(
        default={}, description="Further templates by name, each with its nodes. They must exist in Zabbix."
    )
    macros: dict[MacroName, int | MacroText] = Field(
        default={}, description="User macros of all hosts, such as `CPU.UTIL.CRIT: 95`. They are not secret."
    )
    agent_config: ConfigLines | None = Field(
        default=None, description="Your own lines for zabbix_agent2.conf, such as a `UserParameter`."
    )

    @property
    def server_nodes(self) -> tuple[str, ...]:
        """The nodes that run a server."""
        return self.server.nodes if self.server else ()
