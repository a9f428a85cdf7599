"""The permit file, which says until when this node may serve clients.

The role `sites` writes the file, and the health check reads it.
"""

import json
import os
import time
from contextlib import suppress

from cluster_node.base.files import read_json, write_atomically

RUN = "/run/cluster-sites"
PERMIT = f"{RUN}/permit"


def clock() -> float:
    """Return the seconds since boot. They include the time for which the machine was suspended."""
    return time.clock_gettime(time.CLOCK_BOOTTIME)


def write_permit(writes: float | None, reads: float | None) -> None:
    """Store until when, by `clock`, the node may serve writes and reads. None means no limit."""
    write_atomically(PERMIT, json.dumps({"/write": writes, "/read": reads}), durable=False)


def remove_permit() -> None:
    """Remove the limits."""
    with suppress(FileNotFoundError):
        os.unlink(PERMIT)


def is_permitted(path: str) -> bool:
    """Return whether the node may serve "/write" or "/read" now. Always true for a single-site database."""
    try:
        until = read_json(PERMIT).get(path)
    except FileNotFoundError:
        return True
    return until is None or bool(clock() < until)
