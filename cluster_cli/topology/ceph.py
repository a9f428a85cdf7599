"""Define the topology's `ceph` section: disks of several nodes as file, block and object storage."""

from typing import Annotated, Literal

from pydantic import Field, PlainSerializer

from cluster_cli.topology.backup_choice import BackupChoice
from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.fields import (
    SECOND,
    DurationRange,
    Name,
    NodeName,
    Port,
    Size,
    TextFormat,
    duration_text,
)
from cluster_cli.topology.mounts import FilesystemSettings, MountPoint
from cluster_cli.topology.pacemaker import OptionValue
from cluster_cli.topology.stores import BucketName

Section = Annotated[
    str,
    TextFormat(r"global|(mon|mgr|osd|mds|client)(\.[\w.-]+)?", "a section of Ceph", "such as global or osd", 80),
]
OptionName = Annotated[str, TextFormat(r"[a-z][\w/]*", "an option of Ceph", "such as osd_memory_target", 100)]
Timeout = Annotated[int, DurationRange("5s", "5m"), PlainSerializer(duration_text)]


class ImageMount(FilesystemSettings):
    """Where one node mounts an image."""

    node: NodeName = Field(description="The node. To move the mount between nodes, use Pacemaker instead.")
    path: MountPoint = Field(
        description="Directory at which the image is mounted. It must be empty, or not exist."
    )


class Image(Model):
    """A block device in Ceph (RBD)."""

    size: Size = Field(description="Size of the image. It can grow later, but it never shrinks.")
    mount: ImageMount | None = Field(default=None, description="The node that maps and mounts the image.")


class S3Account(Model):
    """An account of the S3 gateway. Its keys are generated."""

    buckets: tuple[BucketName, ...] = Field(default=(), description="Buckets that are created for the account.")
    backup: BackupChoice = None


class Gateway(Model):
    """The S3 gateway."""

    nodes: NodeList = Field(description="Nodes that run the gateway.")
    through: Name = Field(description="Name of a load balancer (haproxy). Clients use its virtual IP, with TLS.")
    port: Port = Field(default=9000, description="Port of the load balancer.")
    accounts: dict[Name, S3Account] = Field(default={}, description="Accounts, by name.")


class Ceph(Model):
    """A Ceph cluster."""

    monitors: NodeList = Field(description="Nodes that keep the cluster's maps: three, or five.")
    managers: tuple[NodeName, ...] = Field(
        default=(), description="Nodes that run a manager. One is active. Default: the monitors."
    )
    osds: NodeList = Field(description="Nodes that store the data, each on the disks in its own `osd_disks`.")
    metadata_servers: tuple[NodeName, ...] = Field(
        default=(),
        description="Nodes that serve the directories of shares with `engine: cephfs`. One is active. Default: "
        "the monitors.",
    )
    replicas: Annotated[int, Field(ge=3, le=5, strict=True)] = Field(
        default=3, description="Number of copies of all data. Writes continue while most of them are up."
    )
    failure_domain: Literal["node", "site"] | None = Field(
        default=None,
        description="What holds at most one copy. Default: `site` if all `osds` have one, and there are at least "
        "as many sites as `replicas`; otherwise `node`.",
    )
    failure_timeout: Timeout = Field(
        default=8 * SECOND,
        description="Time after which Ceph gives up on a silent daemon. Writes wait a little longer than this "
        "after the loss of a node. Raise it if busy nodes are taken for dead.",
    )
    images: dict[Name, Image] = Field(default={}, description="Block devices (RBD), by name.")
    s3: Gateway | None = Field(default=None, description="The S3 gateway. Default: none.")
    settings: dict[Section, dict[OptionName, OptionValue]] = Field(
        default={}, description="Your own options, by section, as for `ceph config set`."
    )

    @property
    def kept_on(self) -> tuple[tuple[str, ...], ...]:
        """The groups of nodes without which the data is lost."""
        return self.monitors, self.osds
