"""Define the file systems that `cluster` makes on disks, and mounts."""

from typing import Annotated, Literal

from pydantic import Field

from cluster_cli.topology.backup_choice import BackupChoice
from cluster_cli.topology.base import Model
from cluster_cli.topology.drbd import DevicePath
from cluster_cli.topology.fields import TextFormat

MountPoint = Annotated[
    str,
    TextFormat(
        r"(/[A-Za-z0-9_][A-Za-z0-9_.-]*)+",
        "a mount point",
        "an absolute path without a final slash, such as /srv/data",
        100,
    ),
    Field(json_schema_extra={"examples": ["/srv/data"]}),
]
MountOptions = Annotated[str, TextFormat(r"[A-Za-z0-9_][A-Za-z0-9_.,:=/-]*", "mount options", "such as noatime")]
Uuid = Annotated[
    str,
    TextFormat(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", "a UUID", "as `lsblk --fs` shows it"),
    Field(json_schema_extra={"examples": ["0f6c1d52-7c1e-4b7a-9a43-5d0e8f2b6c11"]}),
]
BoundUnit = Annotated[str, TextFormat(r"[A-Za-z0-9_][A-Za-z0-9_.@-]*", "a systemd unit", "such as postgresql")]


class FilesystemSettings(Model):
    """A file system that one node mounts."""

    type: Literal["ext4", "xfs"] = Field(default="ext4", description="Type of the file system.")
    options: MountOptions | None = Field(default=None, description="Mount options, separated by commas.")
    uuid: Uuid | None = Field(
        default=None,
        description="UUID of a file system that already exists, and that is to be mounted with its data. "
        "Default: one that is derived from the topology.",
    )
    units: tuple[BoundUnit, ...] = Field(
        default=(),
        description="Your own systemd units that must not start without this file system. The cluster's services "
        "need not be listed.",
    )
    backup: BackupChoice = None


class Mount(FilesystemSettings):
    """A disk for one directory."""

    disk: DevicePath = Field(
        description="Disk, partition or logical volume. It must be empty. Use a name that stays the same after a "
        "reboot, such as one in /dev/disk/by-id."
    )
