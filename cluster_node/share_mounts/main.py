"""Manage the mounts of shares on this node. Usage: share-mounts STEP

keep    until the service stops, remount shares when needed and write metrics
state   print as JSON which shares are mounted
"""

import contextlib
import glob
import json
import os
import sys
import time
from collections.abc import Mapping

from cluster_node.base.commands import output, systemctl
from cluster_node.base.files import read_json, write_atomically
from cluster_node.share_mounts.mount_points import sources

SETTINGS, METRICS = "/etc/cluster/share-mounts.json", "/run/cluster-share-mounts/mounts.prom"
SECONDS = 5  # between two checks


def main() -> None:
    """Execute the step in the arguments."""
    if sys.argv[1:] == ["state"]:
        print(json.dumps({share: is_mounted(row["path"]) for share, row in mounts().items()}))
    elif sys.argv[1:] == ["keep"]:
        lost: set[str] = set()
        while True:
            keep(lost)
            time.sleep(SECONDS)
    else:
        sys.exit(__doc__)


def mounts() -> Mapping[str, Mapping[str, str]]:
    """Return the path and the unit of each share. The file is read each time, as the role can change it."""
    found: Mapping[str, Mapping[str, str]] = read_json(SETTINGS)
    return found


def keep(lost: set[str]) -> None:
    """Mount the shares that are not mounted, and write the metrics. See `mount` for the argument `lost`."""
    rows = {}
    for share, row in mounts().items():
        if not is_mounted(row["path"]):
            mount(row["path"], row["unit"], lost)
        rows[share] = int(is_mounted(row["path"]))
    text = "".join(f'cluster_share_mounted{{share="{share}"}} {value}\n' for share, value in rows.items())
    write_atomically(METRICS, text, durable=False)


def is_mounted(path: str) -> bool:
    """Return whether a share is mounted, and its client runs. Without a client, every access fails."""
    return path in sources() and any(words[-1:] == [path] for words in clients())


def clients() -> list[list[str]]:
    """Return the command lines of all GlusterFS clients. Their last word is the mount point."""
    found = []
    for name in glob.glob("/proc/[0-9]*/cmdline"):
        with contextlib.suppress(OSError), open(name, encoding="utf-8", errors="replace") as file:
            words = file.read().rstrip("\0").split("\0")
            if os.path.basename(words[0]) == "glusterfs":
                found.append(words)
    return found


def mount(path: str, unit: str, lost: set[str]) -> None:
    """Mount a share. If that fails, remove the empty mount point.

    If the directory stayed, programs could write to the local disk, and a backup would find no files.

    `lost` holds the mount units whose GlusterFS client died. Once such a share is mounted again, the services that
    need it are restarted, because their open files belong to the old mount.
    """
    if path in sources():
        lost.add(unit)
        detach(path)
    systemctl("start", unit)
    if path not in sources():
        with contextlib.suppress(OSError):
            os.rmdir(path)
    elif unit in lost:
        lost.remove(unit)
        if services := systemctl("show", "--property", "RequiredBy", "--value", unit).stdout.split():
            systemctl("try-restart", *services)


def detach(path: str) -> None:
    """Remove a mount whose client died, even if programs use it.

    Stopping the mount unit instead would also stop the services that need it, and nothing would start them again.
    umount runs through systemd-run, because this service is not permitted to unmount anything itself.
    """
    output("systemd-run", "--quiet", "--collect", "--service-type=oneshot", "umount", "--lazy", path)
