"""Record and read the progress while a database is being copied."""

import json
import os
from typing import Any

from cluster_node.base.files import read_json, write_atomically
from cluster_node.standby import settings


def write_progress(name: str, size: int, step: str) -> None:
    """Record that `size` bytes were received. `step` is "copying", "preparing" or "done"."""
    write_atomically(progress_file(name), json.dumps({"bytes": size, "doing": step}))


def read_progress(name: str) -> dict[str, Any]:
    """Return {bytes, doing} as `write_progress` last recorded them, or {} if nothing was copied since boot."""
    try:
        report: dict[str, Any] = read_json(progress_file(name))
    except FileNotFoundError:
        return {}
    return report


def progress_file(name: str) -> str:
    """Return the path of the progress file."""
    return os.path.join(settings.RUN, f"standby-{name}.json")
