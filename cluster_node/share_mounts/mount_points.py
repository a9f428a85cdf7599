"""Check the mount points of shares on this node.

Usage: mount_points PATHS. PATHS is a JSON object that maps each mount point to the name of its share.

The result is a JSON object with these keys:
    problems: A sentence for each path that cannot be used, with the next step in parentheses.
    leftovers: The mount units of shares that this node should not mount any more.
    writers: The site that wrote each share's files. A share is listed only if it has a brick on this node and has
        had two sites.
    release: The code name of this node's system.
    is_server: Whether this node has been set up to store shares.
    management_tls: Whether a server demands TLS on its management port.
"""

import contextlib
import glob
import json
import os
import re
import sys
from collections.abc import Iterable, Mapping
from pathlib import Path

UNITS = "/etc/systemd/system"
UNIT_HEADER = "# Written by cluster for a share."  # the first line of each share's mount unit
MAX_NAMES_SHOWN = 3  # a message names at most this many files
CODE_NAME = re.compile(r"^VERSION_CODENAME=\W?(\w+)", re.MULTILINE)
OTHER_PATH_HINT = "use another path"


def main() -> None:
    """Check the mount points, and print the result as JSON."""
    shares_by_path: Mapping[str, str] = json.loads(sys.argv[1])
    problems = [find_problem(path, share) for path, share in shares_by_path.items()]
    result = {
        "problems": list(filter(None, problems)),
        "leftovers": leftover_units(shares_by_path),
        "writers": writer_sites(),
        "release": "".join(CODE_NAME.findall(Path("/etc/os-release").read_text(encoding="utf-8"))),
        "is_server": os.path.exists("/etc/cluster/glusterfs.json"),
        "management_tls": os.path.exists("/var/lib/glusterd/secure-access"),
    }
    print(json.dumps(result))


def writer_sites() -> dict[str, str]:
    """Return which site wrote each share's files, as recorded on the local brick (see glusterfs/marks.py)."""
    sites = {}
    for brick in glob.glob("/var/lib/cluster-shares/*/brick"):
        with contextlib.suppress(OSError):
            sites[brick.split("/")[-2]] = json.loads(os.getxattr(brick, "trusted.cluster-site"))["site"]
    return sites


def find_problem(path: str, share: str) -> str:
    """Return why a share cannot be mounted at `path` and what to do, or "" if there is no problem."""
    if source := mount_sources().get(path):
        mounted_share = source.rpartition(":")[2].strip("/").rpartition("=/volumes/")[2]
        return (
            ""
            if mounted_share == share
            else f"{path} is already the mount point of {source} (unmount it, or {OTHER_PATH_HINT})"
        )
    if os.path.realpath(path) != path:
        return f"{path} is a symbolic link, or is below a symbolic link (use {os.path.realpath(path)})"
    try:
        names = sorted(os.listdir(path))
    except FileNotFoundError:
        return ""
    except NotADirectoryError:
        return f"{path} is not a directory (rename it, or {OTHER_PATH_HINT})"
    if not names:
        return ""
    more = f" and {len(names) - MAX_NAMES_SHOWN} more" if len(names) > MAX_NAMES_SHOWN else ""
    hint = (
        f"to keep the files, rename the directory: mv {path} {path}.old; "
        f"after the next run, copy them back: cp -a {path}.old/. {path}/"
    )
    return f"{path} has files that the share would hide: {', '.join(names[:MAX_NAMES_SHOWN])}{more} ({hint})"


def mount_sources() -> dict[str, str]:
    """Return the source of each mount, keyed by its mount point (see "mountinfo" in proc(5))."""
    with open("/proc/self/mountinfo", encoding="utf-8", errors="replace") as file:
        rows = [line.split() for line in file]
    return {row[4]: row[row.index("-") + 2] for row in rows}


def leftover_units(wanted_paths: Iterable[str]) -> list[str]:
    """Return the mount units of shares whose mount point is not among the wanted paths."""
    where_lines = {f"Where={path}" for path in wanted_paths}
    return [
        name for name in sorted(os.listdir(UNITS)) if name.endswith(".mount") and is_leftover(name, where_lines)
    ]


def is_leftover(unit: str, where_lines: set[str]) -> bool:
    """Return whether a unit mounts a share, and has none of the wanted "Where=PATH" lines in `where_lines`."""
    try:
        with open(os.path.join(UNITS, unit), encoding="utf-8", errors="replace") as file:
            lines = file.read().splitlines()
    except OSError:  # a broken link
        return False
    return lines[:1] == [UNIT_HEADER] and not where_lines.intersection(lines)
