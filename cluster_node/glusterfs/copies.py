"""The state of the copies (bricks) of shares: whether they run, and how many files need healing."""

import glob
import os
from pathlib import Path
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.base.site_permit import clock
from cluster_node.glusterfs.command import query
from cluster_node.glusterfs.settings import Settings, Share
from cluster_node.glusterfs.volumes import volumes

VOLUME_ID = "trusted.glusterfs.volume-id"  # an extended attribute that GlusterFS sets on each brick
START_TIME_FIELD = 19  # in /proc/PID/stat, after the name of the program
OPEN_SECONDS = 5.0  # with two sites, a brick starts read-only, and cluster-sites.service makes it writable by then


def state(settings: Settings) -> dict[str, dict[str, Any]]:
    """Return whether each copy is up, and how many of its files have changes that another copy lacks."""
    return {share.name: {"up": is_up(share), "unhealed": unhealed(share)} for share in settings.own_shares}


def is_up(share: Share) -> bool:
    """Return whether the process of this node's copy runs."""
    return process_of(share.name) is not None


def process_of(share: str) -> int | None:
    """Return the process ID of this node's copy; None if it does not run."""
    for path in glob.glob(f"/run/gluster/vols/{share}/*.pid"):
        try:
            with open(path, encoding="utf-8") as file:
                number = file.read().strip()
            with open(f"/proc/{number}/comm", encoding="utf-8") as file:
                return int(number) if file.read().startswith("glusterfsd") else None
        except OSError:
            continue
    return None


def age(process: int) -> float:
    """Return the seconds since a process started; 0 if it has ended."""
    try:
        fields = Path(f"/proc/{process}/stat").read_text(encoding="utf-8").rpartition(")")[2].split()
    except OSError:
        return 0.0
    return clock() - int(fields[START_TIME_FIELD]) / os.sysconf("SC_CLK_TCK")


def unhealed(share: Share) -> int:
    """Return how many files of this node's copy have changes that another copy lacks.

    The index directory has one link for each such file, plus a base file whose name begins with "xattrop".
    """
    try:
        names = os.listdir(f"{share.brick}/.glusterfs/indices/xattrop")
    except OSError:
        return 0
    return sum(1 for name in names if not name.startswith("xattrop"))


def has_data(share: Share) -> bool:
    """Return whether this node's copy exists."""
    try:
        return bool(os.getxattr(share.brick, VOLUME_ID))
    except OSError:
        return False


def incomplete(volume: str, old: str = "") -> str:
    """Return why taking one brick of a volume away would lose or block files, or "" if that is safe.

    `old` is a brick that will be replaced. If it is down, only the other bricks are checked.
    """
    summary = query("volume", "heal", volume, "info", "summary")
    rows = {row.findtext("name", ""): row for row in summary.iter("brick")}
    down = [name for name, row in rows.items() if row.findtext("status") != "Connected"]
    if others := [name for name in down if name != old]:
        return f"{others[0]} is down"
    if down:  # only `old` is down; the changes that it lacks cannot be healed and do not matter
        return ""
    number = sum(int(row.findtext("totalNumberOfEntries", "0")) for row in rows.values())
    return f"{number} files are not yet healed" if number else ""


def existing(settings: Settings) -> list[Share]:
    """Return the started shares that have a brick with data on this node."""
    used = {brick for volume in volumes().values() if volume.started for brick in volume.bricks}
    return [share for share in settings.own_shares if settings.own_brick(share) in used and has_data(share)]


def check(settings: Settings) -> None:
    """Raise RefusedError if a copy on this node does not run, although its data exists."""
    for share in existing(settings):
        if (process := process_of(share.name)) is None:
            raise RefusedError(f"the copy of share {share.name} does not run")
        if share.has_two_sites and age(process) < OPEN_SECONDS:
            raise RefusedError(f"the copy of share {share.name} is still starting")


def check_others(settings: Settings) -> None:
    """Raise RefusedError if a share needs the copy on this node, because another one is down or not healed."""
    for share in existing(settings):
        if why := incomplete(share.name):
            raise RefusedError(f"share {share.name} needs this node: {why}")
