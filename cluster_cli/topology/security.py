"""Define the topology's security sections: `firewall`, `certificates`, `hardening`, `access` and `audit`."""

from typing import Annotated, Literal

from pydantic import Field, PlainSerializer

from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.fields import (
    DAY,
    HOUR,
    AnySubnet,
    DurationRange,
    FilePath,
    NodeName,
    PublicKey,
    TimeOfDay,
    UserName,
    duration_text,
)
from cluster_cli.topology.port_ranges import PortOrRange, port_range

CertificateLifetime = Annotated[int, DurationRange("2m", "825d"), PlainSerializer(duration_text)]
UnattendedTime = Annotated[int, DurationRange("0s", "400d"), PlainSerializer(duration_text)]
UpdateWindow = Annotated[int, DurationRange("15m", "1d"), PlainSerializer(duration_text)]
LOGIN_LIFETIME_RANGE = DurationRange("1m", "30d")
LoginLifetime = Annotated[int, LOGIN_LIFETIME_RANGE, PlainSerializer(duration_text)]


class Opening(Model):
    """A port or a range of ports to open for software that `cluster` does not manage."""

    port: PortOrRange = Field(
        description="Port to open, or a range such as `60000-61000`, which includes both ends."
    )
    protocol: Literal["tcp", "udp"] = Field(default="tcp", description="Protocol.")
    sources: tuple[AnySubnet, ...] = Field(
        default=(), description="Networks that can connect to the port. Default: any address."
    )
    nodes: tuple[NodeName, ...] = Field(
        default=(), description="Nodes on which the port is open. Default: all nodes."
    )

    @property
    def ports(self) -> range:
        """Return the ports to open."""
        return port_range(self.port)


class Firewall(Model):
    """Firewall of every node. It drops all traffic that the topology does not declare."""

    enabled: bool = Field(default=True, description="Whether the firewall is enabled.")
    operators: tuple[AnySubnet, ...] = Field(
        default=(),
        description="Networks from which control machines and operators connect. Default in a lab: the machine "
        "that runs the lab. Default otherwise: the management network if the topology has one, or else the "
        "cluster's main network.",
    )
    clients: tuple[AnySubnet, ...] = Field(
        default=(),
        description="Networks that can use your frontends and web sites, in addition to those in `operators`. "
        "Default: any address.",
    )
    data: tuple[AnySubnet, ...] = Field(
        default=(),
        description="Networks that can reach databases, the frontends of caches, S3, Zabbix, and the APIs of "
        "Kubernetes and Slurm, in addition to `operators` and the nodes that use them. Default: the networks in "
        "`clients`, other than `0.0.0.0/0` and `::/0`.",
    )
    open: tuple[Opening, ...] = Field(default=(), description="Ports to open for your own software.")
    existing: Literal["open", "replace", "ignore"] | None = Field(
        default=None,
        description="What to do with an active ufw or firewalld. `open` opens the cluster's ports in it. "
        "`replace` turns it off until `cluster down`, with your consent. `ignore` leaves the ports to you. "
        "Default: `open`, but with `enabled: false` only where the cluster has opened ports before.",
    )
    trust_docker: bool = Field(
        default=False, description="Whether Docker's containers can connect to all ports of their own node."
    )
    rollback: Annotated[int, DurationRange("5s", "10m"), PlainSerializer(duration_text)] = Field(
        default=30_000,
        description="After new firewall rules are applied, the control machine must reconnect to the node within "
        "this time. Otherwise the rules are rolled back. Changes to network interfaces are rolled back in the "
        "same way, after twice this time.",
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

    life: CertificateLifetime = Field(
        default=90 * DAY,
        description="Lifetime of certificates. A certificate is renewed in the last third of its lifetime.",
    )
    unattended: UnattendedTime = Field(
        default=400 * DAY,
        description="How long after a `cluster up` the nodes can renew the certificates of the cluster's CA by "
        "themselves, but at most 53 lifetimes. A stolen node has valid certificates for that long, plus a "
        "quarter, plus one lifetime. With `0s`, only `cluster up` renews them.",
    )
    acme: Acme | None = Field(default=None, description="ACME service for frontends with `tls.acme`.")


class Updates(Model):
    """Automatic security updates."""

    enabled: bool = Field(default=True, description="Whether security updates are installed automatically.")
    start: TimeOfDay = Field(default="02:00", description="Start of the update window, in the nodes' time zone.")
    span: UpdateWindow = Field(
        default=4 * HOUR,
        description="Length of the update window. Within the window, the nodes of a redundant service update "
        "one after another. If one night is too short for that, they use up to seven.",
    )
    reboot: bool = Field(
        default=False,
        description="Whether a node reboots if an update requires it. The reboot happens in the node's part of "
        "the update window.",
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
        description="Public SSH keys with which the person can log in. Default: none, so the person needs a "
        "certificate from `cluster access` to log in.",
    )


class Access(Model):
    """Operators who can log in, and their permissions."""

    operators: dict[UserName, Operator] = Field(default={}, description="Operators, by account name.")
    revoked: tuple[str, ...] = Field(
        default=(),
        description="IDs of revoked SSH certificates, as `cluster access list` shows them.",
    )
    life: LoginLifetime = Field(
        default=12 * HOUR,
        description="Default lifetime of the SSH certificates that `cluster access grant` issues.",
    )


class Audit(Model):
    """Central collection of records of logins and commands."""

    collectors: NodeList = Field(description="Nodes that receive the records over mutual TLS.")
