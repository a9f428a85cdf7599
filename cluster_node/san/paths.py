"""Read which paths to the LUNs work."""

import os
import re
from pathlib import Path
from typing import Any

from cluster_node.base.commands import command_output
from cluster_node.base.metrics import write_samples

Settings = dict[str, Any]  # the content of /etc/cluster/san.json
SYSFS = Path("/sys")


def read_attribute(path: Path) -> str:
    """Return an attribute in sysfs; empty if its object has just gone."""
    try:
        return path.read_text().strip()
    except OSError:
        return ""


def portal_of(session: str) -> str:
    """Return the address to which a session with this number has logged in."""
    return read_attribute(SYSFS / f"class/iscsi_connection/connection{session}:0/persistent_address")


def working_paths(settings: Settings) -> dict[str, list[str]]:
    """Return, for each LUN, the portals through which multipath sends its requests."""
    listing = command_output("multipathd", "show", "paths", "raw", "format", "%d %w %t", seconds=10)
    portals: dict[str, set[str]] = {}
    for device, wwid in re.findall(r"(?m)^(\S+) +(\S+) +active *$", listing):
        match = re.search(r"/session(\d+)/", os.path.realpath(SYSFS / "block" / device))
        if match and read_attribute(SYSFS / f"class/iscsi_session/session{match[1]}/state") == "LOGGED_IN":
            portals.setdefault(wwid, set()).add(portal_of(match[1]))
    return {lun["name"]: sorted(portals.get(lun["wwid"], ())) for lun in settings["luns"]}


def write_metrics(settings: Settings, path: str) -> None:
    """Write the state of each path for the node exporter."""
    samples = (
        ("path_up", {"lun": name, "portal": portal}, portal in working)
        for name, working in working_paths(settings).items()
        for portal in settings["portals"]
    )
    write_samples(path, "cluster_san", samples)
