"""The sections of the topology about security: firewall, certificates, hardening, operators and audit."""

from typing import Annotated, Literal

from pydantic import Field, PlainSerializer

from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.fields import (
    DAY,
    HOUR,
    AnySubnet,
    FilePath,
    NodeName,
    Port,
    PublicKey,
    Span,
    TimeOfDay,
    UserName,
    duration_text,
)

Life = Annotated[int, Span("1h", "825d"), PlainSerializer(duration_text)]
Window = Annotated[int, Span("15m", "1d"), PlainSerializer(duration_text)]
LOGIN_SPAN = Span("1m", "30d")
LoginLife = Annotated[int, LOGIN_SPAN, PlainSerializer(duration_text)]


class Opening(Model):
    """An open port of software that the cluster does not manage."""

    port: Port = Field(description="Port to open.")
    protocol: Literal["tcp", "udp"] = Field(default="tcp", description="Protocol.")
    sources: tuple[AnySubnet, ...] = Field(
        default=(), description="Networks that can connect to the port. Default: any address."
    )
    nodes: tuple[NodeName, ...] = Field(
        default=(), description="Nodes on which the port is open. Default: all nodes."
    )


class Firewall(Model):
    """Firewall of every node. It drops all traffic that the topology does not declare."""

    enabled: bool = Field(default=True, description="Whether the firewall is enabled.")
    operators: tuple[AnySubnet, ...] = Field(
        default=(),
        description="Networks from which control machines and operators connect. Default in a lab: the machine "
        "that runs the lab. Default otherwise: the management network, or the cluster's network if there is none.",
    )
    clients: tuple[AnySubnet, ...] = Field(
        default=(),
        description="Networks that can use the frontends, in addition to those in `operators`. Default: any "
        "address.",
    )
    open: tuple[Opening, ...] = Field(default=(), description="Open ports of your own software.")
    rollback: Annotated[int, Span("5s", "10m"), PlainSerializer(duration_text)] = Field(
        default=30_000,
        description="Time after which new firewall rules are rolled back unless the control machine can "
        "reconnect. Changes of network interfaces are rolled back after twice this time.",
    )


class Acme(Model):
    """An ACME service (RFC 8555) that issues certificates for public frontends."""

    directory: Annotated[str, Field(pattern=r"^https://\S+$")] = Field(
        description="Directory URL of the ACME service (RFC 8555)."
    )
    email: str | None = Field(default=None, description="Contact address for the ACME service.")
    authority: FilePath | None = Field(
        default=None,
        description="CA certificate (PEM) of the ACME service. Default: the CAs that the system trusts.",
    )


class Certificates(Model):
    """TLS certificates."""

    life: Life = Field(
        default=90 * DAY,
        description="Lifetime of certificates. A certificate is renewed in the last third of its lifetime.",
    )
    acme: Acme | None = Field(default=None, description="ACME service for frontends with `tls.acme`.")


class Updates(Model):
    """Automatic security updates."""

    enabled: bool = Field(default=True, description="Whether security updates are installed automatically.")
    start: TimeOfDay = Field(default="02:00", description="Start of the update window, in the nodes' time zone.")
    span: Window = Field(
        default=4 * HOUR,
        description="Length of the update window. The nodes of a redundant service take turns within it.",
    )
    reboot: bool = Field(
        default=False, description="Whether a node reboots during its turn if an update requires it."
    )


class Hardening(Model):
    """Security settings of the nodes."""

    enabled: bool = Field(default=True, description="Whether the nodes are hardened.")
    banner: str = Field(
        default="This is a private system with restricted access: only authorized use is allowed.\n"
        "What is done here is logged and monitored.",
        description="Text that is shown before a login.",
    )
    updates: Updates = Field(default_factory=Updates, description="Security updates.")


class Operator(Model):
    """A person who can log in to the nodes."""

    role: Literal["admin", "operator", "read-only"] = Field(
        description="What the person may do. `admin` can become root with sudo. `operator` can view the state, "
        "and restart, reload or drain services. `read-only` can only view the state."
    )
    keys: tuple[PublicKey, ...] = Field(
        default=(),
        description="Public SSH keys with which the person can log in. Default: none; the person logs in only "
        "with certificates from `cluster access`.",
    )


class Access(Model):
    """Operators who can log in, and their permissions."""

    operators: dict[UserName, Operator] = Field(default={}, description="Operators, by account name.")
    revoked: tuple[str, ...] = Field(
        default=(),
        description="IDs of revoked SSH certificates, as `cluster access list` shows them.",
    )
    life: LoginLife = Field(
        default=12 * HOUR,
        description="Default lifetime of the SSH certificates that `cluster access grant` issues.",
    )


class Audit(Model):
    """Central collection of records of logins and commands."""

    collectors: NodeList = Field(description="Nodes that receive the records, over mutual TLS.")
