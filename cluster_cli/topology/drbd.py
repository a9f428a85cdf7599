"""Define `pacemaker.drbd`: disks that DRBD replicates between two nodes."""

from typing import Annotated

from pydantic import BeforeValidator, Field

from cluster_cli.topology.base import Model
from cluster_cli.topology.fields import NodeName, TextFormat

FIRST_PORT = 7788  # DRBD's customary port


def option_text(value: object) -> object:
    """Return a number or a boolean of YAML as drbd.conf writes it."""
    if isinstance(value, bool):
        return "yes" if value else "no"
    return str(value) if isinstance(value, int) else value


DevicePath = Annotated[
    str,
    TextFormat(
        r"/dev(/[A-Za-z0-9_:+@-][A-Za-z0-9_.:+@-]*)+", "a block device", "such as /dev/disk/by-id/lab-data"
    ),
    Field(json_schema_extra={"examples": ["/dev/disk/by-id/lab-data"]}),
]
OptionName = Annotated[str, TextFormat(r"[a-z][a-z0-9-]*", "an option of DRBD", "such as max-buffers")]
OptionValue = Annotated[
    Annotated[str, TextFormat(r"[\w.-]+", "a value of DRBD", "a number or a word, such as 8000, 500M or yes")],
    BeforeValidator(option_text, json_schema_input_type=int | bool | str),
    Field(json_schema_extra={"examples": ["500M"]}),
]


class DrbdOptions(Model):
    """Options for the sections of a resource in drbd.conf. Those that protect the data cannot be changed."""

    net: dict[OptionName, OptionValue] = Field(default={}, description="Options such as `max-buffers: 8000`.")
    disk: dict[OptionName, OptionValue] = Field(
        default={}, description="Options such as `c-max-rate: 500M`, the speed at which a copy catches up."
    )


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
    options: DrbdOptions = Field(default_factory=DrbdOptions, description="Your own options of drbd.conf(5).")

    @property
    def port(self) -> int:
        """Return the port on which the nodes replicate."""
        return FIRST_PORT + self.minor

    def disk_of(self, node: str) -> str:
        """Return the disk that holds a node's copy."""
        return self.disks.get(node, self.disk)
