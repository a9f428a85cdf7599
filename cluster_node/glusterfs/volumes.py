"""The volumes of the pool."""

from collections.abc import Mapping
from dataclasses import dataclass

from cluster_node.glusterfs.command import query


@dataclass(frozen=True)
class Volume:
    """A volume of the pool.

    Attributes:
        bricks: The bricks of the volume. An arbiter comes last.
        options: The options that were set explicitly.
    """

    started: bool
    bricks: tuple[str, ...]
    options: Mapping[str, str]
    has_arbiter: bool = False


def volumes(other: str = "") -> dict[str, Volume]:
    """Return the pool's volumes by name. `other` is the address of the node to ask, by default this node."""
    host = [f"--remote-host={other}"] if other else []
    return {
        row.findtext("name", ""): Volume(
            started=row.findtext("statusStr") == "Started",
            bricks=tuple(brick.findtext("name", "") for brick in row.iter("brick")),
            options={option.findtext("name", ""): option.findtext("value", "") for option in row.iter("option")},
            has_arbiter=row.findtext("arbiterCount", "0") != "0",
        )
        for row in query(*host, "volume", "info").iter("volume")
    }
