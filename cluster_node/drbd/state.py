"""Read the state of DRBD 8.4 on this node."""

import os
import re
import shutil
import subprocess
from glob import glob
from typing import Any
from xml.etree import ElementTree as ET

from cluster_node.base.commands import command_output, run
from cluster_node.base.errors import RefusedError

Row = dict[str, Any]
FOLDER = "/var/lib/cluster-drbd"  # has the saved copies, and the marks of the handlers and of `create`
FENCE_PREFIX = "drbd-fence-by-handler"
SECONDS = 10
UP_TO_DATE, CONNECTED, PRIMARY = "UpToDate", "Connected", "Primary"


def primitive_id(name: str) -> str:
    """Return the ID of a resource in Pacemaker."""
    return f"drbd-{name}"


def drbdadm(*words: str) -> str:
    """Run drbdadm, and return its output. Raises RefusedError, without the shared secret."""
    result = subprocess.run(["drbdadm", *words], capture_output=True, text=True, errors="replace", check=False)
    if result.returncode:
        reason = re.sub(r"(shared-secret\W+)[^\s']+", r"\1***", result.stderr.strip())
        raise RefusedError(f"drbdadm {words[0]} failed: {reason}")
    return result.stdout


def parse_events(text: str) -> dict[str, Row]:
    """Return the running resources by name, from the output of `drbdsetup events2 --now --statistics`."""
    objects: dict[str, dict[str, dict[str, str]]] = {}
    for kind, fields in re.findall(r"(?m)^exists (\S+) (name:.*)$", text):
        values = dict(re.findall(r"([\w-]+):(\S+)", fields))
        objects.setdefault(values["name"], {})[kind] = values
    return {name: resource_row(found) for name, found in objects.items()}


def resource_row(objects: dict[str, dict[str, str]]) -> Row:
    """Return the state of one resource. Sizes are in bytes."""
    own, device, link, peer = (objects.get(key, {}) for key in ("resource", "device", "connection", "peer-device"))
    return {
        "minor": int(device["minor"]) if device else None,
        "role": own.get("role", "Unknown"),
        "disk": device.get("disk", "Diskless"),
        "suspended": own.get("suspended", "no") != "no",
        "connection": link.get("connection", "StandAlone"),
        "replication": peer.get("replication", "Off"),
        "peer_role": link.get("role", "Unknown"),
        "peer_disk": peer.get("peer-disk", "DUnknown"),
        "size": 1024 * int(device.get("size", 0)),
        "out_of_sync": 1024 * int(peer.get("out-of-sync", 0)),
    }


def running() -> dict[str, Row]:
    """Return the resources that run on this node."""
    if not (os.path.exists("/proc/drbd") and shutil.which("drbdsetup")):
        return {}
    return parse_events(run("drbdsetup", "events2", "--now", "--statistics", "all"))


def generation(name: str) -> str:
    """Return the ID of the generation of a copy's data, without the bit that tells the role."""
    return f"{int(drbdadm('get-gi', name).partition(':')[0], 16) & ~1:016x}"


def read_cib() -> ET.Element | None:
    """Return Pacemaker's configuration and status; None if it does not answer."""
    try:
        return ET.fromstring(command_output("cibadmin", "--query", seconds=SECONDS))  # noqa: S314
    except ET.ParseError:
        return None


def pinned_to(cib: ET.Element, name: str) -> str | None:
    """Return the only node that may be promoted, if the fence handler has excluded the other."""
    key = f"{FENCE_PREFIX}-{name}-{primitive_id(name)}-clone"
    expression = cib.find(f".//rsc_location[@id='{key}']//expression")
    return None if expression is None else expression.get("value")


def promotable_nodes(cib: ET.Element, name: str) -> list[str]:
    """Return the nodes that Pacemaker may promote now."""
    path, only = f".//nvpair[@name='master-{primitive_id(name)}']", pinned_to(cib, name)
    return [
        node.attrib["uname"]
        for node in cib.iterfind("status/node_state")
        if any(pair.get("value", "").isdigit() and int(pair.attrib["value"]) for pair in node.iterfind(path))
        and only in (None, node.get("uname"))
    ]


def has_split_brain(name: str) -> bool:
    """Return whether DRBD has found that both copies have changed, and has not copied any data since."""
    return os.path.exists(f"{FOLDER}/{name}.prom")


def status() -> Row:
    """Return the running resources, and the copies that `cluster rejoin` has saved."""
    rows = running()
    cib = read_cib() if rows else None
    for name, row in rows.items():
        row["split_brain"] = has_split_brain(name) and row["connection"] != CONNECTED
        row["promotable"] = [] if cib is None else promotable_nodes(cib, name)
    return {"resources": rows, "saved": sorted(glob(f"{FOLDER}/*.img"))}


def progress() -> str:
    """Return what this node must still do before it can take over from a running primary; "" if nothing."""
    if not (name := command_output("crm_node", "--name", seconds=SECONDS).strip()):
        return ""
    if subprocess.run(["crm_resource", "--wait", "--timeout=5s"], capture_output=True, check=False).returncode:
        return "Pacemaker is starting or moving resources"
    cib = read_cib()
    return "" if cib is None else backlog(running(), cib, name)


def backlog(rows: dict[str, Row], cib: ET.Element, node: str) -> str:
    """Return the state of a copy that is catching up; "" if there is none.

    Waiting would not help a copy that has no disk, that refuses to connect, or whose peer does not run.
    """
    for name, row in rows.items():
        able = promotable_nodes(cib, name)
        if able and node not in able and row["disk"] != "Diskless" and row["connection"] != "StandAlone":
            left = f"{-(-row['out_of_sync'] // 10**6)} MB left to copy"
            return f"DRBD resource {name}: {row['connection']}, {row['disk']}, {left}"
    return ""
