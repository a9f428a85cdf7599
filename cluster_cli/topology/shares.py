"""Define the topology's `shares` section, which describes shared file systems."""

from typing import Annotated, Literal

from pydantic import Field, PlainSerializer

from cluster_cli.topology.backup_choice import BackupChoice
from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.databases import SecondSite
from cluster_cli.topology.fields import (
    HOST,
    SECOND,
    AnySubnet,
    DurationRange,
    Name,
    NodeName,
    SecretName,
    TextFormat,
    duration_text,
)

BRICKS_DIRECTORY = "/var/lib/cluster-shares"  # directory in which a node keeps its GlusterFS bricks
MANAGEMENT_PORT, NFS_PORT = 24007, 2049  # the registered ports of GlusterFS and NFS
# Each brick (a node's copy of a share) has its own port. A restarted brick gets a different port, because the old
# port is blocked for a minute. A node therefore needs two ports for each share.
BRICK_PORTS = range(49152, 49160)
MAX_SHARES = len(BRICK_PORTS) // 2  # maximum number of shares on one node

MountPath = Annotated[
    str,
    TextFormat(
        r"(/[A-Za-z0-9_-][A-Za-z0-9_.-]*)+", "a directory", "such as /srv/uploads, without a trailing slash", 200
    ),
    Field(json_schema_extra={"examples": ["/srv/uploads"]}),
]
Principal = Annotated[
    str,
    TextFormat(
        f"nfs/{HOST}@{HOST}", "the principal of an NFS server", "such as nfs/files.example.org@EXAMPLE.ORG"
    ),
    Field(json_schema_extra={"examples": ["nfs/files.example.org@EXAMPLE.ORG"]}),
]
CopyDuration = Annotated[int, DurationRange("1s", "1d"), PlainSerializer(duration_text)]


class Mount(Model):
    """Where nodes of the cluster mount a share."""

    path: MountPath = Field(
        description="Directory at which the share is mounted. It must be empty, or not exist yet."
    )
    nodes: NodeList = Field(description="Nodes that mount the share.")


class Kerberos(Model):
    """Kerberos settings. With them, NFS clients need a ticket from your Kerberos realm."""

    principal: Principal = Field(
        description="Principal of the NFS servers. Clients mount the share from the host name in this principal. "
        "That host name must resolve to the virtual IP."
    )
    keytab: SecretName = Field(description="Name of the secret with the principal's keytab file, in base64.")
    security: Literal["krb5p", "krb5i", "krb5"] = Field(
        default="krb5p",
        description="Weakest protection that clients may use. `krb5p` encrypts the traffic, `krb5i` signs it, and "
        "`krb5` only identifies the user.",
    )

    @property
    def host(self) -> str:
        """Return the host name in the principal."""
        return self.principal.removeprefix("nfs/").partition("@")[0]

    @property
    def realm(self) -> str:
        """Return the realm of the principal."""
        return self.principal.partition("@")[2]


class Nfs(Model):
    """Access for clients outside the cluster, with NFS version 4."""

    through: Name = Field(
        description="Name of a load balancer (haproxy). NFS clients mount the share from its virtual IP."
    )
    networks: Annotated[tuple[AnySubnet, ...], Field(min_length=1)] = Field(
        description="Networks from which NFS clients may mount the share."
    )
    kerberos: Kerberos | None = Field(
        default=None,
        description="Kerberos settings. Default: none, so the server trusts the user IDs that clients send.",
    )


class ShareSite(SecondSite):
    """Makes a share the second site of another share. One site accepts writes. The other site copies the files."""

    of: Name = Field(description="Name of the share at the first site.")
    interval: CopyDuration = Field(
        default=10 * SECOND,
        description="Pause between two runs that copy the files from one site to the other. Each run reads the "
        "attributes of all files at both sites.",
    )
    max_lag: CopyDuration = Field(
        default=300 * SECOND,
        description="Longest acceptable age of the last complete copy of the files. If that copy is older, "
        "`cluster status` and alerts report the lag.",
    )


class Share(Model):
    """A file system that several nodes read and write."""

    engine: Literal["glusterfs", "cephfs"] = Field(
        default="glusterfs",
        description="What stores the files. `cephfs` needs the section `ceph`, and has only `mount` and `backup`.",
    )
    nodes: NodeList = Field(
        default=(),
        description="Nodes that keep a replica of all files. List three nodes, or two if there is an `arbiter`.",
    )
    arbiter: NodeName | None = Field(
        default=None,
        description="Node that keeps only the names of the files, and not their content. With an arbiter, a share "
        "with two replicas still has a majority after one node fails.",
    )
    mount: Mount | None = Field(default=None, description="Where nodes of the cluster mount the share.")
    nfs: Nfs | None = Field(default=None, description="Access for clients outside the cluster. Default: none.")
    second_site: ShareSite | None = Field(
        default=None,
        description="Makes this share a read-only copy of another share. This share can later be promoted to "
        "accept the writes instead.",
    )
    backup: BackupChoice = None

    @property
    def members(self) -> tuple[str, ...]:
        """Return the nodes that count towards the quorum: the nodes with a replica, followed by the arbiter."""
        return (*self.nodes, self.arbiter) if self.arbiter else self.nodes

    @property
    def kerberos(self) -> Kerberos | None:
        """Return the Kerberos settings for NFS clients."""
        return self.nfs.kerberos if self.nfs else None

    @property
    def mounting_nodes(self) -> tuple[str, ...]:
        """Return the nodes that mount the share."""
        return self.mount.nodes if self.mount else ()
