"""The progress of a copy."""

import json
import os
from typing import Any

from cluster_node.base.files import read_json, write_atomically
from cluster_node.standby import settings


def report(name: str, size: int, step: str) -> None:
    """Record that `size` bytes were received. `step` is "copying", "preparing" or "done"."""
    write_atomically(progress_file(name), json.dumps({"bytes": size, "doing": step}))


def progress(name: str) -> dict[str, Any]:
    """Return the last progress as {bytes, doing} (see `report`), or {} if there was no copy since boot."""
    try:
        report: dict[str, Any] = read_json(progress_file(name))
    except FileNotFoundError:
        return {}
    return report


def progress_file(name: str) -> str:
    """Return the file with the progress."""
    return os.path.join(settings.RUN, f"standby-{name}.json")
