"""Measure the stores that are not backed up yet, and the room for them. This is sent before a run; Python 3.9.

The only argument is a JSON document with the keys `stores` and `repository`. The output has `free` (the bytes
that the repository can still take), `covered` (the sets that this node offers already) and
`sizes`, which has [bytes, how it was found] for each new store.
"""

import glob
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
from contextlib import suppress
from typing import Any

SETTINGS_FILE = "/etc/cluster/backup-files.json"
SECONDS = 40.0  # for all stores of a node
COUNTED, ESTIMATED, UNKNOWN = "counted", "estimated", "unknown"
SIZE_COLUMN = 2  # in a line of an object store's list


def covered_paths() -> "dict[str, Any]":
    """Return the sets that this node already offers."""
    with suppress(FileNotFoundError), open(SETTINGS_FILE, encoding="utf-8") as file:
        return dict(json.load(file)["sets"])
    return {}


def output_of(command: "list[str]", seconds: float) -> "list[bytes] | None":
    """Return the lines that a program prints; None if it takes too long."""
    with tempfile.TemporaryFile() as output:
        process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=output, stderr=subprocess.DEVNULL)
        try:
            process.communicate(b"[]", seconds)
        except subprocess.TimeoutExpired:
            process.terminate()
            return None
        output.seek(0)
        return output.read().splitlines()


def measure(store: "dict[str, Any]", seconds: float) -> "tuple[int, str]":
    """Return the size of a store, and how it was found."""
    if "script" in store:
        with tempfile.NamedTemporaryFile("w", encoding="utf-8") as script:
            script.write(store["script"])
            script.flush()
            lines = output_of([sys.executable, "-I", script.name, "send", *store["arguments"]], seconds) or []
        if b"" not in lines:
            return 0, UNKNOWN
        return sum(json.loads(line)[SIZE_COLUMN] for line in lines[: lines.index(b"")]), COUNTED
    paths = [path for entry in store["paths"] for path in glob.glob(entry) or [entry]]
    excludes = [f"--exclude={pattern}" for pattern in store["exclude"]]
    found = output_of(["du", "-sxc", "--block-size=1", *excludes, "--", *paths], seconds)
    if found:
        return int(found[-1].split()[0]), COUNTED
    used = (
        output_of(["df", "--block-size=1", "--output=used", *store["paths"][:1]], 5) if store["mounted"] else None
    )
    return (int(used[-1]), ESTIMATED) if used else (0, UNKNOWN)


def free_bytes(path: str) -> int:
    """Return the free space of the file system in which a path is, or will be."""
    while not os.path.exists(path):
        path = os.path.dirname(path)
    return shutil.disk_usage(path).free


def main() -> None:
    """Print the report."""
    request, covered = json.loads(sys.argv[1]), covered_paths()
    new = {name: store for name, store in request["stores"].items() if name not in covered}
    deadline, sizes = time.monotonic() + SECONDS, {}
    for left, (name, store) in zip(range(len(new), 0, -1), new.items()):  # noqa: B905
        sizes[name] = measure(store, max(deadline - time.monotonic(), 1) / left)
    free = free_bytes(request["repository"]) if request["repository"] else None
    print(json.dumps({"covered": list(covered), "sizes": sizes, "free": free}))
