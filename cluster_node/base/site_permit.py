"""Read and write the permit file, which holds the deadlines until which this node may serve clients.

In a database with two sites, the service of the Ansible role `sites` writes the file. The node's health check
reads the file.
"""

import json
import os
import time
from contextlib import suppress

from cluster_node.base.files import read_json, write_atomically

RUN_DIR = "/run/cluster-sites"
PERMIT_FILE = f"{RUN_DIR}/permit"


def seconds_since_boot() -> float:
    """Return the seconds since boot, including any time for which the machine was suspended."""
    return time.clock_gettime(time.CLOCK_BOOTTIME)


def write_permit(writes: float | None, reads: float | None) -> None:
    """Store the deadlines for serving writes and reads, in seconds since boot. None means no deadline."""
    write_atomically(PERMIT_FILE, json.dumps({"/write": writes, "/read": reads}), durable=False)


def remove_permit() -> None:
    """Delete the permit file, so that the node may serve clients without a deadline."""
    with suppress(FileNotFoundError):
        os.unlink(PERMIT_FILE)


def is_permitted(path: str) -> bool:
    """Return whether the node may serve "/write" or "/read" now. Always true for a single-site database."""
    try:
        deadline = read_json(PERMIT_FILE).get(path)
    except FileNotFoundError:
        return True
    return deadline is None or bool(seconds_since_boot() < deadline)
