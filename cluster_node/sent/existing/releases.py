"""Print the operating system of this node, and the versions of packages, as JSON.

usage: releases.py PACKAGE...
"""

import json
import sys
from pathlib import Path

from cluster_node import packages


def os_release() -> "dict[str, str]":
    """Return the fields of /etc/os-release (os-release(5))."""
    rows = (line.partition("=") for line in Path("/etc/os-release").read_text(encoding="utf-8").splitlines())
    return {name: value.strip("\"' ") for name, _, value in rows}


def package_version(name: str) -> str:
    """Return a package's installed version, or else its available version. Return "" if it is unknown."""
    try:
        return packages.version(name)
    except packages.PackageError:
        return ""


if __name__ == "__main__":
    print(json.dumps({"system": os_release(), "versions": {name: package_version(name) for name in sys.argv[1:]}}))
