"""Define `pacemaker.drbd`: disks that DRBD replicates between two nodes."""

from typing import Annotated

from pydantic import Field

from cluster_cli.topology.base import Model
from cluster_cli.topology.fields import ConfigLines, NodeName, Size, TextFormat

FIRST_PORT = 7788  # DRBD's customary port

DevicePath = Annotated[
    str,
    TextFormat(
        r"/dev(/[A-Za-z0-9_:+@-][A-Za-z0-9_.:+@-]*)+", "a block device", "such as /dev/disk/by-id/lab-data"
    ),
    Field(json_schema_extra={"examples": ["/dev/disk/by-id/lab-data"]}),
]


class Drbd(Model):
    """A disk that DRBD replicates between two nodes. A write ends only when both nodes have it."""

    nodes: Annotated[tuple[NodeName, ...], Field(min_length=2, max_length=2)] = Field(
        description="The two members that keep a copy."
    )
    disk: DevicePath = Field(
        description="Disk, partition or logical volume that holds the copy on each node. It must be empty. Use a "
        "name that stays the same after a reboot, such as one in /dev/disk/by-id."
    )
    disks: dict[NodeName, DevicePath] = Field(
        default={}, description="The disk of each node on which it has another name than `disk`."
    )
    minor: Annotated[int, Field(ge=0, le=99, strict=True)] = Field(
        default=0,
        description=f"Number of the device: 0 is /dev/drbd0. The nodes replicate on the port {FIRST_PORT} plus "
        "this number. Resources on the same node need different numbers.",
    )
    resync_rate: Size = Field(
        default="100m", description="Most bytes per second with which an outdated copy catches up."
    )
    config: ConfigLines | None = Field(
        default=None,
        description="Your own lines for the resource in drbd.conf, such as `net { max-buffers 8000; }`.",
    )

    @property
    def port(self) -> int:
        """Return the port on which the nodes replicate."""
        return FIRST_PORT + self.minor

    def disk_of(self, node: str) -> str:
        """Return the disk that holds a node's copy."""
        return self.disks.get(node, self.disk)
