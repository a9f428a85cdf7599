"""Report the state of the shares' bricks: whether they are running, and how many files need healing.

A brick is one node's replica of a share. A file needs healing if it has changes that another brick still lacks.
"""

import glob
import os
from pathlib import Path
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.base.site_permit import seconds_since_boot
from cluster_node.glusterfs.command import query
from cluster_node.glusterfs.settings import Settings, Share
from cluster_node.glusterfs.volumes import list_volumes

VOLUME_ID = "trusted.glusterfs.volume-id"  # an extended attribute that GlusterFS sets on each brick
START_TIME_FIELD = 19  # index in /proc/PID/stat, counted from the field after the program's name
# If a share has two sites, its bricks start read-only. cluster-sites.service makes them writable within this time.
WRITABLE_DELAY_SECONDS = 5.0


def brick_states(settings: Settings) -> dict[str, dict[str, Any]]:
    """Return, by share, whether this node's brick is up and how many of its files need healing."""
    return {share.name: {"up": is_up(share), "unhealed": count_unhealed(share)} for share in settings.own_shares}


def is_up(share: Share) -> bool:
    """Return whether the process of this node's brick is running."""
    return brick_pid(share.name) is not None


def brick_pid(share: str) -> int | None:
    """Return the process ID of this node's brick, or None if the brick is not running."""
    for path in glob.glob(f"/run/gluster/vols/{share}/*.pid"):
        try:
            with open(path, encoding="utf-8") as file:
                pid = file.read().strip()
            with open(f"/proc/{pid}/comm", encoding="utf-8", errors="replace") as file:
                return int(pid) if file.read().startswith("glusterfsd") else None
        except OSError:
            continue
    return None


def process_age(pid: int) -> float:
    """Return the seconds since a process started, or 0 if it has exited."""
    try:
        fields = Path(f"/proc/{pid}/stat").read_text(encoding="utf-8", errors="replace").rpartition(")")[2].split()
    except OSError:
        return 0.0
    return seconds_since_boot() - int(fields[START_TIME_FIELD]) / os.sysconf("SC_CLK_TCK")


def count_unhealed(share: Share) -> int:
    """Return how many files in this node's brick have changes that another brick lacks.

    The index directory has one link for each such file, plus a base file whose name begins with "xattrop".
    """
    try:
        names = os.listdir(f"{share.brick}/.glusterfs/indices/xattrop")
    except OSError:
        return 0
    return sum(1 for name in names if not name.startswith("xattrop"))


def has_data(share: Share) -> bool:
    """Return whether this node's brick exists and belongs to a volume."""
    try:
        return bool(os.getxattr(share.brick, VOLUME_ID))
    except OSError:
        return False


def offline_obstacle(volume: str, old_brick: str = "") -> str:
    """Return why taking one brick of a volume offline would lose or block files, or "" if that is safe.

    `old_brick` is a brick that will be replaced. If `old_brick` is down, it is enough that all other bricks are
    running.
    """
    summary = query("volume", "heal", volume, "info", "summary")
    rows = {row.findtext("name", ""): row for row in summary.iter("brick")}
    down = [name for name, row in rows.items() if row.findtext("status") != "Connected"]
    if others := [name for name in down if name != old_brick]:
        return f"{others[0]} is down"
    if down:  # only `old_brick` is down; the changes that it lacks cannot be healed and do not matter
        return ""
    count = sum(int(row.findtext("totalNumberOfEntries", "0")) for row in rows.values())
    return f"{count} files are not yet healed" if count else ""


def is_healing(volume: str) -> bool:
    """Return whether GlusterFS is copying a file between the bricks of a volume at this moment."""
    counts = query("volume", "heal", volume, "info", "summary").iter("numberOfEntriesPossiblyHealing")
    return any(count.text not in ("0", "-") for count in counts)


def active_shares(settings: Settings) -> list[Share]:
    """Return the started shares that have a brick with data on this node."""
    active_bricks = {brick for volume in list_volumes().values() if volume.started for brick in volume.bricks}
    return [
        share for share in settings.own_shares if settings.own_brick(share) in active_bricks and has_data(share)
    ]


def check_own_bricks(settings: Settings) -> None:
    """Raise RefusedError if a brick on this node is not running although its data exists."""
    for share in active_shares(settings):
        if (pid := brick_pid(share.name)) is None:
            raise RefusedError(f"the brick of share {share.name} is not running")
        if share.has_two_sites and process_age(pid) < WRITABLE_DELAY_SECONDS:
            raise RefusedError(f"the brick of share {share.name} is still starting")


def check_other_bricks(settings: Settings) -> None:
    """Raise RefusedError if this node's brick must stay online because another brick is down or not healed."""
    for share in active_shares(settings):
        if reason := offline_obstacle(share.name):
            raise RefusedError(f"share {share.name} needs this node: {reason}")
