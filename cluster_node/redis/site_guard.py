"""Make sure that only one site of a two-site cache takes writes. This runs on every node with a server.

All servers form one replication group. Sentinel never promotes a replica with the priority 0, so the replicas at
the site without the primary get priority 0. A primary takes writes only while it holds a lease: a majority of
the Sentinels must have confirmed it within the last LEASE_SECONDS.
"""

import math
import os
import shutil
import time
from pathlib import Path

from cluster_node.base.site_permit import clock
from cluster_node.redis.connection import Connection
from cluster_node.redis.guard_loop import check_forever
from cluster_node.redis.live_settings import MIN_REPLICAS, TOO_MANY, wanted
from cluster_node.redis.saving import save
from cluster_node.redis.sentinels import is_confirmed
from cluster_node.redis.servers import read
from cluster_node.redis.settings import Settings
from cluster_node.redis.state_files import LOG_FOLDER, SNAPSHOT
from cluster_node.redis.switchover import NEVER, PREFERRED, USUAL

LEASE_SECONDS, PERIOD = 10.0, 1.0
PREFERRED_SECONDS = 60.0  # a PREFERRED priority this old was left by an interrupted command, so it is reset


class Guard:
    """Checks the server of this node.

    Attributes:
        confirmed_at: When the server was last a replica, or a primary that the Sentinels confirmed.
        kept: The directory with the data that the server had when its lease ended.
    """

    def __init__(self, settings: Settings) -> None:
        self.settings, self.kept = settings, ""
        self.confirmed_at = self.usual_at = clock()

    def check(self, server: Connection) -> None:
        """Set the priority of the server, and stop or allow its writes."""
        settings, now = self.settings, clock()
        primary = read(server).follows or settings.address
        self.set_priority(server, USUAL if settings.is_at_own_site(primary) else NEVER)
        if primary != settings.address or is_confirmed(settings):
            self.confirmed_at = now
        elif int(server.call("CONFIG", "GET", MIN_REPLICAS)[1]) == TOO_MANY:
            self.confirmed_at = -math.inf  # a restart of this program must not renew a lease that has ended
        if clock() - self.confirmed_at < LEASE_SECONDS:
            self.allow_writes(server, is_primary=primary == settings.address)
            return
        if change(server, MIN_REPLICAS, TOO_MANY):
            print("takes no writes: no majority of the Sentinels confirms this primary", flush=True)
        if not self.kept:  # tried at each check until the data is saved
            save(server)
            self.kept = keep_data(settings)

    def set_priority(self, server: Connection, priority: int) -> None:
        """Set the priority of the server, unless a command is making it the primary."""
        if int(server.call("CONFIG", "GET", "replica-priority")[1]) != PREFERRED:
            self.usual_at = clock()
        elif clock() - self.usual_at < PREFERRED_SECONDS:
            return
        change(server, "replica-priority", priority)

    def allow_writes(self, server: Connection, *, is_primary: bool) -> None:
        """Allow writes again. If the server is still the primary, delete the data kept when its lease ended."""
        change(server, MIN_REPLICAS, int(wanted(self.settings.live)[MIN_REPLICAS]))
        if self.kept and is_primary:
            shutil.rmtree(self.kept, ignore_errors=True)
        self.kept = ""


def change(server: Connection, name: str, value: int) -> bool:
    """Change a setting of the running server. Return whether it had another value."""
    differs = int(server.call("CONFIG", "GET", name)[1]) != value
    if differs:
        server.call("CONFIG", "SET", name, value)
    return differs


def keep_data(settings: Settings) -> str:
    """Hard-link the data files into a new directory, and return its path. The links need no additional space."""
    data, folder = Path(settings.state), f"{settings.state}.before-{time.strftime('%Y%m%dT%H%M%S')}"
    for path in (*data.glob(SNAPSHOT), *data.glob(f"{LOG_FOLDER}/*")):
        target = Path(folder, path.relative_to(data))
        target.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        os.link(path, target)
    if os.path.isdir(folder):
        print(f"the data of this node is kept in {folder}", flush=True)
    return folder


def run(settings: Settings) -> None:
    """Check the server in an endless loop."""
    check_forever(settings, Guard(settings).check, PERIOD)
