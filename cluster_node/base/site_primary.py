"""How the primary of a site and cluster-sites.service work together, if a database has two sites.

`cluster` or the group chooses the primary of each site, but only cluster-sites.service makes a primary writable.
"""

import os
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from cluster_node.base.locks import held
from cluster_node.base.mysql import Server
from cluster_node.base.site_permit import RUN, is_permitted

SERVICE_SETTINGS = "/etc/cluster/sites.json"
CHANNEL = "site"  # the name of the replication from the other site
HURRY = f"{RUN}/hurry"  # the service checks its server at once when this file appears
RESIGNED, LOCK = f"{RUN}/resigned", f"{RUN}/primary.lock"
OPEN_SECONDS = 10.0


def has_resigned() -> bool:
    """Return whether this primary is handing over to another node of its site, or is fenced."""
    return os.path.exists(RESIGNED)


def resign() -> None:
    """Forbid cluster-sites.service to make this server writable or to start replication on it."""
    with held(LOCK):
        Path(RESIGNED).touch()


def take_office() -> None:
    """Allow cluster-sites.service again to make this server writable and to start replication on it."""
    with suppress(FileNotFoundError):
        os.unlink(RESIGNED)


@contextmanager
def in_office() -> Iterator[bool]:
    """Yield True unless this primary has resigned. It cannot resign until the block ends."""
    with held(LOCK):
        yield not has_resigned()


def hurry() -> None:
    """Ask cluster-sites.service to check this server now. Do nothing if the service is not installed."""
    with suppress(FileNotFoundError):
        Path(HURRY).touch()


def wait_for_service(server: Server) -> bool:
    """Return whether a new primary takes writes. At the active site, wait briefly until it does."""
    hurry()
    deadline = time.monotonic() + OPEN_SECONDS
    while is_permitted("/write") and server.value("SELECT @@read_only") and time.monotonic() < deadline:
        time.sleep(0.05)
    return not server.value("SELECT @@read_only")
