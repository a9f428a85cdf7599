"""Allow or refuse writes at this node's brick of a share that has two sites.

A node that is cut off must be able to refuse writes on its own, but changing a volume option requires the other
nodes of the pool. The volumes of both sites therefore always have the option `features.read-only`, so every brick
starts read-only. To allow writes, this node overrides the option in its local volume files for as long as a flag
file in /run exists. Only cluster-sites.service creates that file. The permission to accept writes can be limited
in time. It is then called a "lease", and the flag file contains the time at which the lease expires.
"""

import glob
import json
import os
import re
from contextlib import suppress
from pathlib import Path

from cluster_node.base.files import read_json, write_atomically
from cluster_node.base.locks import hold_lock
from cluster_node.base.site_permit import RUN_DIR, seconds_since_boot
from cluster_node.base.waiting import wait_for
from cluster_node.glusterfs.pool import GLUSTERD_DIR
from cluster_node.glusterfs.settings import READ_ONLY, Settings

READ_ONLY_OPTION = re.compile(r"^( *option read-only) \w+$", re.MULTILINE)
LOCK_FILE = f"{RUN_DIR}/gates.lock"
DECISION_TIMEOUT = 30
# GlusterFS runs the programs in its directory `filter` whenever it has written a volume file.
FILTER_PROGRAM, XLATOR_DIRS = "/usr/local/lib/cluster/glusterfs-filter", "/usr/lib/*/glusterfs/*/xlator"


def flag_path(share: str) -> Path:
    """Return the path of the flag file, which exists while this node's brick is allowed to accept writes."""
    return Path(f"{RUN_DIR}/{share}.open")


def is_read_only_by_default(share: str) -> bool:
    """Return whether the volume is read-only by default. The flag has an effect only on such a volume."""
    try:
        return (
            f"{READ_ONLY}=on" in Path(f"{GLUSTERD_DIR}/vols/{share}/info").read_text(encoding="utf-8").splitlines()
        )
    except FileNotFoundError:
        return False


def set_writable(share: str, writable: bool, expires_at: float | None = None) -> bool:
    """Create or remove the flag file, and return whether a volume file changed.

    A running brick notices a changed volume file only after it receives SIGHUP. `expires_at` is when the lease
    expires, in seconds since boot (see base/site_permit.py). None means that the lease does not expire.
    """
    if writable:
        write_atomically(flag_path(share), json.dumps(expires_at), 0o600, durable=False)
    else:
        flag_path(share).unlink(missing_ok=True)
    return is_read_only_by_default(share) and apply_flag(share)


def has_expired(share: str) -> bool:
    """Return whether the flag still exists although its lease has expired."""
    try:
        expires_at = read_json(flag_path(share))
    except FileNotFoundError:
        return False
    return expires_at is not None and bool(seconds_since_boot() >= expires_at)


def apply_flag(share: str) -> bool:
    """Make the volume files of a share agree with its flag. Return whether any volume file changed."""
    changed = False
    with hold_lock(LOCK_FILE):
        value = "off" if flag_path(share).exists() else "on"
        for path in Path(f"{GLUSTERD_DIR}/vols/{share}").glob(f"{share}.*-brick.vol"):
            with suppress(FileNotFoundError):  # the brick has just moved to another node
                old = path.read_text(encoding="utf-8")
                if (new := READ_ONLY_OPTION.sub(rf"\1 {value}", old)) != old:
                    write_atomically(path, new, 0o600)
                    changed = True
    return changed


def apply_flags(settings: Settings) -> None:
    """Apply the flags again after GlusterFS has written new volume files.

    The settings decide which shares have two sites. `is_read_only_by_default` could give an outdated answer here,
    because GlusterFS runs this function before it has stored a changed option.
    """
    for share in settings.own_shares:
        if share.has_two_sites:
            apply_flag(share.name)


def wait_until_decided(share: str) -> None:
    """Wait until cluster-sites.service allows writes to a running share, or finds that the other site is active.

    Call this before the volume becomes read-only by default. Raises RefusedError.
    """

    def is_decided() -> bool:
        reports = [read_json(path) for path in Path(RUN_DIR).glob("*.json")]
        own_reports = (report for report in reports if report["state"] and report["state"]["site"] == share)
        return flag_path(share).exists() or any(report["record"]["active"] != share for report in own_reports)

    failure = f"share {share} would become read-only, because cluster-sites.service has not allowed its writes"
    wait_for(
        is_decided, DECISION_TIMEOUT, f"{failure}. Next: run `cluster up`, or see `cluster logs -s cluster-sites`"
    )


def make_all_read_only(settings: Settings) -> None:
    """Make this node's bricks of two-site shares start read-only. Call this before GlusterFS starts."""
    for share in settings.own_shares:
        set_writable(share.name, False)


def link_filter() -> None:
    """Make GlusterFS run `apply_flags`. Without this hook, changing an option would stop writes for a second."""
    for folder in glob.glob(XLATOR_DIRS):
        link = Path(folder).with_name("filter") / "cluster"
        link.parent.mkdir(exist_ok=True)
        if not os.path.lexists(link):
            link.symlink_to(FILTER_PROGRAM)
