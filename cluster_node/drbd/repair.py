"""Repair a split brain on the node whose changes are given up. Its copy is first saved as an image of the disk."""

import os
import shutil
import time
from glob import glob
from xml.etree import ElementTree as ET

from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError
from cluster_node.base.waiting import wait_for
from cluster_node.drbd.state import (
    CONNECTED,
    FENCE_PREFIX,
    FOLDER,
    PRIMARY,
    Row,
    drbdadm,
    generation,
    pinned_to,
    primitive_id,
    read_cib,
    running,
)

CHUNK_BYTES = 1 << 20
RESERVE_BYTES = 512 << 20  # stays free for the node's logs and for Pacemaker
SAVE_SECONDS, CONNECT_SECONDS = 5, 60
DEMOTE_SECONDS = 900  # each action has a time limit in Pacemaker


def state_of(name: str) -> Row:
    """Return the state of a resource. Raises RefusedError if it does not run."""
    if name not in (rows := running()):
        raise RefusedError(f"{name} does not run on this node")
    return rows[name]


def image_path(name: str) -> str:
    """Return the path of the image. It has the generation, so that the images of different data differ."""
    return f"{FOLDER}/{name}.{generation(name)}.img"


def room(name: str) -> Row:
    """Return the bytes that the rest of the image needs, and those that it may take."""
    image = image_path(name)
    done = sum(os.path.getsize(path) for path in (image, f"{image}.part") if os.path.exists(path))
    free = max(0, shutil.disk_usage(FOLDER).free - RESERVE_BYTES)
    return {"needed": max(0, state_of(name)["size"] - done), "free": free, "folder": FOLDER}


def connect(name: str) -> None:
    """Make a running resource attach its disk, and listen for the other node."""
    state_of(name)
    drbdadm("adjust", name)


def disconnect(name: str) -> None:
    """Make a resource stop listening for the other node."""
    if state_of(name)["connection"] != "StandAlone":
        drbdadm("disconnect", name)


def ban(name: str, node: str) -> str:
    """Return the constraint that keeps a node from being promoted. Its ID lets `cluster up` remove it."""
    fields = {"id": f"cluster.rejoin.{name}", "rsc": f"{primitive_id(name)}-clone", "node": node}
    return ET.tostring(ET.Element("rsc_location", fields, role="Promoted", score="-INFINITY"), "unicode")


def retire(name: str, node: str) -> None:
    """Make sure that this copy no longer changes, and let the other node take over."""
    run("cibadmin", "--modify", "--allow-create", "--scope=constraints", "--xml-text", ban(name, node))
    failure = f"Pacemaker does not demote {name}; see: cluster status"
    wait_for(lambda: state_of(name)["role"] != PRIMARY, DEMOTE_SECONDS, failure, period=1)
    disconnect(name)
    drbdadm("outdate", name)
    if (cib := read_cib()) is not None and pinned_to(cib, name) == node:
        key = f"{FENCE_PREFIX}-{name}-{primitive_id(name)}-clone"
        run("cibadmin", "--delete", "--xml-text", f'<rsc_location id="{key}"/>')


def require_retired(name: str) -> Row:
    """Return the state of a resource. Raises RefusedError if its copy could change."""
    state = state_of(name)
    if state["disk"] != "Outdated" or state["connection"] == CONNECTED:
        raise RefusedError(f"the copy of {name} is {state['disk']} and {state['connection']}, so it could change")
    return state


def save(name: str) -> Row:
    """Continue the image, and return its path and the bytes that are left."""
    state, image = require_retired(name), image_path(name)
    if os.path.exists(image):
        return {"path": image, "left": 0}
    if (space := room(name))["needed"] > space["free"]:
        raise RefusedError(f"{FOLDER} has too little free space for the copy of {name}")
    for path in glob(f"{FOLDER}/{name}.*.img.part"):
        if path != f"{image}.part":
            os.unlink(path)
    left = copy_for(SAVE_SECONDS, drbdadm("sh-ll-dev", name).strip(), f"{image}.part", state["size"])
    if not left:
        os.rename(f"{image}.part", image)
        run("sync", FOLDER)
    return {"path": image, "left": left}


def copy_for(seconds: float, disk: str, image: str, size: int) -> int:
    """Append to an image from the first `size` bytes of a disk, without storing zeros. Return the bytes left."""
    deadline = time.monotonic() + seconds
    with open(disk, "rb") as source, open(os.open(image, os.O_RDWR | os.O_CREAT, 0o600), "r+b") as target:
        # DRBD writes past the cache of its disk, so that cache can be outdated.
        os.posix_fadvise(source.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        position = source.seek(target.seek(0, os.SEEK_END))
        while position < size:
            if not (chunk := source.read(min(CHUNK_BYTES, size - position))):
                raise RefusedError(f"{disk} ends after {position} of {size} bytes")
            if chunk != bytes(len(chunk)):
                target.seek(position)
                target.write(chunk)
            position += len(chunk)
            if time.monotonic() > deadline:
                break
        target.flush()
        os.fsync(target.fileno())  # before the size, which tells the next call where to continue
        target.truncate(position)
        os.fsync(target.fileno())
    return size - position


def discard(name: str, node: str) -> None:
    """Connect as the loser of a split brain. DRBD then overwrites what has changed on either node."""
    require_retired(name)
    if not os.path.exists(image_path(name)):
        raise RefusedError(f"the copy of {name} has not been saved")
    disconnect(name)
    drbdadm("connect", "--discard-my-data", name)
    failure = f"{name} does not connect to the other node; see: journalctl -k"
    try:
        wait_for(lambda: state_of(name)["replication"] != "Off", CONNECT_SECONDS, failure, period=1)
    except RefusedError:
        disconnect(name)  # the permission to discard must not outlast this command
        raise
    run("cibadmin", "--delete", "--xml-text", ban(name, node))
