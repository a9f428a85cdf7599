"""Prepare block devices for mounting. Usage: prepare STEP FILESYSTEMS

  check     refuse a directory with data; list the names of the units, and drop-ins to remove
  look      list the devices of other roles that `format` would format; the inspection lists a node's own disks
  format    make a file system on each empty device, and refuse a device with other data

FILESYSTEMS is the role's variable `mounts_filesystems`, as JSON. No step erases a device.
"""

import json
import os
import re
from glob import escape, glob
from typing import Any

from cluster_node.base.commands import command_output
from cluster_node.base.disks import describe_disk
from cluster_node.base.errors import RefusedError
from cluster_node.base.filesystems import is_empty, make_filesystem
from cluster_node.base.steps import run_step

Row = dict[str, Any]
UNITS = "/etc/systemd/system"


def unit_name(path: str) -> str:
    """Return the name that systemd gives to a path, without a suffix. See systemd.unit(5), "String escaping"."""
    return re.sub(r"[^A-Za-z0-9:_./]", lambda match: f"\\x{ord(match[0]):02x}", path[1:]).replace("/", "-")


def is_mounted(row: Row) -> bool:
    """Return whether the device is mounted. Raises RefusedError if mounting it would hide data."""
    if not (directory := row.get("directory")) or not os.path.lexists(directory):
        return False
    if os.path.realpath(directory) != directory or not os.path.isdir(directory):
        raise RefusedError(f"{directory} is a file, or is reached through a link; name a real directory")
    sources = command_output("findmnt", "--noheadings", "--output", "SOURCE", "--mountpoint", directory).split()
    if sources and os.path.realpath(sources[-1]) != os.path.realpath(row["device"]):
        raise RefusedError(f"{directory} is mounted from {sources[-1]}, not {row['device']}; unmount it first")
    if not sources and (names := sorted(os.listdir(directory))):
        raise RefusedError(
            f"{directory} is not empty (it has {names[0]}), and a mount would hide that. Stop what uses the "
            "directory, move its content away, run `cluster up --only` with this stage, and move it back"
        )
    return bool(sources)


def check(text: str) -> Row:
    """Return each mount with the names of its units, and the drop-ins of units that no longer need a mount."""
    rows, left_over = [], []
    for row in json.loads(text):
        is_mounted(row)
        if row.get("directory"):
            name = unit_name(row["directory"])
            drop_ins = [f"{UNITS}/{unit}.d/40-{name}.conf" for unit in row.get("units") or ()]
            left_over += sorted({*glob(f"{UNITS}/*.d/40-{escape(name)}.conf")} - {*drop_ins})
            rows.append(
                {**row, "unit": f"{name}.mount", "escaped": unit_name(row["device"]), "drop_ins": drop_ins}
            )
    return {"mounts": rows, "left_over": left_over}


def format_all(text: str) -> Row:
    """Make the missing file systems. Return the result for the module `run_program`."""
    actions = []
    for row in json.loads(text):
        if not is_mounted(row) and is_empty(row):
            make_filesystem(row)
            actions.append(f"format {row['device']} with {row['type']}")
    return {"actions": actions, "diff": ""}


def look(text: str) -> Row:
    """Return what `format` would do to devices that another role attaches, for the module `run_program`."""
    actions = []
    for row in (row for row in json.loads(text) if row.get("provider") or not row.get("directory")):
        action = f"format {row['device']} with {row['type']}"
        if not os.path.exists(row["device"]):
            actions.append(f"{action} once it is attached, if it is empty")
        elif not (disk := describe_disk(row["device"]))["signatures"]:
            actions.append(f"{action} ({disk['size'] / 1e6:.0f} MB, empty)")
    return {"actions": actions, "diff": ""}


def main() -> None:
    """Execute the step that the command line names."""
    run_step(__doc__, {"check": check, "look": look, "format": format_all})
