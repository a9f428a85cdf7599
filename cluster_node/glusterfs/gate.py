"""Allow or refuse writes at this node's copy (brick) of a share that has two sites.

Both volumes have the option `features.read-only`, so every brick starts read-only. An option can only be
changed with the other nodes of the pool, but a node that is cut off must be able to refuse writes on its own. So
this node overrides the option in its own volume files, for as long as a flag in /run exists. Only
cluster-sites.service creates that flag.
"""

import glob
import json
import os
import re
from contextlib import suppress
from pathlib import Path

from cluster_node.base.files import read_json, write_atomically
from cluster_node.base.locks import held
from cluster_node.base.site_permit import RUN, clock
from cluster_node.base.waiting import wait_for
from cluster_node.glusterfs.pool import FOLDER
from cluster_node.glusterfs.settings import READ_ONLY, Settings

OPTION = re.compile(r"^( *option read-only) \w+$", re.MULTILINE)
LOCK = f"{RUN}/gates.lock"
DECISION_SECONDS = 30
# GlusterFS runs the programs in its directory `filter` whenever it has written a volume file.
FILTER, VERSIONS = "/usr/local/lib/cluster/glusterfs-filter", "/usr/lib/*/glusterfs/*/xlator"


def flag(share: str) -> Path:
    """Return the file that exists while this node's brick may take writes."""
    return Path(f"{RUN}/{share}.open")


def is_guarded(share: str) -> bool:
    """Return whether the volume is read-only by default. The flag has an effect only on such a volume."""
    try:
        return f"{READ_ONLY}=on" in Path(f"{FOLDER}/vols/{share}/info").read_text(encoding="utf-8").splitlines()
    except FileNotFoundError:
        return False


def set_open(share: str, is_open: bool, until: float | None = None) -> bool:
    """Set the flag, and return whether a volume file changed. A running brick rereads its file on SIGHUP.

    `until` is the end of the lease, by `clock`. None means no limit.
    """
    if is_open:
        write_atomically(flag(share), json.dumps(until), 0o600, durable=False)
    else:
        flag(share).unlink(missing_ok=True)
    return is_guarded(share) and apply_flag(share)


def has_expired(share: str) -> bool:
    """Return whether the flag still exists although its lease has ended."""
    try:
        until = read_json(flag(share))
    except FileNotFoundError:
        return False
    return until is not None and bool(clock() >= until)


def apply_flag(share: str) -> bool:
    """Make the volume files of a share agree with its flag. Return whether one of them changed."""
    changed = False
    with held(LOCK):
        value = "off" if flag(share).exists() else "on"
        for path in Path(f"{FOLDER}/vols/{share}").glob(f"{share}.*-brick.vol"):
            with suppress(FileNotFoundError):  # the brick has just moved to another node
                old = path.read_text(encoding="utf-8")
                if (new := OPTION.sub(rf"\1 {value}", old)) != old:
                    write_atomically(path, new, 0o600)
                    changed = True
    return changed


def apply_flags(settings: Settings) -> None:
    """Apply the flags again after GlusterFS has written new volume files.

    This uses the settings instead of `is_guarded`, because GlusterFS has not stored a changed option yet.
    """
    for share in settings.own_shares:
        if share.has_two_sites:
            apply_flag(share.name)


def wait_until_decided(share: str) -> None:
    """If the share runs, wait until cluster-sites.service allows writes or finds the other site active.

    Call this before the volume becomes read-only by default. Raises RefusedError.
    """

    def is_decided() -> bool:
        reports = [read_json(path) for path in Path(RUN).glob("*.json")]
        own = (each for each in reports if each["state"] and each["state"]["site"] == share)
        return flag(share).exists() or any(each["record"]["active"] != share for each in own)

    why = f"share {share} would become read-only, because cluster-sites.service has not allowed its writes"
    wait_for(is_decided, DECISION_SECONDS, f"{why}. Next: cluster up; or see: cluster logs -s cluster-sites")


def close_all(settings: Settings) -> None:
    """Make all bricks of shares with two sites start read-only. Call this before GlusterFS starts."""
    for share in settings.own_shares:
        set_open(share.name, False)


def link_filter() -> None:
    """Make GlusterFS run `apply_flags`. Otherwise, changing an option would stop the writes for a second."""
    for folder in glob.glob(VERSIONS):
        link = Path(folder).with_name("filter") / "cluster"
        link.parent.mkdir(exist_ok=True)
        if not os.path.lexists(link):
            link.symlink_to(FILTER)
