"""The section `shares` of the topology."""

from typing import Annotated

from pydantic import Field

from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.fields import AnySubnet, Name, NodeName, TextFormat

FOLDER = "/var/lib/cluster-shares"  # directory in which a node keeps its copies (GlusterFS bricks) of shares
MANAGEMENT_PORT, NFS_PORT = 24007, 2049  # registered for GlusterFS and NFS
# Each copy (brick) has its own port. A restarted brick gets another port, because the old port is blocked for a
# minute. So each share needs two ports.
COPY_PORTS = range(49152, 49160)
MAX_SHARES = len(COPY_PORTS) // 2  # maximum number of shares on one node

MountPath = Annotated[
    str,
    TextFormat(
        r"(/[A-Za-z0-9_-][A-Za-z0-9_.-]*)+", "a directory", "such as /srv/uploads, without a trailing slash", 200
    ),
    Field(json_schema_extra={"examples": ["/srv/uploads"]}),
]


class Mount(Model):
    """Where nodes of the cluster mount a share."""

    path: MountPath = Field(
        description="Directory at which the share is mounted. It must be empty, or not exist yet."
    )
    nodes: NodeList = Field(description="Nodes that mount the share.")


class Nfs(Model):
    """Access for clients outside the cluster, with NFS version 4."""

    through: Name = Field(
        description="Name of the load balancer (haproxy) from whose virtual IP the NFS clients mount the share."
    )
    networks: Annotated[tuple[AnySubnet, ...], Field(min_length=1)] = Field(
        description="Networks from which NFS clients may mount the share."
    )


class Share(Model):
    """Files that several nodes read and write, kept by GlusterFS."""

    nodes: NodeList = Field(description="Nodes that keep a copy of all files: three, or two with an `arbiter`.")
    arbiter: NodeName | None = Field(
        default=None,
        description="Node that keeps only the names of the files, and not their content. With an arbiter, a share "
        "with two copies still has a majority after one node fails.",
    )
    mount: Mount | None = Field(default=None, description="Where nodes of the cluster mount the share.")
    nfs: Nfs | None = Field(default=None, description="Access for clients outside the cluster. Default: none.")

    @property
    def members(self) -> tuple[str, ...]:
        """Return the nodes that vote: those with a copy, and the arbiter last."""
        return (*self.nodes, self.arbiter) if self.arbiter else self.nodes

    @property
    def mounting_nodes(self) -> tuple[str, ...]:
        """Return the nodes that mount the share."""
        return self.mount.nodes if self.mount else ()
