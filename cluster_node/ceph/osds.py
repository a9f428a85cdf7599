"""Create, run and remove the OSDs of this node. An OSD keeps all that it needs on its own disk."""

import glob
import json
import os
import shutil
import uuid
from collections.abc import Iterator

from cluster_node.base.commands import systemctl
from cluster_node.base.disks import describe_disk
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.ceph.existing import label, read
from cluster_node.ceph.keys import new_key
from cluster_node.ceph.tools import (
    FOLDER,
    SECRETS,
    Changes,
    Row,
    ask,
    call,
    disk_name,
    disk_unit,
    is_active,
    objection,
)

FOLDERS = f"{FOLDER}/osd"
OWNER = ("--setuser", "ceph", "--setgroup", "ceph")
TEBIBYTE = 1 << 40
EMPTIED = "cluster/emptied"  # below this key, the monitors keep the UUIDs of the OSDs that were removed safely


def all_osds() -> list[Row]:
    """Return the OSDs of the cluster."""
    return rows_of(ask("osd", "tree"))


def rows_of(tree: Row) -> list[Row]:
    """Return the rows of `ceph osd tree` for the OSDs, each with its `node`. One that never ran has none."""
    hosts = (row for row in tree["nodes"] if row["type"] == "host")
    node_of = {child: row["name"] for row in hosts for child in row["children"]}
    rows = (row for row in (*tree["nodes"], *tree["stray"]) if row["type"] == "osd")
    return [{**row, "node": node_of.get(row["id"], "")} for row in rows]


def activated() -> dict[str, int]:
    """Return the ID of the OSD that last ran on each disk, by the disk's name."""
    texts = {path.split("/")[-2]: read(path) for path in glob.glob(f"{FOLDERS}/*/whoami")}
    return {name: int(text) for name, text in texts.items() if text}


def disk_ids(settings: Row) -> dict[str, int | None]:
    """Return the ID of the OSD on each disk of the topology; None if the disk has none that the cluster knows."""
    ids = {row["uuid"]: row["osd"] for row in ask("osd", "dump")["osds"]}
    return {disk: ids.get(label(disk)[0]) for disk in settings["disks"]}


def fresh_folder(disk: str) -> str:
    """Return the emptied directory of a disk's OSD, and let Ceph's account use the disk."""
    folder = f"{FOLDERS}/{disk_name(disk)}"
    shutil.rmtree(folder, ignore_errors=True)
    os.makedirs(folder, 0o750)
    for path in (folder, disk):
        shutil.chown(path, "ceph", "ceph")
    return folder


def create(settings: Row, changes: Changes) -> None:
    """Create an OSD on each empty disk, and start the OSDs."""
    for disk, number in ({} if settings["leaving"] else disk_ids(settings)).items():
        if number is None and not changes.dry:
            if label(disk)[0] and not objection("config-key", "exists", f"{EMPTIED}/{label(disk)[0]}"):
                call("wipefs", "--all", "--types", "ceph_bluestore", disk)  # it is back, and has no data
            refuse_data(disk)
            systemctl("stop", disk_unit(disk))  # the OSD of the disk that was there before
            changes.actions.append(f"create osd.{format_disk(disk)} on {disk}")
        if not is_active(disk_unit(disk)):
            if number is not None:
                changes.actions.append(f"start osd.{number}")
            changes.make("", "systemctl", "daemon-reload")
            changes.make("", "systemctl", "restart", disk_unit(disk))


def refuse_data(disk: str) -> None:
    """Raise RefusedError unless a disk is empty."""
    found = describe_disk(disk)
    if label(disk)[1] == read_json(SECRETS)["fsid"]:
        raise RefusedError(
            f"{disk} has an OSD of this cluster that the monitors do not know, and may have data. It was not "
            "changed. Next: take it out of `osd_disks`, or see `Lost monitors` in docs/how-to/ceph.md"
        )
    if reason := found["obstacle"] or (found["signatures"] and f"has {found['signatures'][0][0]} on it"):
        raise RefusedError(f"{disk} {reason}, and was not formatted. Next: cluster plan")


def format_disk(disk: str) -> int:
    """Create an OSD, and return its ID. If that fails, the disk has no signature, as before."""
    name, key, folder = str(uuid.uuid4()), new_key(), fresh_folder(disk)
    number = int(call("ceph", "osd", "new", name, "-i", "-", stdin=json.dumps({"cephx_secret": key})))
    options = ("--id", str(number), "--osd-uuid", name, "--osd-data", folder, "--bluestore-block-path", disk)
    try:
        call("ceph-osd", "--mkfs", "--no-mon-config", "--keyfile", "-", *options, *OWNER, stdin=key, seconds=600)
    except RefusedError:
        if label(disk)[0] in (name, ""):
            call("wipefs", "--all", "--types", "ceph_bluestore", disk)
        call("ceph", "osd", "purge-new", str(number), "--yes-i-really-mean-it")
        raise
    return number


def run(settings: Row, name: str) -> None:
    """Build an OSD's directory from its disk, as ceph-volume does, and become the OSD."""
    disk = next((disk for disk in settings["disks"] if disk_name(disk) == name), "")
    if label(disk)[1] != read_json(SECRETS)["fsid"]:
        raise RefusedError(f"{disk or name} is missing, or has no OSD of this cluster")
    folder = fresh_folder(disk)
    call("ceph-bluestore-tool", "prime-osd-dir", "--dev", disk, "--path", folder, "--no-mon-config")
    if not os.path.lexists(f"{folder}/block"):
        os.symlink(disk, f"{folder}/block")
    call("chown", "-R", "ceph:ceph", folder)
    options = ("--id", str(activated()[name]), "--osd-data", folder, "--keyring", f"{folder}/keyring")
    os.execv("/usr/bin/ceph-osd", ["ceph-osd", "--foreground", *options, *OWNER])  # noqa: S606


def sorted_osds(settings: Row) -> tuple[list[Row], list[Row]]:
    """Return the OSDs of this node that stay, and those that leave.

    The first node of a run also takes care of the OSDs whose nodes have left the topology.
    """
    wanted = set() if settings["leaving"] else {*disk_ids(settings).values()}
    rows, known = all_osds(), {"", *settings["cluster"]["sites"]}
    own = [row for row in rows if row["node"] == settings["node"]]
    orphans = [row for row in rows if settings["is_first"] and row["node"] not in known and row not in own]
    return [row for row in own if row["id"] in wanted], [
        *(row for row in own if row["id"] not in wanted),
        *orphans,
    ]


def weigh(settings: Row, changes: Changes) -> None:
    """Take the weight from the OSDs that leave, so that their data moves. Give it back if they stay after all."""
    staying, leaving = sorted_osds(settings)
    for row in leaving:
        if row["crush_weight"]:
            text = f"move the data of {row['name']} to other disks"
            changes.make(text, "ceph", "osd", "crush", "reweight", row["name"], "0")
        if row["status"] == "down" and row["reweight"]:
            changes.make("", "ceph", "osd", "out", row["name"])
    for row in (row for row in staying if not row["crush_weight"]):
        disk = next(disk for disk, number in disk_ids(settings).items() if number == row["id"])
        weight = f"{describe_disk(disk)['size'] / TEBIBYTE:.5f}"
        changes.make(f"store data on {row['name']} again", "ceph", "osd", "crush", "reweight", row["name"], weight)
        changes.make("", "ceph", "osd", "in", row["name"])


def needed(settings: Row) -> Iterator[str]:
    """Yield the OSDs that leave, but of which Ceph does not say yet that it can do without them."""
    return (row["name"] for row in sorted_osds(settings)[1] if objection("osd", "safe-to-destroy", str(row["id"])))


def remove(settings: Row, changes: Changes) -> None:
    """Remove the OSDs that leave. Their disks are not erased. Without --force, Ceph refuses while it needs one."""
    leaving = sorted_osds(settings)[1]
    for row in leaving:
        changes.actions.append(f"remove {row['name']}; its disk is not erased")
        if not changes.dry:
            purge(row)
    if changes.dry:
        return
    kept = set() if settings["leaving"] else {*map(disk_name, settings["disks"])}
    for name in {*activated()} - kept:
        forget(name)
    for node in {row["node"] for row in leaving} - {row["node"] for row in all_osds()} if leaving else ():
        call("ceph", "osd", "crush", "remove", node)


def purge(row: Row) -> None:
    """Stop an OSD that has no data, and delete it from the cluster's maps."""
    if reason := objection("osd", "safe-to-destroy", str(row["id"])):
        raise RefusedError(f"{row['name']} was not removed: {reason}. Next: repeat this command")
    for name in (name for name, number in activated().items() if number == row["id"]):
        forget(name)
    [former] = (osd["uuid"] for osd in ask("osd", "dump")["osds"] if osd["osd"] == row["id"])
    call("ceph", "osd", "down", row["name"], "--definitely-dead")
    call("ceph", "osd", "purge", row["name"], "--force")
    call("ceph", "config-key", "set", f"{EMPTIED}/{former}", row["name"])


def forget(name: str) -> None:
    """Stop the unit of a disk, and delete its directory."""
    for verb in ("stop", "reset-failed"):
        systemctl(verb, f"cluster-ceph-osd@{name}")
    shutil.rmtree(f"{FOLDERS}/{name}")
