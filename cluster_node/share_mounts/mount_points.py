"""Check the mount points of shares on this node.

Usage: mount_points PATHS. PATHS is a JSON object that maps each mount point to the name of its share.

The result is a JSON object. `problems` has a sentence for each path that cannot be used, with the next step in
parentheses. `leftovers` are the units of shares that the node no longer mounts. `writers` names, for each
share with a copy on this node, the site that wrote its files, if the share has had two sites.
"""

import contextlib
import glob
import json
import os
import sys
from collections.abc import Iterable, Mapping

UNITS = "/etc/systemd/system"
MARK = "# Written by cluster for a share."  # the first line of the units
SHOWN = 3  # a message names at most this many files
OTHER = "use another path"


def main() -> None:
    """Print the result."""
    wanted: Mapping[str, str] = json.loads(sys.argv[1])
    problems = [problem(path, share) for path, share in wanted.items()]
    found = {"problems": list(filter(None, problems)), "leftovers": leftovers(wanted), "writers": writers()}
    print(json.dumps(found))


def writers() -> dict[str, str]:
    """Return the site in the mark of each brick (cluster_node/glusterfs/marks.py)."""
    found = {}
    for brick in glob.glob("/var/lib/cluster-shares/*/brick"):
        with contextlib.suppress(OSError):
            found[brick.split("/")[-2]] = json.loads(os.getxattr(brick, "trusted.cluster-site"))["site"]
    return found


def problem(path: str, share: str) -> str:
    """Return why a share cannot be mounted at this path, and what to do; empty if it can, or already is."""
    if source := sources().get(path):
        mounted = source.rpartition(":")[2].strip("/")
        return (
            "" if mounted == share else f"{path} is already the mount point of {source} (unmount that, or {OTHER})"
        )
    if os.path.realpath(path) != path:
        return f"{path} is a symbolic link or below one (use {os.path.realpath(path)})"
    try:
        names = sorted(os.listdir(path))
    except FileNotFoundError:
        return ""
    except NotADirectoryError:
        return f"{path} is not a directory (rename it, or {OTHER})"
    if not names:
        return ""
    more = f" and {len(names) - SHOWN} more" if len(names) > SHOWN else ""
    keep = (
        f"to keep them, rename it: mv {path} {path}.old; after the next run, copy them: cp -a {path}.old/. {path}/"
    )
    return f"{path} has files that the share would hide: {', '.join(names[:SHOWN])}{more} ({keep})"


def sources() -> dict[str, str]:
    """Return the source of each mount by its path (proc(5), "mountinfo")."""
    with open("/proc/self/mountinfo", encoding="utf-8", errors="replace") as file:
        rows = [line.split() for line in file]
    return {row[4]: row[row.index("-") + 2] for row in rows}


def leftovers(wanted: Iterable[str]) -> list[str]:
    """Return the mount units of shares whose mount point is not among the wanted paths."""
    places = {f"Where={path}" for path in wanted}
    return [name for name in sorted(os.listdir(UNITS)) if name.endswith(".mount") and is_leftover(name, places)]


def is_leftover(unit: str, places: set[str]) -> bool:
    """Return whether a unit mounts a share, and has none of the wanted "Where=PATH" lines in `places`."""
    try:
        with open(os.path.join(UNITS, unit), encoding="utf-8", errors="replace") as file:
            lines = file.read().splitlines()
    except OSError:  # a broken link
        return False
    return lines[:1] == [MARK] and not places.intersection(lines)
