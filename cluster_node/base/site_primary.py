"""Coordinate a site's primary with cluster-sites.service, in a database that has two sites.

Each site's primary is chosen by the `cluster` CLI or elected by the replication group. However, only
cluster-sites.service makes a primary writable. A primary that must not become writable "resigns": it creates a
file that forbids the service to enable writes.
"""

import os
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from cluster_node.base.locks import hold_lock
from cluster_node.base.mysql import Server
from cluster_node.base.site_permit import RUN_DIR, is_permitted

SERVICE_SETTINGS = "/etc/cluster/sites.json"
CHANNEL = "site"  # the name of the channel that replicates from the other site
CHECK_REQUEST_FILE = f"{RUN_DIR}/hurry"  # when this file appears, the service checks the local server at once
RESIGNED_FILE, LOCK_FILE = f"{RUN_DIR}/resigned", f"{RUN_DIR}/primary.lock"
WRITABLE_TIMEOUT = 10.0


def has_resigned() -> bool:
    """Return whether this primary has resigned.

    A primary resigns when it hands over to another node of its site, or when it is fenced (blocked from writing).
    """
    return os.path.exists(RESIGNED_FILE)


def resign() -> None:
    """Forbid cluster-sites.service to make this server writable or to start replication on it."""
    with hold_lock(LOCK_FILE):
        Path(RESIGNED_FILE).touch()


def cancel_resignation() -> None:
    """Undo `resign`: allow cluster-sites.service to make this server writable and to start replication on it."""
    with suppress(FileNotFoundError):
        os.unlink(RESIGNED_FILE)


@contextmanager
def prevent_resignation() -> Iterator[bool]:
    """Yield True unless this primary has resigned. The primary cannot resign until the `with` block ends."""
    with hold_lock(LOCK_FILE):
        yield not has_resigned()


def request_check() -> None:
    """Ask cluster-sites.service to check this server now. Do nothing if the service is not installed."""
    with suppress(FileNotFoundError):
        Path(CHECK_REQUEST_FILE).touch()


def wait_for_service(server: Server) -> bool:
    """Return whether a new primary accepts writes.

    If this site is allowed to serve writes, first wait briefly for cluster-sites.service to make the primary
    writable.
    """
    request_check()
    deadline = time.monotonic() + WRITABLE_TIMEOUT
    while is_permitted("/write") and server.value("SELECT @@read_only") and time.monotonic() < deadline:
        time.sleep(0.05)
    return not server.value("SELECT @@read_only")
