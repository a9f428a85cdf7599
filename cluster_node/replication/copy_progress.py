"""Record and read the progress of a copy that this node receives."""

import json
import os
from typing import Any

from cluster_node.base.files import read_json, write_atomically
from cluster_node.replication import paths


def record_progress(size: int, expected: int, step: str) -> None:
    """Record the progress of a copy.

    Args:
        size: The number of bytes received so far.
        expected: The expected total in bytes.
        step: "copying", "preparing", "starting" or "done".
    """
    os.makedirs(paths.RUN, exist_ok=True)
    write_atomically(progress_file(), json.dumps({"bytes": size, "of": expected, "doing": step}))


def read_progress() -> dict[str, Any]:
    """Return the latest progress, or {} if this node has not received a copy since boot.

    The keys `bytes`, `of` and `doing` hold the three arguments of `record_progress`.
    """
    try:
        report: dict[str, Any] = read_json(progress_file())
    except FileNotFoundError:
        return {}
    return report


def progress_file() -> str:
    """Return the path of the progress file."""
    return os.path.join(paths.RUN, "copy.json")
