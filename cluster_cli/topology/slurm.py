"""The section `slurm` of the topology."""

from typing import Annotated

from pydantic import Field, PlainSerializer

from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.databases import AccountName
from cluster_cli.topology.fields import (
    DAY,
    SECOND,
    AnySubnet,
    ConfigLines,
    DurationRange,
    HostName,
    Name,
    NodeName,
    Port,
    PublicKey,
    SecretName,
    TextFormat,
    duration_text,
)
from cluster_cli.topology.monitoring import MailAddress

STATE_FOLDER = "slurm-state"  # in the share `state`
Timeout = Annotated[int, DurationRange("5s", "1h"), PlainSerializer(duration_text)]
JobTime = Annotated[int, DurationRange("1m", "365d"), PlainSerializer(duration_text)]
Login = Annotated[
    str, TextFormat(r"[a-z_][a-z0-9_.-]*", "a user name", 'lower-case letters, digits, ".", "-" and "_"', 32)
]
Line = Annotated[str, TextFormat(r"[^\x00-\x1f\x7f]+", "a line of text", "without control characters", 4000)]


class Partition(Model):
    """A queue of jobs, and the nodes that run them."""

    nodes: NodeList = Field(description="Compute nodes. Their processors, memory and GPUs are found.")
    max_time: JobTime | None = Field(default=None, description="Time limit of a job. Default: none.")
    options: Line | None = Field(
        default=None, description="Your own parameters for the partition's line, such as `PriorityTier=2`."
    )


class Accounting(Model):
    """Where Slurm records its jobs."""

    database: Name = Field(description="Name of a database. With several nodes, it needs `through`.")
    account: AccountName = Field(
        default="slurm", description="Account with the rights `owner`. Slurm uses its first schema."
    )


class Rest(Model):
    """The REST API, which takes the tokens of `scontrol token`."""

    through: Name = Field(description="Load balancer (haproxy) that serves the API over TLS.")
    port: Port = Field(default=6821, description="Port of the API at the load balancer.")


class Mail(Model):
    """The mail server for jobs with `--mail-type`."""

    sender: MailAddress = Field(description="Address of the sender. A recipient without a domain gets its domain.")
    server: HostName = Field(description="Mail server.")
    port: Port = Field(default=587, description="Submission port of the mail server (RFC 6409).")
    user: Line | None = Field(default=None, description="User name with which to log in to the mail server.")
    password: SecretName | None = Field(default=None, description="Name of the secret with the user's password.")
    tls: bool = Field(default=True, description="Whether TLS is required.")


class SlurmUser(Model):
    """An account that exists on all nodes of Slurm."""

    uid: Annotated[int, Field(ge=1000, le=59999, strict=True)] = Field(
        description="ID of the user and of their group. It cannot be changed later."
    )
    keys: tuple[PublicKey, ...] = Field(default=(), description="Public SSH keys for the login nodes.")


class Slurm(Model):
    """A compute cluster with Slurm and Open MPI."""

    controllers: NodeList = Field(description="One or two nodes. The second takes over while the first is down.")
    login: tuple[NodeName, ...] = Field(default=(), description="Nodes on which users log in and submit jobs.")
    login_from: tuple[AnySubnet, ...] = Field(
        default=(), description="Networks that can reach SSH on the login nodes, besides `firewall.operators`."
    )
    partitions: Annotated[dict[Name, Partition], Field(min_length=1)] = Field(
        description="Partitions by name. The first is the default. A node can be in several."
    )
    state: Name = Field(description="Share for the controllers' state. The controllers must mount it.")
    home: Name | None = Field(
        default=None,
        description="Share for the users' home directories. Login and compute nodes must mount it. Default: "
        "each node has its own.",
    )
    accounting: Accounting = Field(description="Where Slurm records its jobs.")
    rest: Rest | None = Field(default=None, description="The REST API. Default: none.")
    mail: Mail | None = Field(
        default=None, description="How jobs send mail. Default: a job with `--mail-type` is refused."
    )
    users: dict[Login, SlurmUser] = Field(
        default={}, description="Users by name. A removed user is locked, and their files are kept."
    )
    gpu_driver: bool = Field(
        default=False,
        description="Whether a compute node with an NVIDIA card gets the distribution's driver, and is then "
        "rebooted. GPUs are also found with a driver that you installed.",
    )
    health_checks: dict[Name, Line] = Field(
        default={},
        description="Your own shell commands by name. A compute node is drained while one of them fails.",
    )
    health_interval: Timeout = Field(default=30 * SECOND, description="Pause between two health checks.")
    takeover_after: Timeout = Field(
        default=10 * SECOND, description="How long the first controller is silent before the second takes over."
    )
    node_timeout: Timeout = Field(
        default=60 * SECOND, description="How long a compute node is silent before its jobs are requeued."
    )
    drain_timeout: JobTime = Field(default=DAY, description="How long a drain waits while no job ends.")
    config: ConfigLines | None = Field(
        default=None, description="Your own lines for slurm.conf. A line replaces the cluster's with its key."
    )
    mpi_config: ConfigLines | None = Field(
        default=None, description="The same for Open MPI's openmpi-mca-params.conf."
    )

    def unsaved_paths(self, share: str, mount: str) -> tuple[str, ...]:
        """Return what backups and restores of a share leave alone. An old queue would run its jobs again."""
        return (f"{mount}/{STATE_FOLDER}",) if share == self.state else ()

    @property
    def compute_nodes(self) -> tuple[str, ...]:
        """The nodes of all partitions."""
        return tuple(dict.fromkeys(node for row in self.partitions.values() for node in row.nodes))

    @property
    def user_nodes(self) -> tuple[str, ...]:
        """The nodes on which the users' programs run."""
        return tuple(dict.fromkeys((*self.login, *self.compute_nodes)))

    @property
    def nodes(self) -> tuple[str, ...]:
        """All nodes, the controllers first."""
        return tuple(dict.fromkeys((*self.controllers, *self.user_nodes)))
