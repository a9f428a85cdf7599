"""Print the operating system of this node, and the versions of packages, as JSON.

usage: releases.py PACKAGE...
"""

import json
import re
import subprocess
import sys
from pathlib import Path


def os_release() -> "dict[str, str]":
    """Return the fields of /etc/os-release (os-release(5))."""
    rows = (line.partition("=") for line in Path("/etc/os-release").read_text(encoding="utf-8").splitlines())
    return {name: value.strip("\"' ") for name, _, value in rows}


def command_output(*args: str) -> str:
    """Return the standard output of a program, or "" if the program is missing."""
    try:
        return subprocess.run(args, capture_output=True, text=True, errors="replace", check=False).stdout
    except FileNotFoundError:
        return ""


def package_version(package: str) -> str:
    """Return a package's installed version, or else its available version. Return "" if it has neither."""
    installed = command_output(
        "dpkg-query", "--show", "--showformat=${db:Status-Status} ${Version}", package
    ).split()
    if installed[:1] == ["installed"]:
        return installed[1]
    match = re.search(r"Candidate: (\d\S*)", command_output("apt-cache", "policy", package))
    return match[1] if match else ""


if __name__ == "__main__":
    print(json.dumps({"system": os_release(), "versions": {name: package_version(name) for name in sys.argv[1:]}}))
