"""Make sure that only one site of a two-site cache accepts writes. This runs on every node with a server.

All servers form one replication group. To prevent an automatic failover to the site that does not have the
primary, the replicas at that site get priority 0 (see priority.py).

A primary accepts writes only while it holds a lease. It holds the lease if a majority of the Sentinels has
reported it as the primary within the last LEASE_SECONDS.
"""

import math
import shutil
from contextlib import suppress

from cluster_node.base.files import read_json, write_atomically
from cluster_node.base.site_permit import seconds_since_boot
from cluster_node.base.watchdog import Watchdog
from cluster_node.redis.connection import Connection
from cluster_node.redis.guard_loop import check_forever
from cluster_node.redis.kept_data import preserve_data
from cluster_node.redis.live_settings import MIN_REPLICAS, TOO_MANY_REPLICAS, read_config
from cluster_node.redis.saving import save_snapshot
from cluster_node.redis.sentinels import is_confirmed
from cluster_node.redis.servers import read_state
from cluster_node.redis.settings import Settings

LEASE_SECONDS, PERIOD = 10.0, 1.0
LEASE_FILE = "/run/cluster-cache-site/confirmed.json"


class Guard:
    """Checks the server of this node.

    Attributes:
        confirmed_at: When the server was last a replica, or a primary that the Sentinels confirmed. It is also
            stored in `lease_file`, so that a restart of this program does not extend the lease.
        kept_folder: The directory with the data that the server had when its lease expired.
    """

    def __init__(self, settings: Settings, lease_file: str = LEASE_FILE) -> None:
        self.settings, self.lease_file, self.kept_folder = settings, lease_file, ""
        self.confirmed_at, self.watchdog = seconds_since_boot(), Watchdog()
        with suppress(FileNotFoundError):
            self.confirmed_at = read_json(lease_file)

    def check(self, server: Connection) -> None:
        """Stop or allow the writes of the server."""
        settings, now = self.settings, seconds_since_boot()
        primary = read_state(server).follows or settings.address
        if primary != settings.address or is_confirmed(settings):
            self.confirmed_at = now
            with suppress(OSError):  # a full /run must not keep the server from accepting writes
                write_atomically(self.lease_file, str(now), durable=False)
        elif int(server.call("CONFIG", "GET", MIN_REPLICAS)[1]) == TOO_MANY_REPLICAS:
            self.confirmed_at = -math.inf  # a restart of this program must not renew an expired lease
        if seconds_since_boot() - self.confirmed_at < LEASE_SECONDS:
            self.allow_writes(server, is_primary=primary == settings.address)
            return
        if set_config(server, MIN_REPLICAS, TOO_MANY_REPLICAS):
            print("refusing writes: this primary is not confirmed by a majority of the Sentinels", flush=True)
        if not self.kept_folder:  # if saving fails, the next check tries again
            save_snapshot(server, self.watchdog.notify)
            self.kept_folder = preserve_data(settings)

    def allow_writes(self, server: Connection, *, is_primary: bool) -> None:
        """Allow writes again.

        When the lease expired, a copy of the data was saved. If the server is still the primary, delete that copy.
        """
        set_config(server, MIN_REPLICAS, int(read_config(self.settings.live)[MIN_REPLICAS]))
        if self.kept_folder and is_primary:
            shutil.rmtree(self.kept_folder, ignore_errors=True)
        self.kept_folder = ""


def set_config(server: Connection, name: str, value: int) -> bool:
    """Change a setting of the running server. Return whether the value changed."""
    differs = int(server.call("CONFIG", "GET", name)[1]) != value
    if differs:
        server.call("CONFIG", "SET", name, value)
    return differs


def run(settings: Settings) -> None:
    """Check the server in an endless loop."""
    guard = Guard(settings)
    check_forever(settings, guard.check, PERIOD, guard.watchdog.notify)
