"""Manage the mounts of shares on this node. Usage: share-mounts STEP

keep             run as a service that remounts shares when needed and writes metrics
state            print as JSON which shares are mounted
snapshot SHARE   take a snapshot of a share in Ceph, and mount it for a backup
release SHARE    delete that snapshot, if there is one
"""

import contextlib
import glob
import os
import signal
import time
from collections.abc import Callable, Mapping

from cluster_node.base.commands import command_output, systemctl
from cluster_node.base.files import read_json
from cluster_node.base.metrics import write_samples
from cluster_node.base.steps import run_step
from cluster_node.share_mounts import cephfs
from cluster_node.share_mounts.mount_points import mount_sources
from cluster_node.share_mounts.stale import is_stale

SETTINGS, METRICS = "/etc/cluster/share-mounts.json", "/run/cluster-share-mounts/mounts.prom"
CHECK_SECONDS = 5  # the pause between two checks


def main() -> None:
    """Execute the step that the command line names."""
    steps: dict[str, Callable[..., object]] = {
        "keep": keep,
        "state": lambda: {share: is_mounted(row["path"]) for share, row in configured_mounts().items()},
        "snapshot": lambda share: cephfs.take_snapshot(share, configured_mounts()[share]["unit"]),
        "release": cephfs.release_snapshot,
    }
    run_step(__doc__, steps)


def keep() -> None:
    """Keep the shares mounted until the service stops."""
    dead_units: set[str] = set()
    while True:
        maintain_mounts(dead_units)
        time.sleep(CHECK_SECONDS)


def configured_mounts() -> Mapping[str, Mapping[str, str]]:
    """Return the path and the unit of each share. The file is read each time, because the role can change it."""
    settings: Mapping[str, Mapping[str, str]] = read_json(SETTINGS)
    return settings


def maintain_mounts(dead_units: set[str]) -> None:
    """Mount the shares that are not mounted, and write the metrics. `mount()` explains `dead_units`."""
    mounted = {}
    for share, row in configured_mounts().items():
        for pid in client_processes(row["path"]):
            if cephfs.is_blocklisted(pid) or is_stale(pid, row["path"], row.get("servers", ())):
                print(f"the servers no longer accept the client of {share}; mounting it again", flush=True)
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)  # it must never send the writes that it has buffered
        if not is_mounted(row["path"]):
            mount(row["path"], row["unit"], dead_units)
        mounted[share] = int(is_mounted(row["path"]))
    write_samples(METRICS, "cluster_share", (("mounted", {"share": it}, value) for it, value in mounted.items()))


def is_mounted(path: str) -> bool:
    """Return whether a share is mounted and its client works. Without a client, access fails."""
    source = mount_sources().get(path)
    is_in_kernel = "=/volumes/" in (source or "")  # Ceph's own client
    return is_in_kernel or (source is not None and not all(map(cephfs.is_blocklisted, client_processes(path))))


def client_processes(path: str) -> list[int]:
    """Return the IDs of the client processes of a mount point, which is one of their arguments."""
    found = []
    for name in glob.glob("/proc/[0-9]*/cmdline"):
        with contextlib.suppress(OSError), open(name, encoding="utf-8", errors="replace") as file:
            args = file.read().rstrip("\0").split("\0")
            if os.path.basename(args[0]) in ("glusterfs", "ceph-fuse") and path in args:
                found.append(int(name.split("/")[2]))
    return found


def mount(path: str, unit: str, dead_units: set[str]) -> None:
    """Mount a share. If that fails, remove the empty mount point.

    If the mount point were not removed, programs could write to the local disk instead of the share, and a backup
    would see an empty share.

    `dead_units` lists the mount units whose client has died. When such a share is mounted again, the
    services that need the share are restarted, because their open files belong to the old mount.
    """
    if path in mount_sources():
        dead_units.add(unit)
        detach(path)
    systemctl("start", unit)
    if path not in mount_sources():
        with contextlib.suppress(OSError):
            os.rmdir(path)
    elif unit in dead_units:
        dead_units.remove(unit)
        if services := systemctl("show", "--property", "RequiredBy", "--value", unit).stdout.split():
            systemctl("try-restart", *services)


def detach(path: str) -> None:
    """Unmount a share whose client has died, even if programs are still using the mount.

    The mount unit is not stopped: that would also stop the services that need it, and nothing would restart them.
    umount runs through systemd-run, because this service is not permitted to unmount anything itself.
    """
    command_output("systemd-run", "--quiet", "--collect", "--service-type=oneshot", "umount", "--lazy", path)
