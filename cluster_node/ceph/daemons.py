"""Prepare this node's daemons, and tell whether they work and whether they may stop."""

import json
import os
import shutil
from collections.abc import Iterator

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json, write_atomically
from cluster_node.ceph import monitor, osds, s3
from cluster_node.ceph.existing import read
from cluster_node.ceph.tools import (
    FOLDER,
    MEMBERSHIP,
    SECRETS,
    Changes,
    Row,
    ask,
    call,
    daemon_name,
    disk_name,
    disk_unit,
    is_active,
    objection,
    unit,
)

CAPABILITIES = {
    "mgr": ("mon", "allow profile mgr", "osd", "allow *", "mds", "allow *"),
    "mds": ("mon", "profile mds", "mgr", "profile mds", "osd", "allow rw tag cephfs *=*", "mds", "allow"),
    "rgw": ("mon", "allow *", "mgr", "allow rw", "osd", "allow rwx tag rgw *=*"),
}


def prepare(settings: Row, changes: Changes) -> None:
    """Write the daemons' keys, and the options that each reads only when it starts."""
    if not changes.dry and not os.path.exists(MEMBERSHIP):
        write_atomically(MEMBERSHIP, read_json(SECRETS)["fsid"])
    for daemon in settings["daemons"]:
        files = {"start-options": "".join(start_options(settings, daemon))}
        if daemon in CAPABILITIES:
            files["keyring"] = keyring(daemon, settings["node"], dry=changes.dry)
        for name, text in files.items():
            if read(path := f"{FOLDER}/{daemon}.{name}").decode() != text:
                changes.actions.append(f"change the {name} of {unit(daemon)}, which then restarts")
                if not changes.dry:
                    write_atomically(path, text, 0o600)
                    shutil.chown(path, "ceph", "ceph")


def keyring(daemon: str, node: str, *, dry: bool) -> str:
    """Return a daemon's keyring. Unless `dry`, its key is created if the cluster has none."""
    name = daemon_name(daemon, node)
    if dry and objection("auth", "get-key", name):
        return "missing"
    return call("ceph", "auth", "get-or-create", name, *CAPABILITIES[daemon])


def start_options(settings: Row, daemon: str) -> Iterator[str]:
    """Yield the user's options for a daemon that Ceph cannot change while it runs."""
    for who, rows in settings["cluster"]["own_options"].items():
        if who.partition(".")[0] in ("global", "client" if daemon == "rgw" else daemon):
            for key in (key for key in rows if "/" not in key):
                if not ask("config", "help", key)["can_update_at_runtime"]:
                    yield f"{who} {key} {rows[key]}\n"


def obstacle(settings: Row, daemon: str) -> str:
    """Return why this node's daemons of one kind do not work yet; empty if they do. Raises RefusedError."""
    name = daemon_name(daemon, settings["node"]).partition(".")[2]
    if daemon == "mon":
        return monitor.obstacle(settings)
    if daemon == "rgw":
        return "" if s3.answers(settings) else "the gateway does not answer"
    if daemon == "osd":
        return next(silent_osds(settings), "")
    if daemon == "mgr":
        state = ask("mgr", "dump")
        names = (state["active_name"], *(row["name"] for row in state["standbys"]))
        return "" if state["available"] and name in names else "the manager has not registered, or none is active"
    found = json.loads(call("ceph", "daemon", f"/run/ceph/ceph-mds.{name}.asok", "status"))["state"]
    return "" if found in ("up:active", "up:standby") else f"the metadata server is {found}"


def silent_osds(settings: Row) -> Iterator[str]:
    """Yield a sentence for each disk whose OSD is not up."""
    up, ids = {row["id"] for row in osds.all_osds() if row["status"] == "up"}, osds.activated()
    for disk in () if settings["leaving"] else settings["disks"]:
        if not is_active(disk_unit(disk)) or ids.get(disk_name(disk)) not in up:
            yield f"the OSD on {disk} is not up; see: journalctl -u {disk_unit(disk)}"


def reason_to_run(settings: Row, daemons: list[str]) -> str:
    """Return why Ceph cannot do without these daemons of this node now; empty if it can."""
    for daemon in {"mon", "osd", "mds"}.intersection(daemons):
        names = [daemon_name(daemon, settings["node"]).partition(".")[2]]
        if daemon == "osd":
            rows = (row for row in osds.all_osds() if row["node"] == settings["node"] and row["status"] == "up")
            names = [str(row["id"]) for row in rows]
        if names and is_active(unit(daemon)) and (reason := objection(daemon, "ok-to-stop", *names)):
            return f"Ceph does not let {daemon}.{names[0]} stop: {reason}"
    return ""


def require(reason: str) -> None:
    """Raise RefusedError if there is a reason."""
    if reason:
        raise RefusedError(reason)
