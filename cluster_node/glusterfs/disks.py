"""Prepare the directories of this node's bricks, and rebuild bricks that were lost with their disk."""

import os
from collections.abc import Iterator
from pathlib import Path

from cluster_node.base.commands import systemctl
from cluster_node.base.data_unit import rename_data
from cluster_node.base.errors import RefusedError
from cluster_node.base.mounts import is_mount_point
from cluster_node.base.waiting import wait_for
from cluster_node.glusterfs import gate
from cluster_node.glusterfs.command import gluster, query
from cluster_node.glusterfs.copies import has_data, is_up
from cluster_node.glusterfs.marks import remove_foreign_mark
from cluster_node.glusterfs.pool import is_reachable
from cluster_node.glusterfs.settings import Settings, Share
from cluster_node.glusterfs.volumes import list_volumes

WAIT_TIMEOUT = 20
METADATA_DIR = ".glusterfs"  # GlusterFS's metadata directory in each brick
UNKNOWN_BRICK_ERROR, BRICK_RUNS_ERROR = "destination brick is new", "Source brick must be stopped"
MAX_RESETS = 3


def prepare(settings: Settings) -> None:
    """Create the directories for bricks.

    If a brick has moved to another node, rename its old directory here, so that the files are not reused. Raise
    RefusedError if a disk is not mounted.
    """
    for share in settings.own_shares:
        for path in mount_points():
            if f"{share.folder}/".startswith(f"{path}/") and not is_mount_point(path):
                raise RefusedError(
                    f"{path} is in /etc/fstab but is not mounted, so share {share.name} would be stored on the "
                    "wrong disk. Next: mount the file system, or remove its line from /etc/fstab"
                )
        os.makedirs(share.folder, mode=0o700, exist_ok=True)
        if has_data(share) and has_moved_away(settings, share):
            rename_data(Path(share.brick))
        prepare_for_sites(share)


def prepare_for_sites(share: Share) -> None:
    """Prepare this node's brick for running with one site or with two sites, as the new settings specify."""
    if not share.has_two_sites:
        remove_foreign_mark(share.name, share.brick)
        return
    gate.link_filter()
    if is_up(share) and not gate.is_read_only_by_default(share.name):
        gate.wait_until_decided(share.name)


def has_moved_away(settings: Settings, share: Share) -> bool:
    """Return whether this node's brick of the share has moved to another node.

    Another node is queried, because this node's own view of the volume may be outdated.
    """
    others = [address for address in share.nodes if address != settings.address and is_reachable(address)]
    volume = list_volumes(others[0]).get(share.name) if others else None
    return volume is not None and settings.own_brick(share) not in volume.bricks


def mount_points(path: str = "/etc/fstab") -> Iterator[str]:
    """Yield the mount points in fstab(5), except `/`."""
    if not os.path.exists(path):
        return
    with open(path, encoding="utf-8", errors="replace") as file:
        rows = [line.split() for line in file if not line.startswith("#")]
    yield from (row[1].rstrip("/") for row in rows if len(row) > 1 and len(row[1]) > 1 and row[1][0] == "/")


def restore(settings: Settings) -> None:
    """Make GlusterFS rebuild this node's lost bricks from the other nodes. Print a line for each brick."""
    for share in settings.own_shares:
        if is_lost(share):
            rebuild_brick(settings, share)
            print(f"copy the files of share {share.name} to this node")


def is_lost(share: Share) -> bool:
    """Return whether this node's brick is missing, or is empty because moving it here failed half-way.

    Raise RefusedError if the directory has files that do not belong to the share.
    """
    is_empty = not os.path.isdir(share.brick) or set(os.listdir(share.brick)) <= {METADATA_DIR}
    if has_data(share):
        return is_empty and not is_up(share)
    if not is_empty:
        raise RefusedError(
            f"{share.brick} has files that do not belong to share {share.name}. Next: move them elsewhere"
        )
    return True


def rebuild_brick(settings: Settings, share: Share) -> None:
    """Make GlusterFS copy all files of a share to this node."""
    os.makedirs(share.brick, exist_ok=True)
    wait_for_data_brick(settings, share)
    try:
        reset_brick(settings, share)
    except RefusedError as error:
        if UNKNOWN_BRICK_ERROR not in str(error):
            raise
        systemctl("restart", "glusterd")  # just after rejoining the pool, glusterd does not know its own bricks
        wait_for_data_brick(settings, share)
        reset_brick(settings, share)
    wait_for(lambda: is_up(share), WAIT_TIMEOUT, f"the brick of share {share.name} did not start")


def reset_brick(settings: Settings, share: Share) -> None:
    """Reset this node's brick, so that GlusterFS rebuilds it from the other bricks.

    If a peer connects between the two commands, glusterd starts the brick again. Both commands are then repeated.
    """
    brick = settings.own_brick(share)
    for attempt in range(1, MAX_RESETS + 1):
        gluster("volume", "reset-brick", share.name, brick, "start")
        try:
            gluster("volume", "reset-brick", share.name, brick, brick, "commit", "force")
            return
        except RefusedError as error:
            if BRICK_RUNS_ERROR not in str(error) or attempt == MAX_RESETS:
                raise


def wait_for_data_brick(settings: Settings, share: Share) -> None:
    """Wait until a data brick of the share is running on another node. An arbiter does not count."""
    data_nodes = set(share.data_nodes) - {settings.address}
    failure = (
        f"this node's brick of share {share.name} is lost, and no other data brick is running. "
        "Next: start the other bricks"
    )
    wait_for(lambda: data_nodes & online_nodes(share), WAIT_TIMEOUT, failure)


def online_nodes(share: Share) -> set[str]:
    """Return the addresses of the nodes whose brick is running."""
    try:
        rows = query("volume", "status", share.name).iter("node")
    except RefusedError:  # a node that has just rejoined the pool sees its volumes only a moment later
        return set()
    return {row.findtext("hostname", "") for row in rows if row.findtext("status") == "1"}
