"""List the volumes of the GlusterFS storage pool."""

from collections.abc import Mapping
from dataclasses import dataclass

from cluster_node.glusterfs.command import query


@dataclass(frozen=True)
class Volume:
    """A volume of the pool.

    Attributes:
        bricks: The bricks of the volume. An arbiter comes last.
        options: The options that were set explicitly.
        is_new: Whether the volume has never been started.
    """

    started: bool
    bricks: tuple[str, ...]
    options: Mapping[str, str]
    has_arbiter: bool = False
    is_new: bool = False

    @property
    def data_nodes(self) -> list[str]:
        """Return the addresses of the nodes that store the files. An arbiter does not count."""
        return [brick.rpartition(":")[0] for brick in (self.bricks[:-1] if self.has_arbiter else self.bricks)]


def list_volumes(remote_host: str = "") -> dict[str, Volume]:
    """Return the pool's volumes by name. Query the node at `remote_host`, or this node by default."""
    host_args = [f"--remote-host={remote_host}"] if remote_host else []
    return {
        row.findtext("name", ""): Volume(
            started=row.findtext("statusStr") == "Started",
            bricks=tuple(brick.findtext("name", "") for brick in row.iter("brick")),
            options={option.findtext("name", ""): option.findtext("value", "") for option in row.iter("option")},
            has_arbiter=row.findtext("arbiterCount", "0") != "0",
            is_new=row.findtext("statusStr") == "Created",
        )
        for row in query(*host_args, "volume", "info").iter("volume")
    }
