"""The progress of a copy to this node."""

import json
import os
from typing import Any

from cluster_node.base.files import read_json, write_atomically
from cluster_node.replication import paths


def report(size: int, expected: int, step: str) -> None:
    """Record the progress of a copy.

    Args:
        size: The number of bytes received so far.
        expected: The expected total in bytes.
        step: "copying", "preparing", "starting" or "done".
    """
    os.makedirs(paths.RUN, exist_ok=True)
    write_atomically(progress_file(), json.dumps({"bytes": size, "of": expected, "doing": step}))


def progress() -> dict[str, Any]:
    """Return the last progress as {bytes, of, doing} (see `report`), or {} if there was no copy since boot."""
    try:
        report: dict[str, Any] = read_json(progress_file())
    except FileNotFoundError:
        return {}
    return report


def progress_file() -> str:
    """Return the file with the progress."""
    return os.path.join(paths.RUN, "copy.json")
