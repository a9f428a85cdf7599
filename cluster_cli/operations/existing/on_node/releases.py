"""Print the operating system of this node, and the versions of packages, as JSON.

usage: releases.py PACKAGE...
"""

import json
import re
import subprocess
import sys
from pathlib import Path


def system() -> "dict[str, str]":
    """Return the fields of /etc/os-release (os-release(5))."""
    rows = (line.partition("=") for line in Path("/etc/os-release").read_text(encoding="utf-8").splitlines())
    return {name: value.strip("\"' ") for name, _, value in rows}


def output(*words: str) -> str:
    """Return the output of a program; empty if it fails."""
    try:
        return subprocess.run(words, capture_output=True, text=True, errors="replace", check=False).stdout
    except FileNotFoundError:
        return ""


def version(package: str) -> str:
    """Return the installed version, or else the available one; empty if there is none."""
    installed = output("dpkg-query", "--show", "--showformat=${db:Status-Status} ${Version}", package).split()
    if installed[:1] == ["installed"]:
        return installed[1]
    match = re.search(r"Candidate: (\d\S*)", output("apt-cache", "policy", package))
    return match[1] if match else ""


if __name__ == "__main__":
    print(json.dumps({"system": system(), "versions": {name: version(name) for name in sys.argv[1:]}}))
